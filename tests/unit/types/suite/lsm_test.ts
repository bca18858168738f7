/** Values of every type in the LSM engine, in memory and on disk only. */

import assert from "node:assert/strict";
import { scaled } from "../../../_support/mod.ts";
import type {
  SimulatedServer,
  World,
} from "../../../_support/simulation/mod.ts";
import { restart } from "../../../_support/simulation/small_heap.ts";
import { checkpoint } from "../../../property/_damaged_store.ts";
import { describe, keysOf, randomWrites } from "./_commands.ts";
import { FIXTURES } from "./_fixtures.ts";
import {
  ENGINES,
  nodeOf,
  pipeline,
  populate,
  simulateEachType,
} from "./_simulated.ts";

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
