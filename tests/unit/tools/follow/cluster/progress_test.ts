import { strict as assert } from "node:assert";
import {
  ClusterProgress,
  type ShardMetrics,
} from "../../../../../src/tools/follow/cluster/progress.ts";

const MEGABYTE = 2 ** 20;

function shard(name: string, more: Partial<ShardMetrics> = {}): ShardMetrics {
  return {
    name,
    keys: 1000,
    doneKeys: 1000,
    isCopied: true,
    streamOffset: 500,
    confirmedOffset: 500,
    copiedBytes: 0,
    problem: undefined,
    ...more,
  };
}

Deno.test("keys on their way have a share, a rate and a time that is left, by shard", () => {
  const progress = new ClusterProgress();
  const at = (seconds: number, doneKeys: number) =>
    progress.add(seconds * 1000, [
      shard("a", {
        doneKeys,
        isCopied: false,
        copiedBytes: doneKeys * MEGABYTE,
      }),
      shard("b"),
    ], true);
  at(0, 100);
  const { phase, lines, isInSync } = at(2, 300);
  assert.equal(phase, "copying");
  assert.equal(isInSync, false);
  assert.deepEqual(lines, [
    "Copying: 1,300 of 2,000 keys (65%), 300.0 MB, 100.0 MB/s, 7 s left",
    "  a: 30%",
    "  b: 0 bytes (0.0 s) behind",
  ]);
});

Deno.test("a lag is as old as the latest moment of which the target has all", () => {
  const progress = new ClusterProgress();
  const at = (ms: number, streamOffset: number, confirmedOffset: number) =>
    progress.add(ms, [shard("a", { streamOffset, confirmedOffset })], true);
  at(0, 500, 500);
  at(1000, 800, 500);
  const { lines } = at(3000, 2000, 900);
  assert.deepEqual(lines, [
    "Replicating: 1,000 keys, 1,100 bytes (2.0 s) behind, 0.0 MB/s",
    "  a: 1,100 bytes (2.0 s) behind",
  ]);
});

Deno.test("it is safe to switch when all shards have been close for a while", () => {
  const progress = new ClusterProgress();
  let nowMs = 0;
  const isInSync = (more: Partial<ShardMetrics>, isSettled = true) => {
    const shards = [shard("a"), shard("b", more)];
    return progress.add(nowMs += 500, shards, isSettled).isInSync;
  };
  assert.deepEqual([1, 2, 3].map(() => isInSync({})), [false, false, true]);
  assert.equal(isInSync({ problem: "connection lost" }), false);
  assert.deepEqual([1, 2, 3].map(() => isInSync({})), [false, false, true]);
  assert.equal(isInSync({}, false), false, "slots are on the move");
  assert.equal(isInSync({ isCopied: false }), false);
});

Deno.test("of many shards only those are shown that are behind", () => {
  const names = Array.from({ length: 20 }, (_, i) => `n${i}`);
  const { lines } = new ClusterProgress().add(
    0,
    names.map((name) => shard(name, { isCopied: name !== "n7" })),
    true,
  );
  assert.equal(lines.length, 2);
  assert.match(lines[1], /n7: 100%/);
});
