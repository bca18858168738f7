/** Partitioned filters and indexes: what a lookup reads, what the cache keeps, and corrupt partitions. */

import { strict as assert } from "node:assert";
import { LsmCore } from "../../../../src/core/mod.ts";
import {
  checkStore,
  LsmCorruption,
  type LsmOptions,
} from "../../../../src/persistence/lsm/mod.ts";
import { readState } from "../../../../src/persistence/lsm/recovery.ts";
import { Salvage } from "../../../../src/persistence/lsm/salvage.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { random } from "../../asm/_kernels.ts";
import {
  bytes,
  DIRECTORY,
  lsmModule,
  openStore,
  readAll,
  text,
  write,
} from "./_store.ts";

const keyOf = (i: number) => `key:${100_000 + i}`;
const valueOf = (i: number) => `${i}`.padEnd(40, ".");

/** A store of one table. */
async function makeStore(count: number, options: Partial<LsmOptions> = {}) {
  const files = new MemoryFiles();
  const store = await openStore(files, {
    blockBytes: 4064,
    compress: false,
    ...options,
  });
  const entries = Array.from(
    { length: count },
    (_, i) => [keyOf(i), valueOf(i)] as const,
  );
  await write(store, entries);
  await store.close();
  files.syncDirectory(DIRECTORY);
  const core = await LsmCore.start(lsmModule(), 0);
  const [table] =
    readState(files, DIRECTORY, (b) => core.crc32c(b))!.state.levels[0];
  return { files, entries, table, path: `${DIRECTORY}/000002.sst` };
}

const COUNT = 50_000;
const large = await makeStore(COUNT);

Deno.test("a lookup with nothing cached reads a few KB, however large the filter and the index", async () => {
  const store = await openStore(large.files, { cacheBytes: 0 });
  assert.ok(large.table.filterStored > 60_000);
  const below = random(1);
  for (let round = 0; round < 300; round++) {
    const i = below(COUNT - 1);
    const before = store.statistics;
    assert.equal(text(store.getNow(bytes(keyOf(i)))!), valueOf(i));
    const between = store.statistics;
    assert.equal(between.reads - before.reads, 4);
    assert.ok(between.readBytes - before.readBytes < 6500);
    assert.equal(store.getNow(bytes(`${keyOf(i)}?`)), null);
    const after = store.statistics;
    if (after.filterWrong > between.filterWrong) continue;
    assert.ok(after.readBytes - between.readBytes < 1000);
  }
  assert.ok(store.statistics.filterWrong < 15);
  assert.equal(store.statistics.cacheBytes, 0);
  await store.close();
});

Deno.test("filters and indexes stay in the cache while data blocks pass through it", async () => {
  const cacheBytes = 128 * 1024;
  const store = await openStore(large.files, { cacheBytes });
  const lookUpAll = () => {
    for (let i = 0; i < COUNT; i += 17) {
      const { reads } = store.statistics;
      store.getNow(bytes(keyOf(i)));
      mostReads = Math.max(mostReads, store.statistics.reads - reads);
    }
  };
  let mostReads = 0;
  lookUpAll();
  assert.equal((await readAll(store)).length, COUNT);
  mostReads = 0;
  lookUpAll();
  assert.equal(mostReads, 1);
  assert.ok(store.statistics.cacheBytes <= cacheBytes);
  await store.close();
});

Deno.test("filters that exceed the cache leave room for a hot data block", async () => {
  const store = await openStore(large.files, { cacheBytes: 48 * 1024 });
  for (let i = 0; i < 2000; i++) {
    store.getNow(bytes(keyOf(7)));
    store.getNow(bytes(`${keyOf(i * 13)}?`));
    if (store.statistics.filterWrong === 0) {
      const { fileReads } = store;
      assert.ok(store.getNow(bytes(keyOf(7))));
      assert.equal(store.fileReads, fileReads);
    }
    assert.ok(store.statistics.cacheBytes <= 48 * 1024);
  }
  assert.ok(store.statistics.cacheEvicted > 100);
  await store.close();
});

Deno.test("the filter and index of a removed table leave the cache", async () => {
  const store = await openStore(large.files.afterCrash(() => 0), {});
  for (let i = 0; i < COUNT; i += 17) store.getNow(bytes(keyOf(i)));
  const { cacheBlocks } = store.statistics;
  await store.dropRange(bytes("a"), bytes("z"));
  const file = large.files.readFile(large.path);
  const footer = new DataView(file.slice(-48).buffer);
  const dataBlocks = new DataView(file.slice(footer.getUint32(16, true)).buffer)
    .getUint32(56, true);
  assert.ok(cacheBlocks > dataBlocks + 70);
  assert.equal(store.statistics.cacheBlocks, dataBlocks);
  await store.close();
});

