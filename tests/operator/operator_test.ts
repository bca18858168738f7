/** `AIKV_OPERATOR_SEED` repeats one run, and `AIKV_OPERATOR_RUNS` sets the number of runs. */

import { testSeed } from "../_support/random.ts";
import { scaled, wholeNumberIn } from "../_support/scale.ts";
import { runSeed } from "./run.ts";

const only = wholeNumberIn("AIKV_OPERATOR_SEED", 0);
const seeds = only !== undefined ? [only] : Array.from(
  { length: scaled(16, "AIKV_OPERATOR_RUNS") },
  (_, index) => (testSeed() + index) >>> 0,
);

for (const seed of seeds) {
  Deno.test(`the operator of seed ${seed} loses nothing`, () => runSeed(seed));
}
