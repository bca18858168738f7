/** The time index of the replication stream. */

import { strict as assert } from "node:assert";
import { StreamTimes } from "../../../src/replication/protocol/stream_times.ts";

/** An index after writes, each a time and the offset of its end. */
function indexOf(...writes: [number, number][]): StreamTimes {
  let clockMs = 0;
  const times = new StreamTimes(() => clockMs);
  for (const [timeMs, offset] of writes) {
    clockMs = timeMs;
    times.mark(offset);
  }
  return times;
}

Deno.test("writes of one millisecond share a mark, and a clock that is set back stands still", () => {
  const times = indexOf([5, 10], [5, 20], [7, 30], [3, 40]);
  assert.deepEqual(times.between(0, 40), [5, 20, 7, 40]);
  assert.deepEqual(times.between(20, 39), []);
});

Deno.test("a time is complete only when no write of it can follow the offset", () => {
  const times = indexOf([5, 20], [9, 30]);
  assert.deepEqual([10, 20, 30].map((at) => times.completeMs(at)), [4, 8, 8]);
});

Deno.test("marks that are dropped for their number move the start of the index", () => {
  const times = indexOf([1, 10], [2, 20], [3, 30], [4, 40]);
  times.trim(15, 10);
  assert.equal(times.startOffset, 10);
  times.trim(15, 1);
  assert.equal(times.startOffset, 30);
  assert.deepEqual(times.between(30, 40), [4, 40]);
});
