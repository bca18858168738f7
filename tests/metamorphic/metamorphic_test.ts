/** Any configuration, through any events, acts as a plain single server. See README.md. */

import { testSeed } from "../_support/random.ts";
import { scaled, testScale } from "../_support/scale.ts";
import { coverOf } from "./_cover.ts";
import { type Plan, planOf, RUNS } from "./_plan.ts";
import { runPlan } from "./_run.ts";
import { describePlan, shrink } from "./_shrink.ts";
import { Watchdog } from "./_watchdog.ts";

const SHRINK_RUNS = scaled(150, "AIKV_SHRINK_RUNS");

/** Below scale 1, a cover of the usual seeds takes the place of the first few. */
function plans(): Iterable<Plan> {
  const first = (count: number) =>
    Array(count).keys().map((index) => planOf(testSeed() + index >>> 0));
  return testScale() < 1 && !Deno.env.get("AIKV_METAMORPHIC_RUNS")
    ? coverOf([...first(RUNS)])
    : first(scaled(RUNS, "AIKV_METAMORPHIC_RUNS"));
}

Deno.test("every seed's servers act as a plain single server", async () => {
  using watchdog = new Watchdog();
  for (const plan of plans()) {
    const repeat =
      `Repeat with: AIKV_TEST_SEED=${plan.seed} AIKV_METAMORPHIC_RUNS=1 ` +
      "deno task test tests/metamorphic/metamorphic_test.ts";
    const run = (plan: Plan) => {
      watchdog.reset(repeat);
      return runPlan(plan);
    };
    const failure = await run(plan);
    if (failure === undefined) continue;
    console.error(`${failure.error.message}\n${repeat}\nShrinking...`);
    const [small, { error, logs }] = await shrink(
      plan,
      failure,
      run,
      SHRINK_RUNS,
    );
    console.error(logs);
    throw new Error(`${describePlan(small)}\n${repeat}`, { cause: error });
  }
});
