/** The secondary cache alone, and below a store. */

import { strict as assert } from "node:assert";
import type { ReleasePages } from "../../../../src/base/interfaces.ts";
import {
  BlockPositions,
  NOWHERE,
} from "../../../../src/persistence/lsm/block_positions.ts";
import type { LsmStore } from "../../../../src/persistence/lsm/mod.ts";
import { SecondaryCache } from "../../../../src/persistence/lsm/secondary_cache.ts";
import { SegmentAllocator } from "../../../../src/persistence/lsm/segments.ts";
import { Latch } from "../../../../src/persistence/lsm/latch.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { random } from "../../asm/_kernels.ts";
import {
  bytes,
  DIRECTORY,
  openStore,
  read,
  readAll,
  text,
  write,
} from "./_store.ts";

const KIB = 1024;
const SEGMENT_BYTES = 16 * KIB;
const never = (): boolean => false;

function cacheOf(limitBytes: number, release?: ReleasePages): SecondaryCache {
  const cache = new SecondaryCache(
    new SegmentAllocator(SEGMENT_BYTES, release),
  );
  cache.limitBytes = limitBytes;
  return cache;
}

function blockOf(table: number, offset: number, length = 1000): Uint8Array {
  return new Uint8Array(length).map((_, i) => table * 31 + offset * 7 + i);
}

function offerAll(cache: SecondaryCache, table: number, count: number): void {
  for (let i = 0; i < count; i++) cache.offer(table, i, blockOf(table, i));
}

/** Reads the first blocks of a table, and returns how many are present. */
function countHits(
  cache: SecondaryCache,
  table: number,
  count: number,
): number {
  let hits = 0;
  for (let i = 0; i < count; i++) {
    const block = cache.get(table, i);
    if (block === undefined) continue;
    assert.deepEqual(block.slice(), blockOf(table, i));
    hits++;
  }
  return hits;
}

Deno.test("an index agrees with a Map while it grows and shrinks", () => {
  const next = random(1);
  const positions = new BlockPositions();
  const emptyBytes = positions.memoryBytes;
  const model = new Map<number, number>();
  const offsets = Array.from({ length: 700 }, (_, i) => i * 6_135_667);
  for (let step = 1; step <= 30_000; step++) {
    const offset = offsets[next(offsets.length)];
    assert.equal(positions.get(offset), model.get(offset) ?? NOWHERE);
    if (next(10) < (step % 6000 < 3000 ? 9 : 1)) {
      positions.set(offset, step * 2 ** 30);
      model.set(offset, step * 2 ** 30);
    } else if (model.delete(offset)) positions.delete(offset);
    assert.equal(positions.count, model.size);
  }
  for (const offset of model.keys()) positions.delete(offset);
  assert.equal(positions.memoryBytes, emptyBytes);
});

Deno.test("random operations return only the blocks of live tables, within the limit", () => {
  const next = random(2);
  const cache = cacheOf(256 * KIB, (pages) => pages.fill(0xa5).length > 0);
  const tables = [1, 2, 3, 4];
  let lastTable = 4;
  for (let step = 0; step < 20_000; step++) {
    const which = next(tables.length);
    const table = tables[which];
    const offset = next(100);
    const expected = blockOf(table, offset, 9 + offset ** 3 % 4200);
    const block = cache.get(table, offset);
    if (block === undefined) cache.offer(table, offset, expected);
    else assert.deepEqual(block.slice(), expected);
    if (block !== undefined && next(50) === 0) cache.delete(table, offset);
    if (next(400) === 0) {
      cache.deleteTable(table);
      assert.equal(countHits(cache, table, 100), 0);
      tables[which] = ++lastTable;
    }
    if (next(500) === 0) cache.limitBytes = next(1024 * KIB);
    if (next(40) === 0 && !cache.trim(() => next(2) === 0)) {
      assert.ok(cache.figures.memoryBytes <= cache.limitBytes, `step ${step}`);
    }
  }
  assert.ok(cache.figures.hits > 2000);
  for (const table of tables) cache.deleteTable(table);
  cache.trim(never);
  assert.equal(cache.figures.blocks, 0);
  assert.equal(cache.figures.memoryBytes, 0);
});

Deno.test("blocks that are read outlast blocks that are not", () => {
  const cache = cacheOf(256 * KIB);
  offerAll(cache, 1, 40);
  offerAll(cache, 2, 40);
  for (let table = 3; table < 20; table++) {
    assert.equal(countHits(cache, 1, 40), 40);
    offerAll(cache, table, 50);
    assert.ok(cache.figures.memoryBytes <= 256 * KIB);
  }
  assert.equal(countHits(cache, 2, 40), 0);
  assert.ok(cache.figures.blocks > 200);
});

Deno.test("the space of a deleted table is reused before older blocks are evicted", () => {
  const cache = cacheOf(256 * KIB);
  offerAll(cache, 1, 40);
  offerAll(cache, 2, 170);
  cache.deleteTable(2);
  offerAll(cache, 3, 100);
  assert.equal(countHits(cache, 1, 40), 40);
  assert.equal(countHits(cache, 3, 100), 100);
});