Deno.test("a scan reads each byte about once", async () => {
  const store = await openStore(large.files, { cacheBytes: 0 });
  assert.deepEqual(await readAll(store), large.entries);
  const { readBytes, reads } = store.statistics;
  assert.ok(readBytes < 1.1 * large.table.fileBytes, `${readBytes} bytes`);
  assert.ok(reads < 40, `${reads} reads`);
  await store.close();
});

Deno.test("keys longer than a partition are found, with or without a filter", async () => {
  for (const bitsPerKey of [0, 10]) {
    const store = await openStore(new MemoryFiles(), {
      blockBytes: 4064,
      bitsPerKey,
      cacheBytes: 0,
    });
    const entries = Array.from(
      { length: 50 },
      (_, i) => ["k".repeat(5000) + keyOf(i), valueOf(i)] as const,
    );
    await write(store, entries);
    for (const [i, [key, value]] of entries.entries()) {
      assert.equal(text(store.getNow(bytes(key))!), value);
      assert.deepEqual(await readAll(store, key), entries.slice(i));
    }
    await store.scrubNext();
    assert.deepEqual(store.corruptions, []);
    await store.close();
  }
});

for (const bitsPerKey of [0, 10]) {
  Deno.test(`a flipped bit in any partition is found and loses no key, with ${bitsPerKey} filter bits per key`, async () => {
    const { files, entries, table, path } = await makeStore(1600, {
      blockBytes: 640,
      bitsPerKey,
    });
    const indexFrom = table.filterOffset + table.filterStored;
    const end = table.indexOffset + table.indexStored;
    for (
      let at = table.filterOffset;
      at < end;
      at += at < indexFrom ? 241 : 37
    ) {
      const copy = files.afterCrash(() => 0);
      copy.damage(path, (data) => void (data[at] ^= 1 << at % 8));
      const core = await LsmCore.start(lsmModule(), 0);
      const found = await checkStore(
        copy,
        DIRECTORY,
        core,
        () => Promise.resolve(),
      );
      assert.equal(found!.problems.length, 1, `byte ${at}`);

      const salvage = new Salvage(core, table, copy.readFile(path));
      const salvaged: string[][] = [];
      const lost = salvage.run(([key, value]) =>
        salvaged.push([text(key), text(value!)])
      );
      assert.deepEqual({ lost, salvaged }, { lost: [], salvaged: entries });
      if (bitsPerKey > 0) {
        assertFilters(core, salvage.filter!, entries.length);
      }

      const store = await openStore(copy, {});
      const unreadable = entries.filter(([key, value]) => {
        try {
          assert.equal(text(store.getNow(bytes(key))!), value);
          return false;
        } catch (error) {
          if (error instanceof LsmCorruption) return true;
          throw error;
        }
      }).length;
      if (at < indexFrom) assert.equal(unreadable, 0);
      else if (at >= table.indexOffset) {
        assert.equal(unreadable, entries.length);
      } else assert.ok(unreadable > 0 && unreadable < entries.length / 3);
      await store.close();
    }
  });
}

/** Checks that a filter has all keys, and excludes a good part of others. */
function assertFilters(core: LsmCore, filter: Uint8Array, count: number): void {
  const ptr = core.alloc(filter.length);
  core.u8.set(filter, ptr);
  assert.ok(core.x.filterIsSound(ptr, filter.length));
  const mayHold = (key: string) =>
    core.x.filterMayHold(ptr, core.put(bytes(key)), key.length);
  let excluded = 0;
  for (let i = 0; i < count; i++) {
    assert.ok(mayHold(keyOf(i)));
    if (!mayHold(`${keyOf(i)}?`)) excluded++;
  }
  assert.ok(excluded > count / 3);
}

Deno.test("a corrupt data block behind a corrupt index partition loses only keys of that partition", async () => {
  const { files, entries, table, path } = await makeStore(1600, {
    blockBytes: 1024,
  });
  const file = files.readFile(path).slice();
  file[table.filterOffset + table.filterStored] ^= 1;
  file[3000] ^= 1;
  const salvaged = new Set<string>();
  const [lost, ...others] = new Salvage(
    await LsmCore.start(lsmModule(), 0),
    table,
    file,
  )
    .run(([key]) => salvaged.add(text(key)));
  assert.deepEqual(others, []);
  for (const [key] of entries) {
    assert.equal(
      salvaged.has(key),
      key <= text(lost.after!) || key > text(lost.last),
      key,
    );
  }
  assert.ok(salvaged.size > entries.length * 2 / 3);
});
