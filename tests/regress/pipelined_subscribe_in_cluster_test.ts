/** In a cluster, a SUBSCRIBE did not run until all nodes had confirmed the one before it. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import {
  heard,
  listen,
  startShards,
} from "../unit/cluster/events/node/_cluster.ts";

/** Three shards whose nodes are 20 ms apart. */
function distant(name: string, run) {
  Deno.test(name, async () => {
    await simulate(async (world) => {
      const shards = await startShards(world, "notify-keyspace-events KA");
      for (const { machine } of shards.nodes.slice(1)) {
        world.network.setQuality(shards.nodes[0].machine, machine, {
          latencyMs: 20,
        });
      }
      await run({ world, ...shards });
    });
  });
}

distant(
  "a subscription takes effect while earlier ones are unconfirmed",
  async ({ world, nodes: [node] }) => {
    for (
      const first of [
        "SUBSCRIBE x",
        "PSUBSCRIBE __key*",
        "SSUBSCRIBE x",
        "UNSUBSCRIBE old",
      ]
    ) {
      for (const gapMs of [0, 3]) {
        const client = await listen(node, "SUBSCRIBE old");
        client.post(...first.split(" "));
        if (gapMs > 0) await world.run(gapMs);
        client.post("PING");
        client.post("SUBSCRIBE", "y");
        await world.run(3);
        assert.equal(await node.call("PUBLISH", "y", "hello"), 1, first);
        const [, ...rest] = await heard(world, client);
        assert.match(rest.join(), /^PONG,subscribe y \d,message y hello$/);
        client.close();
      }
    }
  },
);

distant(
  "a stream of subscriptions is answered as each is confirmed",
  async ({ world, nodes: [node, other] }) => {
    const client = await node.connect();
    let sent = 0;
    for (let at = 0; at < 100; at++) {
      world.after(10 * at, () => client.post("SUBSCRIBE", `c${sent++}`));
    }
    for (let at = 0; at < 100; at++) {
      const name = `c${at}`;
      assert.deepEqual(await client.reply(), ["subscribe", name, at + 1]);
      assert.ok(sent < at + 30, `reply ${at} came after ${sent} commands`);
      assert.deepEqual(await other.call("PUBSUB", "NUMSUB", name), [name, 1]);
    }
  },
);

distant(
  "a write behind a subscription is notified by another shard",
  async ({ world, nodes: [node], keys: [, , key] }) => {
    const client = await listen(node, `GET ${key}`);
    const channel = `__keyspace@0__:${key}`;
    const all = await heard(
      world,
      client,
      `SUBSCRIBE ${channel}`,
      `SET ${key} 1`,
    );
    assert.deepEqual(all.sort(), [
      "OK",
      `message ${channel} set`,
      `subscribe ${channel} 1`,
    ]);
  },
);

distant(
  "a client can quit or be killed before its confirmation",
  async ({ world, nodes: [node] }) => {
    const [quitter, killed] = [await node.connect(), await node.connect()];
    const id = await killed.call("CLIENT", "ID");
    quitter.postBytes("SUBSCRIBE x\r\nQUIT\r\n");
    killed.post("SUBSCRIBE", "x");
    await world.run(3);
    assert.equal(await node.call("CLIENT", "KILL", "ID", id), 1);
    assert.deepEqual(await quitter.reply(), ["subscribe", "x", 1]);
    assert.equal(await quitter.reply(), "OK");
    await world.run(200);
    assert.equal(await node.call("PUBLISH", "x", ""), 0);
  },
);

Deno.test("a slow turn does not yield between two subscriptions", async () => {
  await simulate(async (world) => {
    const node = await world.start("server", "storage-engine lsm");
    const client = await node.connect();
    const { pubsub } = node.server;
    const subscribe = pubsub.subscribe.bind(pubsub);
    const events = [];
    pubsub.subscribe = (subscriber, kind, name) => {
      world.time.spend(100);
      events.push(name);
      queueMicrotask(() => events.push("turn ended"));
      return subscribe(subscriber, kind, name);
    };
    client.postBytes("SUBSCRIBE x\r\nSUBSCRIBE y\r\n");
    await world.run(1000);
    assert.deepEqual(events.slice(0, 2), ["x", "y"]);
  });
});
