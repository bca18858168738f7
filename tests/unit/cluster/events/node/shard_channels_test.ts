/** SSUBSCRIBE at any node of a cluster that forwards. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../../_support/simulation/mod.ts";
import { slotOfKey } from "../../../../_support/slots.ts";
import { heard, listen, startShards } from "./_cluster.ts";

Deno.test("every node delivers and counts the messages of every shard's channels", async () => {
  await simulate(async (world) => {
    const { nodes, keys } = await startShards(world);
    const clients = [];
    for (const node of nodes) {
      const client = await listen(node, `SSUBSCRIBE ${keys.join(" ")}`);
      await client.reply();
      assert.deepEqual(await client.reply(), ["ssubscribe", keys[2], 3]);
      clients.push(client);
    }
    const expected: string[] = [];
    for (const node of nodes) {
      for (const key of keys) {
        assert.equal(await node.call("SPUBLISH", key, node.name), 4);
        expected.push(`smessage ${key} ${node.name}`);
      }
      assert.deepEqual(await node.call("PUBSUB", "SHARDNUMSUB", keys[0]), [
        keys[0],
        4,
      ]);
    }
    for (const client of clients) {
      assert.deepEqual((await heard(world, client)).sort(), expected.sort());
    }
    for (const client of clients) await client.call("SUNSUBSCRIBE", keys[0]);
    assert.equal(await nodes[2].call("SPUBLISH", keys[0], "nobody"), 0);
    for (const client of clients.slice(1)) client.close();
    await world.run(100);
    const names = await nodes[2].call("PUBSUB", "SHARDCHANNELS") as string[];
    assert.deepEqual(names.sort(), keys.slice(1).sort());
  });
});

Deno.test("a subscription outlasts slot migrations and a failover", async () => {
  await simulate(async (world) => {
    const { cluster, servers, keys: [own], failOver } = await startShards(
      world,
    );
    const client = await listen(servers[0], `SSUBSCRIBE ${own}`);
    const publish = async (text: string) => {
      assert.equal(await servers[2].call("SPUBLISH", own, text), 1);
      assert.deepEqual(await heard(world, client), [`smessage ${own} ${text}`]);
    };
    await cluster.move(slotOfKey(own), 2, () => publish("moving"));
    await publish("moved");
    await cluster.moveAtOnce(slotOfKey(own), 1);
    await publish("moved at once");
    await failOver();
    await publish("failed over");
  });
});

Deno.test("a script that is rolled back sends other nodes nothing", async () => {
  await simulate(async (world) => {
    const { servers, keys: [, key] } = await startShards(
      world,
      "notify-keyspace-events KA",
    );
    const client = await listen(
      servers[0],
      `SSUBSCRIBE ${key}`,
      "PSUBSCRIBE *",
    );
    const script =
      "redis.call('SET', KEYS[1], 1) redis.call('SPUBLISH', KEYS[1], 'hello')";
    await assert.rejects(
      servers[2].call("EVAL", `${script} error('no')`, 1, key),
    );
    await servers[2].call("EVAL", script, 1, key);
    assert.deepEqual(await heard(world, client), [
      `pmessage * __keyspace@0__:${key} set`,
      `smessage ${key} hello`,
    ]);
  });
});

Deno.test("without forwarding, a node ends and refuses subscriptions of other shards", async () => {
  await simulate(async (world) => {
    const { servers: [first], keys: [, far] } = await startShards(world);
    const client = await listen(first, `SSUBSCRIBE ${far}`);
    await first.call("CONFIG", "SET", "cluster-forward", "no");
    assert.deepEqual(await heard(world, client), [`sunsubscribe ${far} 0`]);
    await assert.rejects(client.call("SSUBSCRIBE", far), /MOVED/);
  });
});

Deno.test("a subscription is confirmed although a shard is down", async () => {
  await simulate(async (world) => {
    const { servers, keys: [, far] } = await startShards(
      world,
      "cluster-require-full-coverage no",
    );
    servers[2].kill();
    const client = await listen(servers[0], `SSUBSCRIBE ${far}`);
    assert.equal(await servers[1].call("SPUBLISH", far, "up"), 1);
    assert.deepEqual(await heard(world, client), [`smessage ${far} up`]);
  });
});