Deno.test("trimming releases the memory of deleted tables and keeps the other blocks", () => {
  const cache = cacheOf(4096 * KIB);
  offerAll(cache, 1, 20);
  offerAll(cache, 2, 2000);
  cache.deleteTable(2);
  cache.trim(never);
  assert.ok(cache.figures.memoryBytes < 6 * SEGMENT_BYTES);
  assert.equal(countHits(cache, 1, 20), 20);
});

Deno.test("a lower limit is reached in steps, and empties the segments' buffers", () => {
  const cache = cacheOf(4096 * KIB);
  offerAll(cache, 1, 3000);
  const { buffer } = cache.get(1, 0)!;
  cache.limitBytes = 256 * KIB;
  offerAll(cache, 2, 1);
  assert.ok(cache.figures.blocks > 2900, "an insertion does bounded work");
  let steps = 0;
  while (cache.trim(() => true)) steps++;
  assert.ok(steps > 30);
  assert.ok(cache.figures.memoryBytes <= 256 * KIB);
  assert.ok(countHits(cache, 1, 3000) > 150);
  assert.equal(buffer.byteLength, 0);
});

Deno.test("with madvise, each segment is released once and then reused", () => {
  const released: Uint8Array[] = [];
  const cache = cacheOf(4096 * KIB, (pages) => released.push(pages) > 0);
  for (const table of [1, 2]) {
    offerAll(cache, table, 160);
    cache.deleteTable(table);
    cache.trim(never);
    assert.equal(released.length, 10 * table);
    assert.equal(new Set(released).size, 10);
  }
});

Deno.test("a block above a quarter of a segment is not cached", () => {
  const cache = cacheOf(256 * KIB);
  cache.offer(1, 0, blockOf(1, 0, SEGMENT_BYTES / 4));
  assert.equal(cache.get(1, 0), undefined);
});

const ENTRIES = Array.from(
  { length: 300 },
  (_, i): [string, string] => [`key:${1000 + i}`, `${i}`.padEnd(40, ".")],
);

/** A store of one table and no block cache. */
async function makeStore(files: MemoryFiles): Promise<LsmStore> {
  const store = await openStore(files, {
    blockBytes: 256,
    cacheBytes: 0,
    secondaryCacheBytes: 256 * KIB,
    secondarySegmentBytes: SEGMENT_BYTES,
  });
  await write(store, ENTRIES);
  return store;
}

async function lookUpAll(store: LsmStore): Promise<void> {
  for (const [key, value] of ENTRIES) {
    assert.equal(await read(store, key), value);
  }
}

for (const detectsMisses of [false, true]) {
  Deno.test(`a second lookup reads no file and does not wait, ${detectsMisses ? "with" : "without"} RWF_NOWAIT`, async () => {
    const files = new MemoryFiles();
    if (detectsMisses) files.isCached = () => true;
    const store = await makeStore(files);
    for (const [key] of ENTRIES) store.getNow(bytes(key));
    assert.equal(store.detectsMisses, detectsMisses);
    const { reads, secondaryCache } = store.statistics;
    assert.equal(secondaryCache.misses, reads);
    if (detectsMisses) files.isCached = () => false;
    files.hook = (operation) => assert.notEqual(operation, "read");
    await lookUpAll(store);
    for (const [key, value] of ENTRIES) {
      const latch = new Latch();
      store.warm(bytes(key), latch);
      assert.equal(latch.count, 0);
      assert.ok(store.visitNow(
        bytes(key),
        (found) => assert.equal(text(found), value),
        undefined,
        () => assert.fail("a hit is reported as a miss"),
      ));
    }
    assert.equal(store.fileReads, reads);
    await store.close();
  });
}

Deno.test("a scan adds no data blocks", async () => {
  const store = await makeStore(new MemoryFiles());
  assert.deepEqual(await readAll(store), ENTRIES);
  assert.equal(store.secondaryCache.get(2, 0), undefined);
  await lookUpAll(store);
  assert.notEqual(store.secondaryCache.get(2, 0), undefined);
  await store.close();
});

Deno.test("a copy that fails its checksum is replaced from the file", async () => {
  const store = await makeStore(new MemoryFiles());
  await lookUpAll(store);
  const reads = store.fileReads;
  store.secondaryCache.get(2, 0)![20] ^= 1;
  await lookUpAll(store);
  assert.equal(store.fileReads, reads + 1);
  assert.deepEqual(store.corruptions, []);
  await store.close();
});

Deno.test("a scrub finds a corrupt file whose blocks are cached", async () => {
  const files = new MemoryFiles();
  const store = await makeStore(files);
  await lookUpAll(store);
  files.damage(`${DIRECTORY}/000002.sst`, (data) => void (data[20] ^= 1));
  await store.scrubNext();
  assert.deepEqual(store.statistics.corruptTables, ["000002.sst"]);
  await store.close();
});

Deno.test("a compaction removes the blocks of its input", async () => {
  const store = await makeStore(new MemoryFiles());
  await lookUpAll(store);
  await write(store, ENTRIES.map(([key]) => [key, "new"]));
  await store.compactAll();
  assert.equal(store.statistics.secondaryCache.blocks, 0);
  assert.equal(await read(store, ENTRIES[0][0]), "new");
  await store.close();
});
