/** When a master sends its stream. */

import { strict as assert } from "node:assert";
import { defer } from "../../../src/base/defer.ts";
import { GroupCommit } from "../../../src/replication/protocol/group_commit.ts";

/** A master whose clock stands still until `pass`. */
function master() {
  const state = { nowMs: 0, offset: 0, sent: [], timers: [], yielded: [] };
  const batches = new GroupCommit({
    clock: { monotonicMs: () => state.nowMs },
    setTimer: (callback) => {
      state.timers.push(callback);
      return () => {};
    },
    afterWaitingEvents: (callback) => state.yielded.push(callback),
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
    endRound() {
      for (const callback of state.yielded.splice(0)) callback();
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

/** A master that has sent 10 bytes, gathered 10, and then released two clients. */
function releasingMaster() {
  const one = master();
  one.batches.noteCommitted(0);
  one.write(10);
  one.write(10);
  one.batches.noteCommitted(10, 2);
  return one;
}

Deno.test("the writes of released clients join the batch, until a round brings none", () => {
  const { sent, write, endRound } = releasingMaster();
  for (let round = 0; round < 3; round++) {
    write(10);
    endRound();
  }
  assert.deepEqual(sent, [10]);
  endRound();
  assert.deepEqual(sent, [10, 50]);
});

Deno.test("rounds that keep bringing writes delay a batch for a millisecond or 32 KiB at most", () => {
  for (const [ms, bytes] of [[1, 10], [0, 32_768]]) {
    const { sent, write, pass } = releasingMaster();
    pass(ms);
    write(bytes);
    assert.deepEqual(sent, [10, 20 + bytes]);
  }
});

Deno.test("the log is written once per batch, before the batch is sent", async () => {
  const { batches, sent, write, endRound } = releasingMaster();
  const sentAtCommits = [];
  const commitLog = () =>
    defer(() => {
      if (!batches.postpone(commitLog)) sentAtCommits.push([...sent]);
    });
  assert(batches.postpone(commitLog));
  write(10);
  assert(batches.postpone(commitLog));
  endRound();
  endRound();
  await new Promise<void>(defer);
  assert.deepEqual(sentAtCommits, [[10]]);
  assert.deepEqual(sent, [10, 30]);
});

Deno.test("the log waits only if replies wait for replicas, and not for ever", () => {
  const { batches, write, pass } = master();
  let commits = 0;
  const commitLog = () => void commits++;
  write(10);
  assert(!batches.postpone(commitLog));
  batches.noteCommitted(10);
  assert(!batches.postpone(commitLog));
  write(10);
  // These effects are only for the log, and no acknowledgement comes.
  assert(batches.postpone(commitLog));
  pass(1);
  assert.equal(commits, 1);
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
