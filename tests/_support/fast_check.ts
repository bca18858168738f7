/** fast-check, with the seed and the scale of the test run. */

import * as fc from "fast-check";
import { testSeed } from "./random.ts";
import { scaled } from "./scale.ts";

/** fast-check's own default. */
const RUNS = 100;

fc.configureGlobal({
  ...fc.readConfigureGlobal(),
  seed: testSeed(),
  numRuns: scaled(RUNS),
});

export default fc;
