import { strict as assert } from "node:assert";
import { FileError } from "../../../../src/base/file_error.ts";
import {
  LsmCorruption,
  type LsmStore,
} from "../../../../src/persistence/lsm/mod.ts";
import { type Hook, MemoryFiles } from "../../../_support/memory_files.ts";
import { random } from "../../asm/_kernels.ts";
import {
  DIRECTORY,
  openStore,
  read,
  readAll,
  SMALL,
  sorted,
  write,
} from "./_store.ts";

const NO_COMPACTION = { ...SMALL, level0Compact: 100 };

async function filled(files: MemoryFiles): Promise<Map<string, string>> {
  const store = await openStore(files);
  const model = new Map<string, string>();
  const below = random(2);
  for (let round = 0; round < 8; round++) {
    const changes = [...Array(60).keys()].map(() =>
      [`key:${below(500)}`, `${below(2 ** 30)}`] as const
    );
    for (const [key, value] of changes) model.set(key, value);
    await write(store, changes);
  }
  await store.idle();
  await store.close();
  // So that a copy has the same files.
  files.syncDirectory(DIRECTORY);
  return model;
}

function tableNames(files: MemoryFiles): string[] {
  return files.readDirectory(DIRECTORY).filter((name) => name.endsWith(".sst"));
}

/** Each way in which the system may fail a batch. */
const FAILURES: readonly [name: string, hook: (path: string) => Hook][] = [
  [
    "a table is written in part and the disk is full",
    (suffix) => (op, path) =>
      op === "write" && path.endsWith(suffix) ? 10 : undefined,
  ],
  ["syncing fails", (suffix) => (op, path) => {
    if (op === "sync" && path.endsWith(suffix)) {
      throw new FileError("EIO", path);
    }
  }],
  ["a file cannot be made", (suffix) => (op, path) => {
    if (op === "open" && path.endsWith(suffix)) {
      throw new FileError("EMFILE", path);
    }
  }],
];

for (const [name, hookFor] of FAILURES) {
  Deno.test(`a batch fails whole when ${name}, and works again after`, async () => {
    const files = new MemoryFiles();
    const store = await openStore(files, NO_COMPACTION);
    await write(store, [["a", "1"]]);
    const before = tableNames(files);
    files.hook = hookFor(".sst");
    await assert.rejects(write(store, [["a", "2"], ["b", "2"]]), FileError);
    files.hook = () => {};
    assert.deepEqual(await readAll(store), [["a", "1"]]);
    assert.equal(store.epoch, 1);
    assert.deepEqual(tableNames(files), before, "a table was left behind");
    await write(store, [["a", "3"]]);
    await store.close();
    const again = await openStore(files);
    assert.deepEqual(await readAll(again), [["a", "3"]]);
    assert.deepEqual(again.report.removed, []);
    await again.close();
  });
}

Deno.test("a change whose manifest record fails is not made; the next one has a manifest of its own", async () => {
  for (const failing of ["write", "sync"] as const) {
    const files = new MemoryFiles();
    const store = await openStore(files, NO_COMPACTION);
    await write(store, [["a", "1"]]);
    files.hook = (operation, path) => {
      if (operation !== failing || !path.includes("MANIFEST")) return;
      if (failing === "write") return 5;
      throw new FileError("EIO", path);
    };
    await assert.rejects(write(store, [["a", "2"]]), FileError);
    await assert.rejects(write(store, [["a", "3"]]), FileError);
    files.hook = () => {};
    assert.deepEqual(await readAll(store), [["a", "1"]]);
    // Both outcomes of the failed write are sound; the tables must be there.
    const crashed = await openStore(files.afterCrash(random(1)), NO_COMPACTION);
    assert.ok(["1", "2"].includes((await read(crashed, "a"))!));
    await crashed.close();

    await write(store, [["b", "4"]]);
    assert.deepEqual(await readAll(store), [["a", "1"], ["b", "4"]]);
    assert.equal(tableNames(files).length, 2, "tables that failed are left");
    await store.close();
    const again = await openStore(files, NO_COMPACTION);
    assert.equal(again.report.torn, null);
    assert.deepEqual(await readAll(again), [["a", "1"], ["b", "4"]]);
    await again.close();
  }
});

