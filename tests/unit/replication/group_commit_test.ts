/** When a master sends its stream. */

import { strict as assert } from "node:assert";
import { GroupCommit } from "../../../src/replication/protocol/group_commit.ts";

/** A master whose clock stands still until `pass`. */
function master() {
  const state = { nowMs: 0, offset: 0, sent: [], timers: [] };
  const batches = new GroupCommit({
    clock: { monotonicMs: () => state.nowMs },
    setTimer: (callback) => {
      state.timers.push(callback);
      return () => {};
    },
    offset: () => state.offset,
    send: () => state.sent.push(state.offset),
  });
  return {
    batches,
    sent: state.sent,
    write(bytes: number) {
      state.offset += bytes;
      batches.noteGrown();
    },
    pass(ms: number) {
      state.nowMs += ms;
      for (const callback of state.timers.splice(0)) callback();
    },
  };
}

Deno.test("a write leaves at once if the last one is acknowledged", () => {
  const { batches, sent, write } = master();
  for (const offset of [0, 10, 20]) {
    batches.noteCommitted(offset);
    write(10);
  }
  assert.deepEqual(sent, [10, 20, 30]);
});

Deno.test("writes gather while an acknowledgement is outstanding, and leave with it", () => {
  const { batches, sent, write, pass } = master();
  batches.noteCommitted(0);
  for (let count = 0; count < 3; count++) write(10);
  batches.noteCommitted(5);
  assert.deepEqual(sent, [10]);
  batches.noteCommitted(10);
  assert.deepEqual(sent, [10, 30]);
  pass(1);
  assert.deepEqual(sent, [10, 30]);
});

for (const committed of [0, undefined]) {
  Deno.test(`writes gather for a millisecond or 32 KiB at most, with ${committed} committed`, () => {
    const { batches, sent, write, pass } = master();
    batches.noteCommitted(committed);
    write(10);
    write(10);
    assert.deepEqual(sent, [10]);
    pass(1);
    write(32_767);
    assert.deepEqual(sent, [10, 20]);
    write(1);
    assert.deepEqual(sent, [10, 20, 32_788]);
  });
}
