import assert from "node:assert/strict";
import { Queue } from "../../../src/base/queue.ts";
import { SeededRandom, testSeed } from "../../_support/random.ts";

Deno.test("a queue behaves as an array does, while it grows long and empties", () => {
  const random = new SeededRandom(testSeed());
  const queue = new Queue([-1]);
  const model = [-1];
  for (let step = 0; step < 40_000; step++) {
    if (model.length === 0 || random.chance(step % 20_000 < 8000 ? 0.7 : 0.3)) {
      queue.push(step);
      model.push(step);
    } else assert.equal(queue.shift(), model.shift());
    assert.deepEqual(
      [queue.length, queue.isEmpty, queue.first],
      [model.length, model.length === 0, model[0]],
    );
    if (step % 1000 === 0) assert.deepEqual([...queue], model);
  }
});