Deno.test("a compaction that fails changes nothing, says so, and is made up for", async () => {
  const files = new MemoryFiles();
  const store = await openStore(files);
  let failing = true;
  const tables = new Set<string>();
  files.hook = (operation, path) => {
    if (operation === "open" && path.endsWith(".sst")) tables.add(path);
    // The batches' own tables are smaller than this.
    if (
      failing && operation === "sync" && path.endsWith(".sst") &&
      tables.size > 4
    ) {
      throw new FileError("EIO", path);
    }
  };
  const model = new Map<string, string>();
  for (let round = 0; round < 4; round++) {
    const changes = [...Array(30).keys()].map((i) =>
      [`key:${i * 3 + round}`, `${round}`] as const
    );
    for (const [key, value] of changes) model.set(key, value);
    await write(store, changes);
  }
  await store.idle();
  assert.ok(store.statistics.backgroundErrors > 0);
  assert.equal(store.statistics.lastBackgroundError, "Input/output error");
  assert.deepEqual(await readAll(store), sorted(model));
  assert.equal(store.statistics.levels[0].tables, 4);
  failing = false;
  store.compact();
  await store.idle();
  assert.equal(store.statistics.levels[0].tables, 0);
  assert.deepEqual(await readAll(store), sorted(model));
  await store.close();
});

Deno.test("writers do not wait for a compaction that cannot be done", async () => {
  const files = new MemoryFiles();
  const options = { ...SMALL, level0Compact: 2, level0Slow: 3, level0Stop: 4 };
  const store = await openStore(files, options, DIRECTORY, (tables) => ({
    build: (job) => tables.build(job),
    compact: () => Promise.reject(new FileError("ENOSPC", DIRECTORY)),
    verify: (job) => tables.verify(job),
    measure: (job) => tables.measure(job),
    close: () => tables.close(),
  }));
  for (let i = 0; i < 8; i++) await write(store, [["a", `${i}`]]);
  assert.equal(store.statistics.levels[0].tables, 8);
  assert.equal(store.pressure.state, "stop");
  assert.equal(store.pressure.fraction, 1);
  assert.equal(await read(store, "a"), "7");
  await store.close();
});

Deno.test("a bit that flipped in a table is reported by name, never passed over", async () => {
  const files = new MemoryFiles();
  const model = await filled(files);
  const below = random(9);
  let found = 0;
  for (let round = 0; round < 60; round++) {
    const copy = files.afterCrash(() => 0);
    const names = tableNames(copy);
    const name = names[below(names.length)];
    let at = 0;
    copy.damage(`${DIRECTORY}/${name}`, (data) => {
      at = below(data.length);
      data[at] ^= 1 << below(8);
    });
    const store = await openStore(copy, { ...SMALL, level0Compact: 1000 });
    const problems = new Set<string>();
    for (const [key, value] of model) {
      try {
        assert.equal(await read(store, key), value, `${name} byte ${at}`);
      } catch (error) {
        if (!(error instanceof LsmCorruption)) throw error;
        problems.add(error.file);
      }
    }
    assert.ok(
      [...problems].every((file) => file === name),
      [...problems].join(),
    );
    if (problems.size > 0) found++;
    await scrubAll(store);
    assert.deepEqual(
      store.corruptions.map(({ file }) => file),
      [name],
      `byte ${at} of ${name}`,
    );
    assert.deepEqual(store.statistics.corruptTables, [name]);
    await store.close();
  }
  assert.ok(found > 20, `only ${found} found by reading`);
});

async function scrubAll(store: LsmStore): Promise<void> {
  const first = await store.scrubNext();
  while (await store.scrubNext() !== first);
}

