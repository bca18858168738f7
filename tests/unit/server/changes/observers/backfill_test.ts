/** Backfills, and what happens when a key cannot be logged, read or taken. */

import { strict as assert } from "node:assert";
import { FileError } from "../../../../../src/base/file_error.ts";
import { OBSERVER_FAILED_KEYS_MAX } from "../../../../../src/base/limits.ts";
import { OutOfMemory } from "../../../../../src/keyspace/mod.ts";
import {
  assertMirrored,
  Mirror,
} from "../../../../_support/simulation/mirror.ts";
import type { SimulatedServer } from "../../../../_support/simulation/mod.ts";
import { restart } from "../../../../_support/simulation/small_heap.ts";
import { damageValue, filler } from "../../../../property/_damaged_store.ts";
import {
  fillHashes,
  HASHES,
  heldBy,
  LSM,
  MEMORY,
  mirrorOf,
  mirrorTest,
  moveToDisk,
  onBothEngines,
  send,
} from "./_setup.ts";
import { Storage } from "../../../../../src/persistence/node/storage.ts";

const KEYS = 1000;

/** A new mirror for which each key takes simulated time. */
function slowMirror(node: SimulatedServer): Mirror {
  const mirror = new Mirror(node.server!, "late", HASHES);
  const { describe } = mirror;
  mirror.describe = (...args) => (node.monotonicMs(), describe(...args));
  return mirror;
}

onBothEngines(
  "a backfill runs in slices, and ends under continuous writes",
  async (world, node) => {
    await fillHashes(node, KEYS);
    await moveToDisk(world, node);
    const { subscription } = slowMirror(node);
    const fractions = [subscription.progress.fraction];
    for (let i = 0; !subscription.progress.isComplete; i++) {
      assert(i < KEYS, "the backfill does not end");
      await send(
        node,
        `HSET h:new${i} f 1`,
        `DEL h:${i}`,
        `HSET h:${KEYS - i} g 1`,
      );
      fractions.push(subscription.progress.fraction);
    }
    assert.deepEqual([fractions[0], fractions.at(-1)], [0, 1]);
    assert(fractions.some((fraction) => fraction > 0.1 && fraction < 0.9));
    await assertMirrored(world, node);
  },
);

onBothEngines("FLUSHALL ends a backfill", async (world, node) => {
  await fillHashes(node, KEYS);
  await moveToDisk(world, node);
  const mirror = slowMirror(node);
  while (mirror.values.size === 0) await world.run(0.5);
  assert(!mirror.subscription.progress.isComplete);
  await send(node, "FLUSHALL ASYNC", "HSET h:1 f 1");
  assert(mirror.subscription.progress.isComplete);
  await world.run(200);
  assert.deepEqual([...mirror.values], [["h:1", "f=1"]]);
});

onBothEngines(
  "reading for an observer is no access, and is not counted",
  async (world, node) => {
    await send(node, "HSET h:1 f 1", "HSET h:2 f 1", "PEXPIRE h:2 5000");
    await send(node, "DEBUG SET-ACTIVE-EXPIRE 0");
    await moveToDisk(world, node);
    await world.run(10_000);
    const { x } = node.server!.core;
    const { engine } = node.server!.get(Storage);
    const counts = () => [
      ...[x.hitsCount(), x.missesCount(), x.dirtyCount(), x.databaseKeys(0)],
      ...[engine?.keys.fetches, node.server!.effects.offset],
    ];
    const before = counts();
    const mirror = new Mirror(node.server!, "late", HASHES);
    assert(mirror.subscription.finishBackfill());
    assert.deepEqual([...mirror.values.keys()].sort(), ["h:1", "h:2"]);
    assert.deepEqual(counts(), before);
    assert(Number(await node.call("OBJECT", "IDLETIME", "h:1")) >= 10);
  },
);

