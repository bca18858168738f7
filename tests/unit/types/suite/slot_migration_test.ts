/** Values of every type move with their slot, on both engines. */

import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import type {
  SimulatedServer,
  World,
} from "../../../_support/simulation/mod.ts";
import { checkpoint } from "../../../property/_damaged_store.ts";
import {
  importUntilFirstKey,
  startCluster,
} from "../../cluster/node/_nodes.ts";
import { randomWrites, TAG } from "./_commands.ts";
import type { Fixture } from "./_fixture.ts";
import { ENGINES, nodeOf, populate, simulateEachType } from "./_simulated.ts";

const ROUNDS_MAX = 20;

/** Waits until the slot has moved, and nothing of it is left at the source. */
async function untilMoved(
  world: World,
  source: SimulatedServer,
  target: SimulatedServer,
): Promise<void> {
  await world.until(
    "the slot has moved",
    async () =>
      nodeOf(target).send(["EXISTS", TAG]) === "0" &&
      await source.call("DBSIZE") === 0,
  );
}

/** Moves the samples to the second node, and back while they are written to. */
async function moveAndReturn(
  world: World,
  [first, second]: readonly SimulatedServer[],
  fixture: Fixture,
): Promise<void> {
  const slot = await first.call("CLUSTER", "KEYSLOT", TAG) as number;
  await populate(first, fixture);
  const samples = nodeOf(first).state();
  if (first.server!.engine.evictsToDisk) {
    await checkpoint(world, first);
    await first.call("LSM", "EVICT");
  }
  await second.call("CLUSTER", "MIGRATION", "IMPORT", slot, slot);
  await untilMoved(world, first, second);
  assert.deepEqual(nodeOf(second).state(), samples);

  // The writes follow the arrival of the first key, so they are not in the snapshot.
  await importUntilFirstKey(world, first, slot);
  // All writes of a round may be refused, or find nothing to do.
  let written = samples;
  for (let i = 0; i < ROUNDS_MAX && isDeepStrictEqual(written, samples); i++) {
    for (const write of randomWrites(world.random, fixture)) {
      nodeOf(second).step(write);
    }
    written = nodeOf(second).state();
  }
  assert.notDeepEqual(written, samples);
  await untilMoved(world, second, first);
  assert.deepEqual(nodeOf(first).state(), written);
}

for (const [engine, settings] of Object.entries(ENGINES)) {
  simulateEachType(
    `values and the writes to them move with their slot (${engine})`,
    async (world, fixture) =>
      await moveAndReturn(
        world,
        await startCluster(world, 2, settings),
        fixture,
      ),
  );
}
