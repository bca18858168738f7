import { strict as assert } from "node:assert";
import { SyncTimes } from "../../../../src/persistence/aof/sync_times.ts";

Deno.test("a sync on demand holds the server up only if it is short, and the server quiet", () => {
  const times = new SyncTimes();
  assert.ok(!times.allowsDemandedAtOnce(100, 0), "the disk is unknown");
  times.note(0.2);
  assert.ok(times.allowsDemandedAtOnce(100, 1));
  assert.ok(!times.allowsDemandedAtOnce(1_000_000, 2));
  assert.ok(!times.allowsDemandedAtOnce(100, 1000));
  times.note(3);
  assert.ok(times.allowsDemandedAtOnce(100, 1001), "one slow sync is chance");
  for (let count = 0; count < 10; count++) times.note(3);
  assert.ok(!times.allowsDemandedAtOnce(100, 1002));
  times.note(0.2);
  times.note(50);
  assert.ok(!times.allowsDemandedAtOnce(100, 1003), "the disk has stalled");
});
