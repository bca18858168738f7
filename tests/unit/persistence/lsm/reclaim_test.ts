import { strict as assert } from "node:assert";
import type {
  LsmStore,
  TableWorker,
} from "../../../../src/persistence/lsm/mod.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { DIRECTORY, openStore, read, SMALL, write } from "./_store.ts";

const OPTIONS = { ...SMALL, compress: false };
const KEYS = 1000;
const VALUE = "v".repeat(50);

function keyOf(index: number): string {
  return `key:${String(index * 7 % KEYS).padStart(3, "0")}`;
}

function changes(
  count: number,
  value: string | null,
): [string, string | null][] {
  return Array.from({ length: count }, (_, i) => [keyOf(i), value]);
}

/** A store with all keys in its last level, and some methods of its worker replaced. */
async function filled(
  files: MemoryFiles,
  replace: (tables: TableWorker) => Partial<TableWorker> = () => ({}),
  options: typeof OPTIONS = OPTIONS,
): Promise<LsmStore> {
  const store = await openStore(files, options, DIRECTORY, (tables) => ({
    build: (job) => tables.build(job),
    compact: (job) => tables.compact(job),
    verify: (job) => tables.verify(job),
    measure: (job) => tables.measure(job),
    close: () => tables.close(),
    ...replace(tables),
  }));
  await write(store, changes(KEYS, VALUE));
  await store.compactAll();
  return store;
}

Deno.test("a table's garbage is its tombstones and the entries it hides, measured once", async () => {
  const measured: number[] = [];
  const store = await filled(new MemoryFiles(), (tables) => ({
    measure: async (job) => {
      measured.push(await tables.measure(job));
      return measured.at(-1)!;
    },
  }), { ...OPTIONS, baseBytes: 1_000_000 });
  await write(store, [["key:000", null], ["key:999", "x"], ["new", "x"]]);
  await write(store, [["key:000", "x"], ["key:999", "y"]]);
  const { compactions } = store.statistics;
  for (let i = 0; i < 2; i++) {
    assert.equal(await store.reclaim(() => true), "done");
  }
  assert.deepEqual(measured, [7 + 1, 7 + 2 * (7 + VALUE.length)]);
  assert.equal(store.statistics.compactions, compactions);
  await store.close();
});

Deno.test("reclaiming takes a deletion through every level to the large value", async () => {
  const store = await filled(new MemoryFiles());
  const bytes = store.statistics.fileBytes;
  await write(store, [["key:500", "v".repeat(30_000)]]);
  await store.compactAll();
  await write(store, [["key:500", null]]);
  const before = store.statistics.compactedWrittenBytes;
  assert.equal(await store.reclaim(() => false), "interrupted");
  assert.ok(store.statistics.fileBytes > bytes + 29_000);
  assert.equal(await store.reclaim(() => true), "done");
  assert.ok(store.statistics.fileBytes < bytes + 1000);
  assert.ok(store.statistics.compactedWrittenBytes - before < bytes / 10);
  await store.close();
});

Deno.test("a batch that arrives during a merge within level 0 stays the newest", async () => {
  const files = new MemoryFiles();
  const options = { ...OPTIONS, baseBytes: 1_000_000 };
  let gate = Promise.resolve();
  let store = await filled(files, (tables) => ({
    compact: (job) => gate.then(() => tables.compact(job)),
  }), options);
  const last = store.statistics.levels.at(-1);
  const held = Promise.withResolvers<void>();
  gate = held.promise;
  for (let i = 1; i <= 6; i++) {
    await write(store, [
      ["key:000", `${i}`],
      ["key:999", "x"],
      ["key:500", null],
    ]);
  }
  held.resolve();
  await store.idle();
  assert.equal(store.statistics.levels[0].tables, 3);
  assert.deepEqual(store.statistics.levels.at(-1), last);
  for (let opened = 0; opened < 2; opened++) {
    assert.equal(await read(store, "key:000"), "6");
    assert.equal(await read(store, "key:500"), null);
    await store.close();
    if (opened === 0) store = await openStore(files, options);
  }
});

Deno.test("reclaiming ends when the tables it measures against are corrupt", async () => {
  const files = new MemoryFiles();
  const store = await filled(files);
  for (const path of files.contents.keys()) {
    if (path.endsWith(".sst")) {
      files.damage(path, (bytes) => void (bytes[9] ^= 1));
    }
  }
  await write(store, changes(100, null));
  assert.equal(await store.reclaim(() => true), "done");
  assert.equal(await read(store, keyOf(0)), null);
  await store.close();
});
