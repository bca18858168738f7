/** Timeouts that ran on the wall clock ended at once, or never, when it stepped. */

import { strict as assert } from "node:assert";
import { LivenessTracker } from "../../src/cluster/node/liveness.ts";
import { simulate } from "../_support/simulation/mod.ts";

const DAY_MS = 86_400_000;

Deno.test("a missing node fails after its timeout, whatever the wall clock does", () => {
  const list = new LivenessTracker();
  const healthAt = (monotonicMs, nowMs) => {
    list.note(new Set(), ["node"], {
      nowMs: () => nowMs,
      monotonicMs: () => monotonicMs,
    }, 5000);
    return list.of("node").health;
  };
  assert.deepEqual(
    [healthAt(0, DAY_MS), healthAt(10, 2 * DAY_MS), healthAt(5000, 0)],
    ["suspected", "suspected", "failed"],
  );
});

Deno.test("save points apply after the clock was set back", () =>
  simulate(async (world) => {
    const node = await world.start("node", "save 1 1\n");
    node.advance(-DAY_MS);
    await node.call("SET", "key", "v");
    await world.run(3000);
    node.kill();
    await node.start();
    assert.equal(await node.call("GET", "key"), "v");
  }));
