/** Client libraries find the master through elections, partitions and changes of shards. */

import { strict as assert } from "node:assert";
import { nodeIdOf, roleOf, startNode } from "./_nodes.ts";
import {
  ADDRESS,
  ask,
  fieldsOf,
  PORT,
  SETTINGS,
  withShard,
  withShards,
} from "./_sentinels.ts";

const MASTERS = ["SENTINEL", "MASTERS"];
const [MASTER, REPLICAS, SLAVES, SENTINELS] = [
  "MASTER",
  "REPLICAS",
  "SLAVES",
  "SENTINELS",
].map((word) => ADDRESS.with(1, word));
const SETINFO = [
  ["CLIENT", "SETINFO", "LIB-NAME", "library"],
  ["CLIENT", "SETINFO", "LIB-VER", "1.0"],
];
const HELLO = ["HELLO", 3];

/** What libraries send to a sentinel. The last command asks for the master. */
const LIBRARIES = {
  "Predis and phpredis": [ADDRESS],
  "Lettuce and go-redis": [HELLO, ...SETINFO, ADDRESS],
  "Jedis": [["CLIENT", "SETNAME", "app"], ...SETINFO, ADDRESS],
  "Redisson": [["PING"], SLAVES, SENTINELS, ADDRESS],
  "redis-rs and redis-py": [...SETINFO, MASTERS],
  "StackExchange.Redis": [["INFO", "server"], MASTERS, REPLICAS, ADDRESS],
  "ioredis and redis-client": [HELLO, SENTINELS, ADDRESS],
  "node-redis": [...SETINFO, SENTINELS, REPLICAS, MASTER],
};

/** As the least forgiving library does, it takes the first sentinel that accepts a connection. */
async function discover(sentinels, commands): Promise<string> {
  for (const node of sentinels) {
    const client = await node.connect(PORT).catch(() => undefined);
    if (client === undefined) continue;
    let reply;
    for (const command of commands) reply = await client.call(...command);
    client.close();
    if (commands.at(-1) === ADDRESS) return reply.join(":");
    const master = fieldsOf(commands.at(-1) === MASTERS ? reply[0] : reply);
    assert.equal(master.flags, "master");
    return `${master.ip}:${master.port}`;
  }
  assert.fail("no sentinel accepts a connection");
}

async function assertAllFind(sentinels, master) {
  for (const [name, commands] of Object.entries(LIBRARIES)) {
    const found = await discover(sentinels, commands);
    assert.equal(found, `${master.host}:6379`, name);
  }
}

function cutOff(world, part) {
  for (const other of [...world.servers, world.store]) {
    if (part.includes(other)) continue;
    for (const { machine } of part) {
      world.network.separate(machine, other.machine);
    }
  }
}

const untilClosed = (world, node) =>
  world.until(`${node.name} refuses connections`, async () => {
    await world.run(200);
    const client = await node.connect(PORT).catch(() => undefined);
    client?.close();
    return client === undefined;
  });

Deno.test("nodes of every shard hold their replies through an election", () =>
  withShards(async (world, [master, replica], others) => {
    const waiting = [];
    // The election cannot end before the store is back.
    world.network.separate(replica.machine, world.store.machine);
    master.kill();
    await world.run(200);
    for (const node of [replica, ...others]) {
      for (const query of [ADDRESS, MASTER, MASTERS]) {
        const client = await node.connect(PORT);
        client.post(...query);
        waiting.push(client);
      }
    }
    await assert.rejects(
      ask(replica, ...ADDRESS.with(1, "FAILOVER")),
      /INPROG/,
    );
    await world.run(6000);
    world.network.heal();
    for (const client of waiting) {
      const words = (await client.reply()).flat();
      assert(words.includes(replica.host), String(words));
      assert.doesNotMatch(String(words), /s_down/);
    }
    await assertAllFind(world.servers, replica);
  }));

Deno.test("without a successor, nodes name the old master as Sentinel does", () =>
  withShard(1, async (world, master, replica) => {
    await replica.call("CONFIG", "SET", "replica-priority", 0);
    await world.run(500);
    master.kill();
    await world.run(200);
    assert.deepEqual(await ask(replica, ...ADDRESS), [master.host, "6379"]);
    assert.match(fieldsOf(await ask(replica, ...MASTER)).flags, /s_down/);
  }));

