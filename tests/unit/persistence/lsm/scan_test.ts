/** Scans that want only the start of each value. */

import { strict as assert } from "node:assert";
import type { LsmStore } from "../../../../src/persistence/lsm/mod.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { bytes, openStore, read, readAll, text, write } from "./_store.ts";

const OPTIONS = { compress: false, cacheBytes: 64 * 1024 };
const START_BYTES = 22;
const LARGE_BYTES = 100_000;

function starts(store: LsmStore, from = ""): [string, string, number][] {
  using scan = store.scan(START_BYTES);
  scan.seek(bytes(from));
  const entries: [string, string, number][] = [];
  for (let entry; (entry = scan.nextNow()) !== null;) {
    entries.push([text(entry.key), text(entry.value), entry.valueBytes]);
  }
  return entries;
}

Deno.test("a scan for the starts of values does not read the blocks of large ones", async () => {
  const store = await openStore(new MemoryFiles(), OPTIONS);
  const model = new Map<string, string>();
  const valueOf = (i: number, round: number): string =>
    `${i}:${round}:`.padEnd((i + round) % 4 === 0 ? 30 : LARGE_BYTES + i, "v");
  for (let round = 0; round < 3; round++) {
    const changes: [string, string | null][] = [];
    for (let i = 100; i < 180; i += round + 1) {
      const value = round === 2 && i % 2 === 0 ? null : valueOf(i, round);
      changes.push([`key:${i}`, value]);
      if (value === null) model.delete(`key:${i}`);
      else model.set(`key:${i}`, value);
    }
    await write(store, changes);
  }
  for (const isCompacted of [false, true]) {
    if (isCompacted) await store.compactAll();
    const { readBytes } = store.statistics;
    for (const from of ["", "key:131", "key:1311", "key:179", "key:2"]) {
      assert.deepEqual(
        starts(store, from),
        [...model].filter(([key]) => key >= from).map((
          [key, value],
        ) => [key, value.slice(0, START_BYTES), value.length]),
      );
    }
    assert.ok(store.statistics.readBytes - readBytes < LARGE_BYTES / 4);
    assert.deepEqual(await readAll(store), [...model]);
    for (const [key, value] of model) {
      assert.equal(await read(store, key), value);
    }
    assert.equal(await read(store, "key:1311"), null);
    await store.scrubNext();
    assert.deepEqual(store.corruptions, []);
  }
  await store.close();
});

Deno.test("a key that is longer than a chunk comes with the start of its value only", async () => {
  const store = await openStore(new MemoryFiles(), OPTIONS);
  const key = "k".repeat(5000);
  await write(store, [[key, "v".repeat(LARGE_BYTES)]]);
  assert.deepEqual(starts(store), [[
    key,
    "v".repeat(START_BYTES),
    LARGE_BYTES,
  ]]);
  await store.close();
});
