/**
 * `AIKV_OPERATOR_RUNS` sets the number of runs, and `AIKV_OPERATOR_SEED` repeats one. With
 * `AIKV_OPERATOR_LOGS`, a failure prints the servers' logs too.
 */

import { SEED_DEFAULT, testSeed } from "../_support/random.ts";
import { scaled, wholeNumberIn } from "../_support/scale.ts";
import { runSeed } from "./run.ts";

/** Seeds that reach a delicate transition. A change of the generator's choices needs new ones. */
const CHOSEN = {
  "a restart with appendonly from the catalog": 23189,
  "a crash after aikv-cluster replace": 54692,
  "a restore of backups under a wrong clock": 4396,
  "a restart with an outdated ACL file": 6607,
  "a move of indexes to another store": 982,
  "CLUSTER MEET before a node has registered": 2853724875,
  "a power cut with torn logs after a migration": 4166926486,
  "SHUTDOWN repeated during the first rewrite": 553257549,
};

function seeds(): number[] {
  const only = wholeNumberIn("AIKV_OPERATOR_SEED", 0);
  if (only !== undefined) return [only];
  const first = testSeed();
  const length = scaled(7, "AIKV_OPERATOR_RUNS");
  return [
    ...first === SEED_DEFAULT ? Object.values(CHOSEN) : [],
    ...Array.from({ length }, (_, index) => (first + index) >>> 0),
  ];
}

for (const seed of seeds()) {
  Deno.test(`the operator of seed ${seed} loses nothing`, () => runSeed(seed));
}
