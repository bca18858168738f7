/** A lookup that waits for a partition has its table's filter and index read at once. */

import { strict as assert } from "node:assert";
import { sleep } from "../../../../src/base/sleep.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { bytes, DIRECTORY, openStore, text, write } from "./_store.ts";

const COUNT = 20_000;
const keyOf = (i) => bytes(`key:${100_000 + i}`);
const valueOf = (i) => `${i}`.padEnd(100, ".");

/** A store of one table, whose first lookup has missed the page cache. */
async function afterMiss(options, damage) {
  const files = new MemoryFiles();
  const first = await openStore(files, { blockBytes: 1024, compress: false });
  await write(
    first,
    Array.from({ length: COUNT }, (_, i) => [text(keyOf(i)), valueOf(i)]),
  );
  const [table] = first.tables;
  await first.close();
  if (damage) {
    files.damage(`${DIRECTORY}/000002.sst`, (data) => damage(data, table));
  }
  const store = await openStore(files, options);
  files.isCached = () => true;
  store.getNow(keyOf(0));
  files.isCached = () => false;
  const { promise, resolve } = Promise.withResolvers();
  store.warm(keyOf(COUNT / 2), { count: 0, countDown: resolve });
  await promise;
  await sleep(0);
  return store;
}

/** The reads of one lookup in each of 200 blocks. */
function readsOf(store) {
  const before = store.statistics.reads;
  for (let i = 50; i < COUNT; i += 100) {
    assert.equal(text(store.getNow(keyOf(i))), valueOf(i));
  }
  return store.statistics.reads - before;
}

Deno.test("after one miss, each lookup in the table takes one read", async () => {
  const store = await afterMiss({});
  assert.equal(readsOf(store), 200);
  await store.close();
});

Deno.test("a filter and an index that do not fit are not preloaded", async () => {
  const store = await afterMiss({ cacheBytes: 32 * 1024 });
  assert.ok(store.statistics.readBytes < 16 * 1024);
  assert.ok(readsOf(store) > 200);
  await store.close();
});

Deno.test("a corrupt partition is left to the lookup that needs it", async () => {
  const store = await afterMiss({}, (data, table) => {
    data[table.indexOffset - 20] ^= 1;
  });
  const before = store.statistics.reads;
  assert.equal(text(store.getNow(keyOf(5000))), valueOf(5000));
  assert.equal(store.statistics.reads, before + 1);
  assert.throws(() => store.getNow(keyOf(COUNT - 1)), /checksum mismatch/);
  await store.close();
});
