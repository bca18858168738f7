import { strict as assert } from "node:assert";
import { ReconnectBackoff } from "../../../src/replication/protocol/mod.ts";

const END = {
  isBroken: false,
  isFullSync: false,
  wasAdvancing: false,
  upMs: 0,
};

function pauses(backoff: ReconnectBackoff, end: object, count: number) {
  return Array.from({ length: count }, () => {
    backoff.noteEnd({ ...END, ...end }, 0);
    return backoff.dueMs;
  });
}

Deno.test("full syncs that this side gives up are asked for ever more rarely, down to one a minute", () => {
  for (const end of [{ wasAdvancing: true }, { upMs: 5000 }]) {
    assert.deepEqual(
      pauses(new ReconnectBackoff(), { isFullSync: true, ...end }, 13),
      [0, 100, 200, 400, 800, 1600, 3200, 6400, 12800, 25600, 51200, 6e4, 6e4],
    );
  }
});

Deno.test("a link that is dropped at the same offset, or breaks after each full sync, is made once a second", () => {
  for (const end of [{}, { isBroken: true, isFullSync: true }]) {
    assert.deepEqual(
      pauses(new ReconnectBackoff(), end, 7),
      [0, 100, 200, 400, 800, 1000, 1000],
    );
  }
});

Deno.test("ordinary losses add little, and at most a second", () => {
  const all = pauses(new ReconnectBackoff(), { isBroken: true }, 1000);
  assert.deepEqual([all[0], all[10], all[999]], [0, 20, 1000]);
});

Deno.test("a link that lasted, or another master, ends the back-off", () => {
  const backoff = new ReconnectBackoff();
  const failed = { isFullSync: true };
  backoff.useMaster("a", 1);
  pauses(backoff, failed, 10);
  assert.deepEqual(pauses(backoff, { ...failed, upMs: 60_000 }, 1), [0]);
  pauses(backoff, failed, 3);
  backoff.useMaster("a", 1);
  assert.equal(backoff.dueMs, 400);
  backoff.useMaster("a", 2);
  assert.equal(backoff.dueMs, -Infinity);
});
