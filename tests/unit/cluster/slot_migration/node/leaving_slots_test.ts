/** Clients of a node while slots leave it: those that wait, listen, or are in a transaction. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../../../_support/simulation/mod.ts";
import { addReplicas, nodeIdOf, startCluster } from "../../node/_nodes.ts";

/** Of `b`, on the first of two nodes. */
const SLOT = 3300;

/** Gives the slot to another node, as it is without keys. */
async function giveAway(
  world: World,
  source: SimulatedServer,
  target: SimulatedServer,
): Promise<void> {
  const to = await nodeIdOf(target);
  const from = await nodeIdOf(source);
  await target.call("CLUSTER", "SETSLOT", SLOT, "IMPORTING", from);
  await source.call("CLUSTER", "SETSLOT", SLOT, "MIGRATING", to);
  await target.call("CLUSTER", "SETSLOT", SLOT, "NODE", to);
  await world.run(100);
}

Deno.test("clients that wait for a key are told where it has gone", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const commands = [
      ["BLPOP", "b", 0],
      ["BLMOVE", "b", "{b}2", "LEFT", "RIGHT", 0],
      ["XREAD", "BLOCK", 0, "STREAMS", "b", "$"],
    ];
    const clients = [];
    for (const command of commands) {
      const client = await first.connect();
      client.post(...command);
      clients.push(client);
    }
    const other = await first.connect();
    other.post("BLPOP", "{a}", 5);
    await world.run(100);
    await giveAway(world, first, second);
    for (const client of clients) {
      const reply = String(await client.reply());
      assert.match(reply, new RegExp(`MOVED ${SLOT} ${second.host}:6379`));
      assert.equal(await client.call("PING"), "PONG");
    }
  });
});

Deno.test("clients that wait hear that the cluster is down", async () => {
  await simulate(async (world) => {
    const [first] = await startCluster(world, 2);
    const client = await first.connect();
    client.post("BLPOP", "b", 0);
    await world.run(100);
    await first.call("CLUSTER", "DELSLOTS", 1);
    assert.match(String(await client.reply()), /CLUSTERDOWN The cluster is/);
  });
});

Deno.test("subscribers of a slot are told that they no longer are", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const client = await first.connect();
    await assert.rejects(client.call("SSUBSCRIBE", "foo"), /MOVED/);
    for (const channel of ["b", "{b}2"]) {
      const reply = await client.call("SSUBSCRIBE", channel) as string[];
      assert.deepEqual(reply.slice(0, 2), ["ssubscribe", channel]);
    }
    await first.call("SPUBLISH", "b", "news");
    assert.deepEqual(await client.reply(), ["smessage", "b", "news"]);
    await giveAway(world, first, second);
    const told = [await client.reply(), await client.reply()] as string[][];
    assert.deepEqual(told.map(([kind]) => kind), [
      "sunsubscribe",
      "sunsubscribe",
    ]);
    assert.deepEqual(told.map(([, name]) => name).sort(), ["b", "{b}2"]);
    assert.deepEqual(told.map(([, , count]) => count), [1, 0]);
  });
});

Deno.test("subscribers at a replica that goes to another master are told so", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const [replica] = await addReplicas(world, first, 1);
    const listener = await replica.connect();
    await listener.call("SSUBSCRIBE", "b");
    await first.call("SPUBLISH", "b", "news");
    assert.deepEqual(await listener.reply(), ["smessage", "b", "news"]);
    await replica.call("CLUSTER", "REPLICATE", await nodeIdOf(second));
    assert.deepEqual(await listener.reply(), ["sunsubscribe", "b", 0]);
  });
});

Deno.test("a transaction does nothing when its slot has left meanwhile", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const client = await first.connect();
    await client.call("MULTI");
    await client.call("INCR", "b");
    await giveAway(world, first, second);
    await assert.rejects(client.call("EXEC"), /MOVED 3300/);
    await assert.rejects(client.call("EXEC"), /ERR EXEC without MULTI/);
    assert.equal(await second.call("EXISTS", "b"), 0);
  });
});

Deno.test("databases have the same slots, which leave with database 0 only", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const client = await first.connect();
    await client.call("SELECT", 3);
    await client.call("SET", "b", 1);
    await assert.rejects(client.call("SET", "foo", 1), /MOVED/);
    assert.equal(await client.call("CLUSTER", "COUNTKEYSINSLOT", SLOT), 1);
    assert.equal(await first.call("CLUSTER", "COUNTKEYSINSLOT", SLOT), 0);
    await assert.rejects(
      giveAway(world, first, second),
      /database 3/,
    );
    await client.call("DEL", "b");
    await giveAway(world, first, second);
  });
});

Deno.test("keys of a slot that another node claims go at replicas, too", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const [replica] = await addReplicas(world, first, 1);
    await first.call("SET", "b", 1);
    const count = (node: SimulatedServer) =>
      node.call("CLUSTER", "COUNTKEYSINSLOT", SLOT);
    await world.until("it is there", async () => await count(replica) === 1);
    await second.call("CLUSTER", "BUMPEPOCH");
    const id = await nodeIdOf(second);
    await second.call("CLUSTER", "SETSLOT", SLOT, "NODE", id);
    for (const node of [first, replica]) {
      await world.until("it is gone", async () => await count(node) === 0);
    }
  });
});

