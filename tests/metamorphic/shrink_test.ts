import assert from "node:assert/strict";
import { planOf } from "./_plan.ts";
import { describePlan, shrink } from "./_shrink.ts";

Deno.test("a failure shrinks to the choices, events and commands that it needs", async () => {
  const { configuration, steps } = planOf(1);
  const plan = {
    configuration: { ...configuration, engine: "lsm", protocol: 3 },
    steps: steps.toSpliced(90, 0, { name: "restart", number: 1000 })
      .toSpliced(20, 0, {
        name: "script",
        commands: [["PING"], ["GET", "cause"]],
      }),
  };
  const run = (tried) => {
    const isSame = /engine=lsm.*GET cause.*restart 1000/s.test(
      describePlan(tried),
    );
    return { error: new Error(isSame ? "same" : "other"), stepCount: Infinity };
  };
  const [small] = await shrink(plan, run(plan), run, 150);
  assert.equal(
    describePlan(small),
    "configuration: engine=lsm\nscript\n  GET cause\nrestart 1000",
  );
});
