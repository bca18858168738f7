/** One slow replica of two does not stop a shard, and does not flap (R37). */

import { strict as assert } from "node:assert";
import { simulate } from "../../../_support/simulation/mod.ts";
import { addReplicas, startCluster, untilInSync } from "./_nodes.ts";

/** Runs a test with a master and two replicas that have been in sync for a while. */
function withShard(settings: string, test): Promise<void> {
  return simulate(async (world) => {
    const [master] = await startCluster(world, 1, settings);
    const replicas = await addReplicas(world, master, 2, settings);
    await world.run(1000 + world.random.integer(0, 100));
    await test(world, master, ...replicas);
  });
}

const inSyncCount = (node) => node.server.cluster.view.myShard.inSync.length;

const removalsOf = (master) =>
  master.log.filter((line) => /Removing node/.test(line)).length;

/** Writes for so long, and returns the longest wait for a reply. */
async function longestWaitMs(world, master, durationMs: number) {
  let longestMs = 0;
  for (const endMs = world.time.nowMs + durationMs; world.time.nowMs < endMs;) {
    const startMs = world.time.nowMs;
    await master.call("INCR", "a");
    longestMs = Math.max(longestMs, world.time.nowMs - startMs);
    await world.run(50);
  }
  return longestMs;
}

/** Each begins a fault, and returns the way to end it. */
const FAULTS = {
  "is busy": (_, node) => {
    node.stall();
    return () => node.goOn();
  },
  "is paused": (_, node) => {
    node.stop();
    return () => node.goOn();
  },
  "is paused after an overload": async (world, node) => {
    for (let count = 0; count < 10; count++) {
      for (const one of world.servers) one.stop();
      await world.run(400);
      for (const one of world.servers) one.goOn();
      await world.run(200);
    }
    node.stop();
    return () => node.goOn();
  },
  "has a disk that hangs": async (world, { files }) => {
    // After a slow sync, the next is in the background.
    files.hook = (operation) => {
      if (operation === "sync") world.time.spend(5);
    };
    await world.servers[0].call("SET", "first", 1);
    const { promise, resolve } = Promise.withResolvers();
    files.syncGate = promise;
    return resolve;
  },
};

for (const [what, strike] of Object.entries(FAULTS)) {
  Deno.test(`one replica of two that ${what} delays no reply by a second, and comes back`, () =>
    withShard(
      "appendonly yes\nappendfsync always",
      async (world, master, slow) => {
        const end = await strike(world, slow);
        assert.equal(inSyncCount(master), 3);
        const waitMs = await longestWaitMs(world, master, 5000);
        assert(waitMs < 1000, `${waitMs} ms`);
        assert.equal(inSyncCount(master), 2);
        end();
        await untilInSync(world, master, 3);
        assert.equal(await slow.digest(), await master.digest());
      },
    ));
}

Deno.test("a write that stalls both replicas removes neither", () =>
  withShard("", async (world, master, first, second) => {
    first.stall();
    second.stall();
    world.after(3000, () => first.goOn());
    world.after(3400, () => second.goOn());
    assert(await longestWaitMs(world, master, 5000) > 3000);
    assert.equal(removalsOf(master), 0);
  }));

Deno.test("a busy replica that cluster-min-in-sync 3 requires is waited for", () =>
  withShard("", async (world, master, slow) => {
    await master.call("CONFIG", "SET", "cluster-min-in-sync", 3);
    slow.stall();
    world.after(3000, () => slow.goOn());
    assert(await longestWaitMs(world, master, 4000) > 2900);
    assert.equal(removalsOf(master), 0);
  }));

/** Stalls a node for two seconds in every five, during writes. */
async function stallOften(world, master, node, count: number) {
  for (let round = 0; round < count; round++) {
    node.stall();
    world.after(2000, () => node.goOn());
    assert(await longestWaitMs(world, master, 5000) < 1000);
  }
}

Deno.test("a replica that is often busy stays out until it has kept up for a while", () =>
  withShard("", async (world, master, slow) => {
    await stallOften(world, master, slow, 12);
    assert.equal(removalsOf(master), 3);
    await world.run(4000);
    assert.equal(inSyncCount(master), 3);
  }));

Deno.test("a replica on probation joins at once when it is needed", () =>
  withShard("", async (world, master, slow, other) => {
    await stallOften(world, master, slow, 3);
    slow.stall();
    await world.run(1000);
    slow.goOn();
    other.stall();
    assert(await longestWaitMs(world, master, 3000) < 1000);
    const { inSync } = master.server.cluster.view.myShard;
    assert.deepEqual(
      inSync.toSorted(),
      [master, slow].map((node) => node.server.cluster.view.me).sort(),
    );
    other.goOn();
  }));
