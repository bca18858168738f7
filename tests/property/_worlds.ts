/** Tests that are run in several simulated worlds, each from a seed of its own. */

import { scaled, testSeed } from "../_support/mod.ts";
import { simulate, type World } from "../_support/simulation/mod.ts";

/** @param runs how many, unless `AIKV_PROPERTY_RUNS` says so */
export async function inWorlds(
  test: (world: World) => Promise<void>,
  runs = 1,
): Promise<void> {
  const seed = testSeed();
  for (let run = 0; run < scaled(runs, "AIKV_PROPERTY_RUNS"); run++) {
    await simulate(test, seed + run);
  }
}