mirrorTest(
  "a change that cannot be logged rebuilds the observer",
  MEMORY,
  async (world, node) => {
    const key = `h:${"x".repeat(1 << 20)}`;
    await node.call("HSET", key, "f", 1);
    await send(node, "HSET h:1 f 1");
    const { core, core: { x }, observers } = node.server!;
    const name = core.putText(key);
    const blocks: number[] = [];
    x.memoryLimitPages(1);
    for (let block; (block = x.alloc(1 << 16)) !== 0;) blocks.push(block);
    x.deleteEntry(0, x.find(0, name, key.length));
    observers.drain();
    assert(!mirrorOf(node).subscription.progress.isComplete);
    for (const block of blocks) x.free(block);
    x.memoryLimitPages(65535);
    await assertMirrored(world, node);
    assert.deepEqual(heldBy(node), { "h:1": "f=1" });
  },
);

mirrorTest(
  "a script that overflows the log rebuilds the observer",
  MEMORY,
  async (world, node) => {
    const { resets } = mirrorOf(node).counts;
    const script = `
    local keys = { 'h:a' .. ARGV[1], 'h:b' .. ARGV[1] }
    for i = 1, 70 do redis.call('HSET', keys[i % 2 + 1], 'f', i) end`;
    await node.call("EVAL", script, 0, "x".repeat(1 << 20));
    assert.equal(mirrorOf(node).counts.resets, resets + 1);
    await assertMirrored(world, node);
  },
);

/** Makes a mirror fail for lack of memory until the result is called. */
function refuseKeys(mirror: Mirror): () => void {
  const { describe } = mirror;
  mirror.describe = () => {
    throw new OutOfMemory();
  };
  return () => mirror.describe = describe;
}

mirrorTest(
  "a key for which the observer has no memory is reported again",
  MEMORY,
  async (world, node) => {
    const accept = refuseKeys(mirrorOf(node));
    await send(node, "HSET h:1 f 1", "HSET h:2 f 2", "DEL h:2");
    await world.run(3000);
    const { isComplete, failedKeys } = mirrorOf(node).subscription.progress;
    assert.deepEqual([isComplete, failedKeys], [false, 1]);
    accept();
    await assertMirrored(world, node);
  },
);

mirrorTest("the failed keys are bounded", MEMORY, async (world, node) => {
  const accept = refuseKeys(mirrorOf(node));
  await fillHashes(node, OBSERVER_FAILED_KEYS_MAX + 10);
  await world.run(1500);
  const { subscription } = mirrorOf(node);
  assert.equal(subscription.finishBackfill(), false);
  assert(subscription.progress.failedKeys < OBSERVER_FAILED_KEYS_MAX / 8);
  accept();
  await assertMirrored(world, node);
});

mirrorTest(
  "a backfill waits for a disk that fails",
  LSM,
  async (world, node) => {
    await fillHashes(node, 500);
    await moveToDisk(world, node);
    node.files.hook = (_, path) => {
      if (path.endsWith(".sst")) throw new FileError("EIO", "I/O error");
    };
    const { subscription } = new Mirror(node.server!, "late", HASHES);
    await world.run(500);
    assert.equal(subscription.finishBackfill(), false);
    node.files.hook = () => {};
    await assertMirrored(world, node);
  },
);

mirrorTest(
  "a backfill skips a corrupt block, and says so",
  LSM,
  async (world, node) => {
    const text = filler(world);
    await fillHashes(node, 500);
    await node.call("HSET", "h:long", "f", text);
    await moveToDisk(world, node);
    damageValue(node, text, "last");
    await restart(node);
    const { subscription, values } = new Mirror(node.server!, "late", HASHES);
    assert.equal(subscription.finishBackfill(), false);
    const { fraction, hasSkippedBlocks } = subscription.progress;
    assert.deepEqual([fraction, hasSkippedBlocks], [1, true]);
    assert(values.size > 300 && !values.has("h:long"));
  },
);