const ENGINES = {
  "in memory": "",
  "in the second tier": "first-tier-size 1\n",
  "on disk": "storage-engine lsm\nlsm-churn yes",
};

for (const [place, settings] of Object.entries(ENGINES)) {
  Deno.test(`keys ${place} of a slot that another node claims are deleted, unless somebody wants them`, async () => {
    await simulate(async (world) => {
      const [first, second] = await startCluster(world, 2, settings);
      await first.call("MSET", "b", 1, "{b}2", 2);
      await first.call("SET", "{user}", 1);
      await first.call("SET", "c", 1);
      const client = await second.connect();
      await client.call("MULTI");
      await client.call("CLUSTER", "DELSLOTS", SLOT, 5474);
      await client.call("CLUSTER", "ADDSLOTS", SLOT, 5474);
      assert.deepEqual(await client.call("EXEC"), ["OK", "OK"]);
      const id = await nodeIdOf(second);
      await first.call("CLUSTER", "SETSLOT", 5474, "IMPORTING", id);
      await assert.rejects(first.call("GET", "b"), /MOVED/);
      await world.run(900);
      assert.equal(await first.call("CLUSTER", "COUNTKEYSINSLOT", SLOT), 2);
      await world.run(2_000);
      const keys = await first.call("KEYS", "*") as string[];
      assert.deepEqual(keys.sort(), ["c", "{user}"]);
    });
  });
}

for (const [place, settings] of Object.entries(ENGINES)) {
  Deno.test(`keys ${place} are served until they have moved`, async () => {
    await simulate(async (world) => {
      const [first, second] = await startCluster(world, 2, settings);
      const [from, to] = [await nodeIdOf(first), await nodeIdOf(second)];
      await first.call("MSET", "b", 1, "{b}2", 2);
      await second.call("CLUSTER", "SETSLOT", SLOT, "IMPORTING", from);
      await first.call("CLUSTER", "SETSLOT", SLOT, "MIGRATING", to);
      assert.equal(await first.call("GET", "b"), "1");
      assert.deepEqual(await first.call("MGET", "b", "{b}2"), ["1", "2"]);
      await assert.rejects(first.call("GET", "{b}3"), /^.*ASK 3300/);
      const keys = await first.call("CLUSTER", "GETKEYSINSLOT", SLOT, 10);
      assert.deepEqual((keys as string[]).sort(), ["b", "{b}2"]);
      const place = [second.host, second.port, "", 0, 1000];
      await first.call("MIGRATE", ...place, "KEYS", "b");
      await assert.rejects(first.call("GET", "b"), /^.*ASK 3300/);
      await assert.rejects(first.call("MGET", "b", "{b}2"), /TRYAGAIN/);
      const client = await second.connect();
      await client.call("ASKING");
      assert.equal(await client.call("GET", "b"), "1");
      await client.call("ASKING");
      await assert.rejects(client.call("MGET", "b", "{b}2"), /TRYAGAIN/);
    });
  });
}

Deno.test("scripts write nothing into databases that a slot leaves without", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    await first.call("SET", "b", "old");
    const [from, to] = [await nodeIdOf(first), await nodeIdOf(second)];
    await second.call("CLUSTER", "SETSLOT", SLOT, "IMPORTING", from);
    await first.call("CLUSTER", "SETSLOT", SLOT, "MIGRATING", to);
    const script = (database: number) =>
      `redis.call('SELECT', ${database}) return redis.call('SET', KEYS[1], 'new')`;
    await assert.rejects(
      first.call("EVAL", script(3), 1, "b"),
      /attempted to access a non local key/,
    );
    assert.equal(await first.call("EVAL", script(0), 1, "b"), "OK");
    await first.call("MIGRATE", second.host, 6379, "b", 0, 1000);
    await second.call("CLUSTER", "SETSLOT", SLOT, "NODE", to);
    await world.run(100);
    assert.equal(await second.call("GET", "b"), "new");
    assert.equal(await second.call("EVAL", script(3), 1, "b"), "OK");
    for (const node of [first, second]) {
      const client = await node.connect();
      await client.call("SELECT", 3);
      assert.equal(await client.call("DBSIZE"), node === second ? 1 : 0);
    }
  });
});

Deno.test("keys that somebody has moved half-way outlast their master", async () => {
  await simulate(async (world) => {
    const [first, second] = await startCluster(world, 2);
    const [replica] = await addReplicas(world, second, 1);
    await first.call("MSET", "b", 1, "{b}2", 2);
    const [from, to] = [await nodeIdOf(first), await nodeIdOf(second)];
    const slot = ["CLUSTER", "SETSLOT", SLOT] as const;
    await second.call(...slot, "IMPORTING", from);
    await first.call(...slot, "MIGRATING", to);
    await first.call("MIGRATE", second.host, second.port, "b", 0, 5000);
    for (const node of [first, second]) await node.call(...slot, "STABLE");
    second.kill();
    await world.until(
      "the replica leads",
      async () => String(await replica.call("ROLE")).startsWith("master"),
    );
    await world.run(3_000);
    await replica.call("ASKING");
    assert.equal(await replica.call("GET", "b"), "1");
  });
});
