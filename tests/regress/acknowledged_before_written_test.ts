/** Under `everysec`, writes were acknowledged while they waited for a sync, and a kill lost them. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  startCluster,
  untilInSync,
} from "../unit/cluster/node/_nodes.ts";

const ENGINES = { memory: "appendonly yes\n", lsm: "storage-engine lsm\n" };

/** Leaves each server in a sync that does not end, and returns the last count acknowledged. */
async function countDuringSync(world, servers) {
  for (const { files } of servers) files.syncGate = new Promise(() => {});
  await servers[0].call("INCR", "count");
  await world.run(1100);
  await servers[0].call("INCR", "count");
  return String(await servers[0].call("INCR", "count"));
}

for (const [engine, settings] of Object.entries(ENGINES)) {
  Deno.test(`${engine}: a kill of a master and its replica during a sync loses nothing`, () =>
    simulate(async (world) => {
      const common = `${settings}repl-diskless-sync-delay 0\n`;
      const master = await world.start("master", common);
      const replica = await world.start("replica", common);
      await replica.call("REPLICAOF", master.host, master.port);
      await world.run(3000);
      const count = await countDuringSync(world, [master, replica]);
      assert.equal(await master.call("WAIT", 1, 0), 1);
      for (const server of [master, replica]) server.kill();
      for (const server of [master, replica]) {
        await server.start();
        assert.equal(await server.call("GET", "count"), count);
      }
    }));

  Deno.test(`${engine}: a shard whose replicas return first loses nothing`, () =>
    simulate(async (world) => {
      const [master] = await startCluster(world, 1, settings);
      const replicas = await addReplicas(world, master, 2, settings);
      await untilInSync(world, master, 3);
      const nodes = [master, ...replicas];
      const count = await countDuringSync(world, nodes);
      for (const node of nodes) node.kill();
      for (const node of replicas) await node.start();
      await world.run(10_000);
      await master.start();
      await world.until("the shard serves", async () => {
        for (const node of nodes) {
          const value = await node.call("GET", "count").catch(() => undefined);
          if (value === undefined) continue;
          assert.equal(value, count);
          return true;
        }
        return false;
      });
    }));

  Deno.test(`${engine}: a write that meets a full disk is not acknowledged`, () =>
    simulate(async (world) => {
      const node = await world.start("node", settings);
      await node.call("SET", "key", "old");
      node.files.roomBytes = 0;
      await assert.rejects(node.call("SET", "key", "new"));
      assert.equal(await node.call("EXISTS", "key"), 1);
    }));
}

Deno.test("once a sync has blocked a write, writers wait for syncs and readers do not", () =>
  simulate(async (world) => {
    const node = await world.start("node", ENGINES.memory);
    const sync = Promise.withResolvers();
    node.files.syncGate = sync.promise;
    await node.call("SET", "key", "first");
    await world.run(1100);
    // The clock races while one write is under way.
    node.files.hook = (operation) => {
      if (operation !== "write") return;
      node.files.hook = () => {};
      const now = node.monotonicMs.bind(node);
      node.monotonicMs = () => now() + 500;
    };
    await node.call("SET", "key", "blocked");
    assert.equal(await node.info("aof_delayed_fsync"), "1");
    (await node.connect()).post("SET", "key", "held");
    await world.run(100);
    assert.equal(await node.call("GET", "key"), "blocked");
    sync.resolve();
    await world.run(100);
    node.kill();
    await node.start();
    assert.equal(await node.call("GET", "key"), "held");
  }));
