/** Keyspace notifications and INFO keyspace of all shards, at any node. */

import { strict as assert } from "node:assert";
import { withOwnKeyspace } from "../../../../../src/cluster/topology/keyspace_counts.ts";
import { simulate } from "../../../../_support/simulation/mod.ts";
import { slotOfKey } from "../../../../_support/slots.ts";
import { untilInSync, untilLeads } from "../../node/_nodes.ts";
import { heard, listen, startShards } from "./_cluster.ts";

const PATTERN = "__keyspace@0__:*";
const event = (key: string, name: string) =>
  `pmessage ${PATTERN} __keyspace@0__:${key} ${name}`;

Deno.test("the option is set at one node, and every node reports each event once", async () => {
  await simulate(async (world) => {
    const { nodes, keys } = await startShards(world);
    const clients = [await listen(nodes[2], `PSUBSCRIBE ${PATTERN}`)];
    await nodes[0].call("CONFIG", "SET", "notify-keyspace-events", "KA");
    for (const node of nodes) {
      clients.push(await listen(node, `PSUBSCRIBE ${PATTERN}`));
    }
    for (const key of keys) await nodes[3].call("SET", key, 1, "PX", 100);
    for (const client of clients) {
      const all = await heard(world, client);
      assert.equal(all.length, 9);
      for (const key of keys) {
        assert.deepEqual(
          all.filter((line) => line.includes(key)),
          ["set", "expire", "expired"].map((name) => event(key, name)),
        );
      }
    }
  });
});

Deno.test("a key's events stay in order while its slot moves, and moving adds none", async () => {
  await simulate(async (world) => {
    const { cluster, servers, replica, keys: [key], failOver } =
      await startShards(world, "notify-keyspace-events KA");
    const clients = [];
    for (const node of [servers[0], servers[2], replica]) {
      clients.push(await listen(node, `PSUBSCRIBE ${PATTERN}`));
    }
    const expected: string[] = [];
    const write = async () => {
      await servers[2].call("SET", key, 1);
      await servers[0].call("APPEND", key, 1);
      expected.push(event(key, "set"), event(key, "append"));
    };
    await write();
    for (const to of [2, 1, 0]) await cluster.move(slotOfKey(key), to, write);
    for (const to of [2, 0, 1]) {
      await cluster.moveAtOnce(slotOfKey(key), to);
      await write();
    }
    await world.run(100);
    await failOver();
    await write();
    for (const client of clients) {
      assert.deepEqual(await heard(world, client), expected);
    }
  });
});

Deno.test("no write that a failover loses is reported", async () => {
  await simulate(async (world) => {
    const { servers: [first, master], replica, keys: [, key] } =
      await startShards(world, "notify-keyspace-events KA");
    const remote = await listen(first, `PSUBSCRIBE ${PATTERN}`);
    const local = await listen(master, `PSUBSCRIBE ${PATTERN}`);
    for (const { machine } of [replica, world.store]) {
      world.network.separate(master.machine, machine);
    }
    // The later events queue behind the first, which waits at the reply gate.
    for (let count = 0; count < 3; count++) {
      (await master.connect()).post("INCR", key);
      await world.run(5);
    }
    await untilLeads(world, replica);
    world.network.heal();
    await untilInSync(world, replica, 2);
    await world.run(1500);
    assert.equal(await replica.call("SET", key, 1, "GET"), null);
    assert.deepEqual(await heard(world, remote), [event(key, "set")]);
    // Its messages were in its output already, and go with the connection (R12).
    await assert.rejects(local.reply(), /closed/);
  });
});

Deno.test("the fast lane closes only while somebody listens", async () => {
  await simulate(async (world) => {
    const { servers, keys: [, far] } = await startShards(
      world,
      "notify-keyspace-events KA",
    );
    const { keyspace, changeLog } = servers[1].server!;
    const listens = () => [keyspace.hasListeners, changeLog.isActive];
    await listen(servers[0], "SUBSCRIBE news");
    assert.deepEqual(listens(), [false, false]);
    const client = await listen(
      servers[0],
      "PSUBSCRIBE *",
      "CLIENT TRACKING ON",
      `GET ${far}`,
    );
    assert.deepEqual(listens(), [true, true]);
    client.close();
    await world.run(100);
    assert.deepEqual(listens(), [false, false]);
  });
});

Deno.test("a tool that opens with CLUSTER NODES hears and counts one node", async () => {
  await simulate(async (world) => {
    const { servers: [first], keys } = await startShards(
      world,
      "notify-keyspace-events KA",
    );
    const tool = await first.connect();
    await tool.call("CLUSTER", "NODES");
    await tool.call("HELLO", 3);
    await tool.call("PSUBSCRIBE", PATTERN);
    await listen(first, `PSUBSCRIBE ${PATTERN}`);
    for (const key of keys) await first.call("SET", key, 1);
    assert.deepEqual(await heard(world, tool), [event(keys[0], "set")]);
    assert.match(String(await tool.call("INFO")), /^db0:keys=1,/m);
  });
});

Deno.test("INFO keyspace adds up all shards, and keeps the last figures of one that is down", async () => {
  await simulate(async (world) => {
    const { nodes, keys } = await startShards(world);
    for (const key of keys) await nodes[0].call("SET", key, 1);
    await nodes[0].call("EXPIRE", keys[2], 1000);
    const whole = /^db0:keys=3,expires=1,avg_ttl=\d{6,7},subexpiry=0\r$/m;
    for (const node of nodes) {
      assert.match(String(await node.call("INFO", "keyspace")), whole);
    }
    const own = withOwnKeyspace(String(await nodes[0].call("INFO")));
    assert.deepEqual(own.match(/^db.*/gm), [
      "db0:keys=1,expires=0,avg_ttl=0,subexpiry=0",
    ]);
    nodes[2].kill();
    for (let round = 0; round < 3; round++) {
      assert.match(String(await nodes[0].call("INFO")), whole);
      await world.run(5000);
    }
  });
});

Deno.test("a class that CONFIG GET hides behind A reaches the other nodes", async () => {
  await simulate(async (world) => {
    const { nodes, keys } = await startShards(world);
    await nodes[0].call("CONFIG", "SET", "notify-keyspace-events", "KAn");
    const client = await listen(nodes[2], `PSUBSCRIBE ${PATTERN}`);
    await nodes[0].call("SET", keys[1], 1);
    assert.deepEqual(await heard(world, client), [
      event(keys[1], "new"),
      event(keys[1], "set"),
    ]);
  });
});
