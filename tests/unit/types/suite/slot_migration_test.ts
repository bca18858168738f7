/** Values of every type move with their slot, on both engines. */

import assert from "node:assert/strict";
import type {
  SimulatedServer,
  World,
} from "../../../_support/simulation/mod.ts";
import { checkpoint } from "../../../property/_damaged_store.ts";
import { startCluster } from "../../cluster/node/_nodes.ts";
import { TAG } from "./_commands.ts";
import {
  ENGINES,
  nodeOf,
  populate,
  simulateEachType,
  write,
} from "./_simulated.ts";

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

for (const [engine, settings] of Object.entries(ENGINES)) {
  simulateEachType(
    `values and the writes to them move with their slot (${engine})`,
    async (world, fixture) => {
      const [first, second] = await startCluster(world, 2, settings);
      const slot = await first.call("CLUSTER", "KEYSLOT", TAG) as number;
      await populate(first, fixture);
      const samples = nodeOf(first).state();
      if (engine === "lsm") {
        await checkpoint(world, first);
        await first.call("LSM", "EVICT");
      }
      await second.call("CLUSTER", "MIGRATION", "IMPORT", slot, slot);
      await untilMoved(world, first, second);
      assert.deepEqual(nodeOf(second).state(), samples);

      // The slot moves back. The writes run once its snapshot has begun.
      await first.call("CLUSTER", "MIGRATION", "IMPORT", slot, slot);
      await write(world, second, fixture);
      const written = nodeOf(second).state();
      await untilMoved(world, second, first);
      assert.deepEqual(nodeOf(first).state(), written);
    },
  );
}
