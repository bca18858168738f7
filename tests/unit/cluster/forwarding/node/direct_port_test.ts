/** Cluster-aware clients of nodes that forward. */

import { strict as assert } from "node:assert";
import { simulate, type World } from "../../../../_support/simulation/mod.ts";
import { slotOfKey } from "../../../../_support/slots.ts";
import { ForwardingCluster, pipeline } from "./_cluster.ts";

const DIRECT_PORT = 11379;

/** Three shards with a key each. */
async function start(world: World, settings = "") {
  const cluster = await ForwardingCluster.start(
    world,
    3,
    `cluster-direct-port-offset 5000\n${settings}`,
  );
  const keys = [0, 1, 2].map((index) => cluster.key(index));
  for (const key of keys) await cluster.servers[0].call("SET", key, key);
  const advertisedPorts = async () => {
    await cluster.settle();
    const rows = await cluster.servers[0].call("CLUSTER", "SLOTS");
    return (rows as [number, number, [string, number]][])
      .map(([, , [, port]]) => port);
  };
  return { cluster, servers: cluster.servers, keys, advertisedPorts };
}

Deno.test("the advertised port answers keyless commands for its own node", async () => {
  await simulate(async (world) => {
    const { servers, keys, advertisedPorts } = await start(world);
    assert.deepEqual(await advertisedPorts(), servers.map(() => DIRECT_PORT));
    const library =
      "#!lua name=one\nredis.register_function('f', function() end)";
    for (const [index, server] of servers.entries()) {
      const client = await server.connect(DIRECT_PORT);
      const own = [keys[index]];
      assert.deepEqual(
        await pipeline(client, "DBSIZE", "KEYS *", "SCAN 0", "RANDOMKEY"),
        [1, own, ["0", own], own[0]],
      );
      assert.deepEqual(
        await pipeline(client, "MULTI", "DBSIZE", "EXEC"),
        ["OK", "QUEUED", [1]],
      );
      assert.equal(await client.call("FUNCTION", "LOAD", library), "one");
    }
    await (await servers[1].connect(DIRECT_PORT)).call("FLUSHALL");
    assert.equal(await servers[1].call("DBSIZE"), 2);
  });
});

Deno.test("the advertised port redirects to advertised ports, and still serves MGET over several shards", async () => {
  await simulate(async (world) => {
    const { servers, keys: [a, b, c] } = await start(world);
    const client = await servers[0].connect(DIRECT_PORT);
    const moved = `-MOVED ${slotOfKey(b)} ${servers[1].host}:${DIRECT_PORT}`;
    const crossSlot = "-CROSSSLOT Keys in request don't hash to the same slot";
    assert.deepEqual(
      await pipeline(client, `GET ${b}`, `WATCH ${b}`, `MGET ${b} ${b}`),
      [moved, moved, moved],
    );
    assert.deepEqual(
      await pipeline(client, `MGET ${c} ${a}`, `RENAME ${a} ${b}`, `GET ${a}`),
      [[c, a], crossSlot, a],
    );
    assert.deepEqual(
      await pipeline(client, "MULTI", `GET ${b}`, `MGET ${a} ${b}`, "DISCARD"),
      ["OK", moved, crossSlot, "OK"],
    );
  });
});

Deno.test("a connection that opens with CLUSTER NODES counts one node, and no other connection does", async () => {
  await simulate(async (world) => {
    const { servers: [server], keys } = await start(world);
    for (
      const [opening, size] of [
        [["CLUSTER NODES"], 1],
        [["AUTH default any", "INFO", "CLUSTER NODES"], 1],
        [["PING", "INFO", "CLUSTER NODES"], 3],
        [[`GET ${keys[0]}`, "CLUSTER NODES"], 3],
        [["CLIENT SETINFO lib-name any", "CLUSTER NODES"], 3],
        [["INFO", "CLUSTER SLOTS"], 3],
      ] as const
    ) {
      const client = await server.connect();
      await pipeline(client, ...opening);
      assert.deepEqual(
        await pipeline(client, "DBSIZE", `GET ${keys[1]}`),
        [size, keys[1]],
        String(opening),
      );
    }
  });
});

Deno.test("the direct port follows the options at run time", async () => {
  await simulate(async (world) => {
    const { servers: [server], advertisedPorts } = await start(world);
    const advertisedAfter = async (name: string, value: string | number) => {
      await server.call("CONFIG", "SET", name, value);
      await world.run(500);
      return (await advertisedPorts())[0];
    };
    assert.equal(await advertisedAfter("cluster-forward", "no"), 6379);
    await assert.rejects(server.connect(DIRECT_PORT));
    assert.equal(await advertisedAfter("cluster-forward", "yes"), DIRECT_PORT);
    assert.equal(await advertisedAfter("cluster-direct-port-offset", 7), 6386);
    assert.equal(await (await server.connect(6386)).call("DBSIZE"), 1);
    // The cluster bus has that port.
    await assert.rejects(
      server.call("CONFIG", "SET", "cluster-direct-port-offset", 10000),
      /Unable to listen/,
    );
    assert.equal(await (await server.connect(6386)).call("DBSIZE"), 1);
    assert.equal(await advertisedAfter("cluster-announce-port", 7000), 7000);
  });
});

Deno.test("ASKING applies to a command that has to wait, and to no later one", async () => {
  await simulate(async (world) => {
    const { cluster, servers, keys: [key] } = await start(world);
    const slot = slotOfKey(key);
    await servers[1].call(
      "CLUSTER",
      "SETSLOT",
      slot,
      "IMPORTING",
      cluster.ids[0],
    );
    const client = await servers[1].connect(DIRECT_PORT);
    await servers[1].call("CLIENT", "PAUSE", 50, "WRITE");
    await client.call("ASKING");
    assert.equal(await client.call("SET", key, "new"), "OK");
    await assert.rejects(client.call("GET", key), /MOVED/);
  });
});
