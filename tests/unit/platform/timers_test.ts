import { strict as assert } from "node:assert";
import { Timers } from "../../../src/platform/deno/reactor/timers.ts";
import { SeededRandom, testSeed } from "../../_support/random.ts";

Deno.test("timers fire in order, and cancelled ones neither fire nor pile up", () => {
  const random = new SeededRandom(testSeed());
  const timers = new Timers();
  const live = [];
  let fired;
  for (let step = 0; step < 5000; step++) {
    if (live.length === 0 || random.chance(0.5)) {
      const timer = { dueMs: random.integer(0, 50) };
      timer.cancel = timers.add(timer.dueMs, () => fired = timer);
      live.push(timer);
      live.sort((one, other) => one.dueMs - other.dueMs);
    } else if (random.chance(0.3)) {
      timers.fire();
      assert.equal(fired, live.shift());
      fired.cancel();
    } else {
      live.splice(random.integer(0, live.length - 1), 1)[0].cancel();
      assert.ok(timers.size <= 2 * live.length);
    }
    assert.equal(timers.nextMs, live[0]?.dueMs ?? Infinity);
  }
});
