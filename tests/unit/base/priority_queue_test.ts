import assert from "node:assert/strict";
import { PriorityQueue } from "../../../src/base/priority_queue.ts";
import fc from "../../_support/fast_check.ts";

Deno.test("a priority queue yields what a sorted array does", async () => {
  const step = fc.tuple(
    fc.constantFrom("push", "push", "pop", "replace"),
    fc.nat(50),
  );
  await fc.assert(fc.property(fc.array(step, { size: "medium" }), (steps) => {
    const queue = new PriorityQueue<number>((one, other) => one < other);
    const sorted: number[] = [];
    for (const [kind, value] of steps) {
      if (kind === "push" || sorted.length === 0) {
        queue.push(value);
        sorted.push(value);
      } else if (kind === "replace") {
        queue.replaceFirst(value);
        sorted[0] = value;
      } else assert.equal(queue.pop(), sorted.shift());
      sorted.sort((a, b) => a - b);
      assert.deepEqual([queue.length, queue.first], [sorted.length, sorted[0]]);
    }
  }));
});
