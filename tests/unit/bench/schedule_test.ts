import assert from "node:assert/strict";
import { Schedule } from "../../../bench/_schedule.ts";

Deno.test("requests are due at a fixed rate and rotate over the connections", () => {
  const schedule = new Schedule(500, 0.01, 2);
  const sent: number[][] = [];
  while (schedule.nextDueMs < Infinity) {
    sent.push([schedule.nextDueMs, schedule.take()]);
  }
  assert.deepEqual(sent, [[0, 0], [2, 1], [4, 0], [6, 1], [8, 0]]);
});

Deno.test("a reply counts from when its request was due, in any order of connections", () => {
  const schedule = new Schedule(500, 0.01, 2);
  for (let i = 0; i < schedule.total; i++) schedule.take();
  assert.deepEqual([1, 1, 0, 0].map((at) => schedule.answer(at)), [2, 6, 0, 4]);
  assert.equal(schedule.isComplete, false);
  assert.equal(schedule.answer(0), 8);
  assert.equal(schedule.isComplete, true);
});

Deno.test("a reply without a request is an error", () => {
  const schedule = new Schedule(1000, 1, 2);
  schedule.take();
  assert.throws(() => schedule.answer(1), /without a request/);
  schedule.answer(0);
  assert.throws(() => schedule.answer(0), /without a request/);
});
