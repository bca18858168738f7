/** Values of every type in the LSM engine, in memory and on disk only. */

import assert from "node:assert/strict";
import { scaled } from "../../../_support/mod.ts";
import type {
  SimulatedServer,
  World,
} from "../../../_support/simulation/mod.ts";
import { restart } from "../../../_support/simulation/small_heap.ts";
import { checkpoint } from "../../../property/_damaged_store.ts";
import {
  describe,
  keysOf,
  randomWrites,
  readsOf,
  sampleKey,
} from "./_commands.ts";
import type { Command } from "./_fixture.ts";
import { FIXTURES } from "./_fixtures.ts";
import {
  ENGINES,
  nodeOf,
  pipeline,
  populate,
  simulateEachType,
} from "./_simulated.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

/** Every block is read again. */
const UNCACHED = "lsm-block-cache-size 1\nrepl-diskless-sync-delay 0\n";

/** Reads whose replies depend on chance, the time or when a value was loaded. */
const VARYING = /RAND|TTL|INFO|XPENDING/;

/** Leaves every key on disk only. */
async function evict(world: World, server: SimulatedServer): Promise<void> {
  await checkpoint(world, server);
  await server.call("LSM", "EVICT");
  assert.equal(server.server!.core.x.databaseKeys(0), 0, "keys in memory");
}

async function scan(server: SimulatedServer, type: string): Promise<string[]> {
  const keys = new Set<string>();
  let cursor = "0";
  do {
    const reply = await server.call(
      "SCAN",
      cursor,
      "TYPE",
      type,
      "COUNT",
      1000,
    );
    const [next, found] = reply as [string, string[]];
    for (const key of found) keys.add(key);
    cursor = next;
  } while (cursor !== "0");
  return [...keys].sort();
}

simulateEachType(
  "a key on disk has its type and value",
  async (world, fixture) => {
    const server = await world.start("server", ENGINES.lsm);
    await populate(server, fixture);
    const expected = nodeOf(server).state();
    const keys = Object.keys(expected).sort();
    const keysOfType = (type: string): string[] =>
      keys.filter((key) => expected[key]!.type === type);
    assert.deepEqual(
      await scan(server, fixture.type),
      keysOfType(fixture.type),
    );
    await evict(world, server);
    for (const { type } of FIXTURES) {
      assert.deepEqual(
        await scan(server, type),
        keysOfType(type),
        type,
      );
    }
    for (const key of keys) {
      assert.equal(
        await server.call("TYPE", key),
        expected[key]!.type,
      );
    }
    await evict(world, server);
    assert.deepEqual(nodeOf(server).state(), expected, "fetched");
    await restart(server);
    assert.deepEqual(nodeOf(server).state(), expected, "after a restart");
  },
);

simulateEachType(
  "a write to a key on disk reaches the next checkpoint and the log",
  async (world, fixture) => {
    const server = await world.start("server", ENGINES.lsm);
    for (let round = 0; round < scaled(1); round++) {
      await populate(server, fixture);
      await evict(world, server);
      // A write that does not mark its key as changed is lost at the next eviction.
      for (const write of randomWrites(world.random, fixture)) {
        await pipeline(server, [write]);
        const expected = nodeOf(server).state(keysOf(write));
        await evict(world, server);
        assert.deepEqual(
          nodeOf(server).state(keysOf(write)),
          expected,
          describe(write),
        );
        await server.call("LSM", "EVICT");
      }
      await pipeline(server, randomWrites(world.random, fixture));
      const expected = nodeOf(server).state();
      await restart(server);
      assert.deepEqual(nodeOf(server).state(), expected, "after a restart");
    }
  },
);

for (const [form, paging] of [["whole", "64mb"], ["paged", "0"]]) {
  simulateEachType(
    `a command that is abandoned for a read of a ${form} value takes effect once`,
    async (world, fixture) => {
      const server = await world.start(
        "server",
        `${ENGINES.lsm}${UNCACHED}lsm-paging-threshold ${paging}`,
      );
      let hitShare = 1;
      server.files.isCached = () => world.random.chance(hitShare);
      server.files.hasDirectReads = world.random.chance(0.5);
      const replica = await world.start(
        "replica",
        `${ENGINES.memory}replicaof ${server.host} ${server.port}`,
      );
      assert.equal(await server.call("WAIT", 1, 20_000), 1);
      await populate(server, fixture);
      const withMisses = async (command: Command): Promise<unknown[]> => {
        await evict(world, server);
        hitShare = 0.8;
        const replies = await pipeline(server, [command]);
        hitShare = 1;
        nodeOf(server).check(describe(command));
        return replies;
      };
      for (const index of fixture.samples.keys()) {
        for (const read of readsOf(fixture, sampleKey(index))) {
          await evict(world, server);
          const expected = await pipeline(server, [read]);
          const replies = await withMisses(read);
          if (VARYING.test(read[0])) continue;
          assert.deepEqual(replies, expected, describe(read));
        }
      }
      for (const write of randomWrites(world.random, fixture)) {
        await withMisses(write);
      }
      await server.call("SET", "last", "write");
      assert.equal(await server.call("WAIT", 1, 20_000), 1);
      assert.deepEqual(nodeOf(server).state(), nodeOf(replica).state());
      assert.ok(
        server.server!.get(Storage).engine!.prefetch.waits > 0,
        "nothing has waited",
      );
    },
  );
}