for (const [index, role] of ["master", "replica"].entries()) {
  Deno.test(`a ${role} that is cut off sends clients to the next sentinel until it is back`, () =>
    withShard(2, async (world, ...nodes) => {
      const node = nodes[index];
      cutOff(world, [node]);
      await world.run(2000);
      const [byName, byList, subscriber] = [
        await node.connect(PORT),
        await node.connect(PORT),
        await node.connect(PORT),
      ];
      await subscriber.call("SUBSCRIBE", "+switch-master");
      byList.post(...MASTERS);
      await assert.rejects(byName.call(...ADDRESS), /IDONTKNOW/);
      await assert.rejects(byList.reply(), { name: "ConnectionClosedError" });
      assert(subscriber.isClosed);
      const leader = nodes.find((other) =>
        other !== node && other.server.cluster.view.isMaster
      );
      await assertAllFind([node, nodes[2]], leader);
      world.network.heal();
      await world.run(15_000);
      await assertAllFind([node], leader);
    }));
}

Deno.test("a node that is cut off together with the master does not name it", () =>
  withShards(async (world, [master, replica], [, neighbor]) => {
    cutOff(world, [master, neighbor]);
    await untilClosed(world, neighbor);
    await untilClosed(world, master);
    await assertAllFind([neighbor, master, replica], replica);
  }));

Deno.test("all nodes name the master while only the store is down", () =>
  withShards(async (world, [master]) => {
    cutOff(world, world.servers);
    await world.run(20_000);
    assert.equal(await master.info("cluster_store_state"), "unreachable");
    for (const node of world.servers) await assertAllFind([node], master);
  }));

Deno.test("a node that has not joined sends clients to the next sentinel", () =>
  withShard(0, async (world, master) => {
    const settings = `${SETTINGS}\ncluster-sentinel-port ${PORT}`;
    const node = await startNode(world, "new", settings);
    await assertAllFind([node, master], master);
    await node.call("CLUSTER", "MEET", master.host, 6379);
    await world.run(500);
    await assertAllFind([node], master);
  }));

Deno.test("a replica that has no stream yet names the master without a wait", () =>
  withShard(0, async (world, master) => {
    const settings =
      `${SETTINGS}\ncluster-sentinel-port ${PORT}\nmasterauth wrong`;
    const node = await startNode(world, "new", settings);
    await node.call("CLUSTER", "MEET", master.host, 6379);
    await node.call("CLUSTER", "REPLICATE", await nodeIdOf(master));
    await world.run(500);
    assert.equal(await node.info("master_link_status"), "down");
    const startMs = world.time.nowMs;
    await assertAllFind([node], master);
    assert(world.time.nowMs - startMs < 1000, "simulated time has passed");
  }));

Deno.test("clients follow slot 0 to another shard, while its old shard leaves", () =>
  withShards(async (world, old, [master, replica]) => {
    const subscribers = [];
    for (const node of world.servers) {
      subscribers.push(await node.connect(PORT));
      await subscribers.at(-1).call("SUBSCRIBE", "+switch-master");
    }
    const client = await old[0].connect();
    await client.call("MSET", "a", 1, "b", 2);
    await master.call("CLUSTER", "MIGRATION", "IMPORT", 0, 8191);
    for (const subscriber of subscribers) {
      assert.equal(
        (await subscriber.reply())[2],
        `mymaster ${old[0].host} 6379 ${master.host} 6379`,
      );
    }
    await world.run(1000);
    assert(client.isClosed);
    for (const node of world.servers) await assertAllFind([node], master);
    for (const node of old.toReversed()) {
      await master.call("CLUSTER", "FORGET", await nodeIdOf(node));
    }
    await world.run(1000);
    await assertAllFind([...old, replica], master);
    const listed = async (query) =>
      (await ask(master, ...query)).map((one) => fieldsOf(one).ip);
    assert.deepEqual(await listed(REPLICAS), [replica.host]);
    assert.deepEqual(await listed(SENTINELS), [replica.host]);
    assert.deepEqual(
      [await roleOf(master), await roleOf(replica)],
      ["master", "slave"],
    );
    assert.deepEqual(await master.call("MGET", "a", "b"), ["1", "2"]);
  }));