Deno.test("a table that is missing or cut short keeps the store from opening, and nothing is removed", async () => {
  const files = new MemoryFiles();
  await filled(files);
  const [name] = tableNames(files);
  const cut = files.afterCrash(() => 0);
  cut.damage(`${DIRECTORY}/${name}`, (data) => data.subarray(0, -1));
  const missing = files.afterCrash(() => 0);
  missing.remove(`${DIRECTORY}/${name}`);
  missing.open(`${DIRECTORY}/999999.sst`, { mode: "append" });
  for (const broken of [cut, missing]) {
    const before = broken.readDirectory(DIRECTORY).sort();
    await assert.rejects(openStore(broken), {
      name: "LsmCorruption",
      file: name,
    });
    assert.deepEqual(broken.readDirectory(DIRECTORY).sort(), before);
  }
});

Deno.test("a store whose CURRENT is gone is not taken for a new one", async () => {
  const files = new MemoryFiles();
  await filled(files);
  files.remove(`${DIRECTORY}/CURRENT`);
  await assert.rejects(openStore(files), /CURRENT is missing, but there are/);
  assert.ok(tableNames(files).length > 0);
});

Deno.test("a torn end of the manifest is reported, and the tables it may have named are kept aside", async () => {
  const files = new MemoryFiles();
  let store = await openStore(files, NO_COMPACTION);
  await write(store, [["a", "1"]]);
  await write(store, [["a", "2"]]);
  await store.close();
  const manifest = files.readDirectory(DIRECTORY).find((name) =>
    name.startsWith("MANIFEST")
  )!;
  files.damage(`${DIRECTORY}/${manifest}`, (data) => data.subarray(0, -3));
  store = await openStore(files, NO_COMPACTION);
  assert.equal(store.report.torn?.file, manifest);
  assert.equal(store.report.epoch, 1);
  assert.equal(store.report.aside.length, 1);
  assert.match(store.report.aside[0], /^\d+\.sst\.aside$/);
  assert.deepEqual(await readAll(store), [["a", "1"]]);
  const names = files.readDirectory(DIRECTORY);
  assert.ok(names.includes(store.report.aside[0]));
  assert.ok(names.includes(`${manifest}.aside`));
  await store.close();
  store = await openStore(files, NO_COMPACTION);
  assert.equal(store.report.torn, null);
  await store.close();
});

Deno.test("a compaction leaves a corrupt table where it is and does the rest", async () => {
  const files = new MemoryFiles();
  const model = await filled(files);
  const name = tableNames(files)[2];
  files.damage(`${DIRECTORY}/${name}`, (data) => void (data[20] ^= 1));
  const store = await openStore(files);
  for (let round = 0; round < 12; round++) {
    await write(store, [...model.keys()].map((key) => [key, `${round}`]));
    await store.idle();
  }
  assert.deepEqual(store.corruptions.map(({ file }) => file), [name]);
  assert.ok(tableNames(files).includes(name));
  assert.equal(await read(store, [...model.keys()][0]), "11");
  await store.close();
});

Deno.test("a store opens on a full disk, and goes on when there is room", async () => {
  const files = new MemoryFiles();
  let store = await openStore(files);
  await write(store, [["a", "1"]]);
  await store.close();
  files.roomBytes = 0;
  for (let start = 0; start < 2; start++) {
    store = await openStore(files);
    assert.deepEqual(await readAll(store), [["a", "1"]]);
    await assert.rejects(write(store, [["b", "2"]]), { code: "ENOSPC" });
    await store.close();
  }
  store = await openStore(files);
  files.roomBytes = Infinity;
  await write(store, [["b", "2"]]);
  await store.close();
  store = await openStore(files);
  assert.deepEqual(await readAll(store), [["a", "1"], ["b", "2"]]);
  const names = files.readDirectory(DIRECTORY);
  assert.equal(names.filter((name) => name.startsWith("MANIFEST")).length, 1);
  await store.close();
});
