import { strict as assert } from "node:assert";
import { setImmediate } from "node:timers";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { LsmCore } from "../../../../src/core/mod.ts";
import type { TableWorker } from "../../../../src/persistence/lsm/mod.ts";
import { random } from "../../asm/_kernels.ts";
import {
  bytes,
  DIRECTORY,
  openStore,
  read,
  readAll,
  SMALL,
  sorted,
  write,
} from "./_store.ts";

Deno.test("a new store is empty, and says that it is new", async () => {
  const store = await openStore(new MemoryFiles());
  assert.equal(store.report.created, true);
  assert.equal(store.epoch, 0);
  assert.equal(await read(store, "a"), null);
  assert.deepEqual(await readAll(store), []);
  await store.close();
});

Deno.test("what a batch committed is there, in order, and after opening again", async () => {
  const files = new MemoryFiles();
  let store = await openStore(files);
  await write(store, [["b", "2"], ["a", "1"], ["c", ""], ["", "empty"]], "m1");
  const check = async () => {
    assert.equal(await read(store, "a"), "1");
    assert.equal(await read(store, "c"), "");
    assert.equal(await read(store, ""), "empty");
    assert.equal(await read(store, "d"), null);
    assert.deepEqual(await readAll(store), [
      ["", "empty"],
      ["a", "1"],
      ["b", "2"],
      ["c", ""],
    ]);
    assert.deepEqual(store.mark, bytes("m1"));
    assert.equal(store.epoch, 1);
  };
  await check();
  await store.close();
  store = await openStore(files);
  assert.equal(store.report.created, false);
  assert.equal(store.report.tables, 1);
  assert.equal(store.report.entries, 4);
  assert.equal(store.report.torn, null);
  assert.deepEqual(store.report.removed, []);
  await check();
  await store.close();
});

Deno.test("of several changes of a key in one batch the last counts", async () => {
  const store = await openStore(new MemoryFiles());
  await write(store, [
    ["a", "1"],
    ["b", "1"],
    ["a", "2"],
    ["b", null],
    ["a", "3"],
  ]);
  assert.deepEqual(await readAll(store), [["a", "3"]]);
  assert.equal(await read(store, "b"), null);
  await store.close();
});

Deno.test("a compaction leaves tables alone in whose range nothing has changed", async () => {
  const store = await openStore(new MemoryFiles(), {
    ...SMALL,
    baseBytes: 1 << 20,
    batchBytes: 1 << 20,
  });
  const model = new Map<string, string>();
  const below = random(9);
  const change = async (keys: readonly string[]) => {
    const changes = keys.map((key) => [key, `${below(2 ** 30)}`] as const);
    for (const [key, value] of changes) model.set(key, value);
    await write(store, changes);
    await store.compactAll();
  };
  const page = (number: number) => `page:${10_000 + number}`;
  await change(["", ...Array.from({ length: 5000 }, (_, i) => page(i))]);
  await change(["", page(2), page(4999)]);
  const before = store.statistics;
  await change(["head", page(2500), page(5000)]);
  await write(store, [[page(1000), null], [page(4000), null]]);
  model.delete(page(1000));
  model.delete(page(4000));
  await store.compactAll();
  const { compactedWrittenBytes, fileBytes, levels } = store.statistics;
  const written = compactedWrittenBytes - before.compactedWrittenBytes;
  assert.ok(written < fileBytes / 5, `${written} of ${fileBytes} bytes`);
  assert.equal(levels.at(-1)!.entries, model.size);
  assert.deepEqual(await readAll(store), sorted(model));
  for (const [key, value] of model) assert.equal(await read(store, key), value);
  await store.close();
});

Deno.test("newer batches hide older ones, in every level", async () => {
  const files = new MemoryFiles();
  const store = await openStore(files);
  const model = new Map<string, string>();
  const below = random(4);
  for (let round = 0; round < 60; round++) {
    const changes: [string, string | null][] = [];
    for (let i = 0; i < 40; i++) {
      const key = `key:${below(400)}`;
      const value = below(4) === 0 ? null : `${round}-${below(2 ** 30)}`;
      changes.push([key, value]);
    }
    await write(store, changes);
    for (const [key, value] of changes) {
      if (value === null) model.delete(key);
      else model.set(key, value);
    }
    if (round % 10 === 0) assert.deepEqual(await readAll(store), sorted(model));
  }
  await store.idle();
  assert.deepEqual(await readAll(store), sorted(model));
  for (let i = 0; i < 400; i++) {
    const key = `key:${i}`;
    const expected = model.get(key) ?? null;
    assert.equal(await read(store, key), expected, key);
    const now = store.getNow(bytes(key));
    assert.equal(now === null ? null : new TextDecoder().decode(now), expected);
  }
  const { levels, compactions } = store.statistics;
  assert.ok(compactions > 5, `${compactions} compactions`);
  assert.ok(
    levels.slice(1).filter(({ tables }) => tables > 0).length >= 2,
    JSON.stringify(levels),
  );
  await store.close();
});

Deno.test("deleting everything leaves no entry behind once it is compacted", async () => {
  const files = new MemoryFiles();
  const store = await openStore(files);
  const keys = [...Array(500).keys()].map((i) => `key:${i}`);
  const merging: boolean[] = [];
  store.followMerges(() => merging.push(store.statistics.isMerging));
  await write(store, keys.map((key) => [key, "value"]));
  await write(store, keys.map((key) => [key, null]));
  for (let i = 0; i < 4; i++) await write(store, [[`key:${i}`, null]]);
  await store.idle();
  const { levels, isMerging } = store.statistics;
  assert.equal(merging.length > 0 && merging.every(Boolean), true);
  assert.equal(isMerging, false);
  const entries = levels.reduce((sum, level) => sum + level.entries, 0);
  assert.ok(entries < 10, JSON.stringify(levels));
  assert.deepEqual(await readAll(store), []);
  await store.close();
});

Deno.test("files that no version holds are removed", async () => {
  const files = new MemoryFiles();
  const store = await openStore(files);
  for (let round = 0; round < 20; round++) {
    await write(
      store,
      [...Array(50).keys()].map((i) => [`key:${i}`, `${round}`]),
    );
  }
  await store.idle();
  const tables = store.statistics.levels.reduce((n, l) => n + l.tables, 0);
  const names = files.readDirectory(DIRECTORY);
  assert.equal(names.filter((name) => name.endsWith(".sst")).length, tables);
  assert.equal(names.filter((name) => name.startsWith("MANIFEST")).length, 1);
  assert.equal(store.statistics.versions, 1);
  await store.close();
});

Deno.test("a scan sees the store as it was, whatever is compacted meanwhile", async () => {
  const files = new MemoryFiles();
  const store = await openStore(files);
  const model = new Map<string, string>();
  for (let i = 0; i < 300; i++) {
    model.set(`key:${String(i).padStart(4, "0")}`, `old ${i}`);
  }
  await write(store, model);
  const scan = store.scan();
  const seen: string[] = [];
  for (let round = 0; round < 12; round++) {
    for (let i = 0; i < 25; i++) {
      const entry = round % 2 ? scan.nextNow() : await scan.next();
      seen.push(new TextDecoder().decode(entry!.value));
    }
    await write(store, [...model.keys()].map((key) => [key, `new ${round}`]));
    await store.idle();
  }
  assert.equal(await scan.next(), null);
  assert.deepEqual(seen, [...model.values()]);
  assert.ok(store.statistics.versions >= 2);
  scan.close();
  assert.equal(store.statistics.versions, 1);
  await store.idle();
  const tables = store.statistics.levels.reduce((n, l) => n + l.tables, 0);
  assert.equal(
    files.readDirectory(DIRECTORY).filter((name) => name.endsWith(".sst"))
      .length,
    tables,
  );
  await store.close();
});

Deno.test("a scan goes to any key, and ends before any", async () => {
  const store = await openStore(new MemoryFiles());
  const keys = [...Array(200).keys()].map((i) => `k${100 + i}`);
  for (const part of [0, 1, 2]) {
    await write(
      store,
      keys.filter((_, i) => i % 3 === part).map((key) => [key, key]),
    );
  }
  const range = async (from: string, end: string) =>
    (await readAll(store, from, end)).map(([key]) => key);
  assert.deepEqual(await range("k150", "k155"), keys.slice(50, 55));
  assert.deepEqual(await range("k1505", "k152"), ["k151"]);
  assert.deepEqual(await range("k298", ""), ["k298", "k299"]);
  assert.deepEqual(await range("k3", ""), []);
  assert.deepEqual(await range("", "k100"), []);
  assert.deepEqual(await range("", ""), keys);
  await store.close();
});

Deno.test("dropping a range hides it at once and gives its space back", async () => {
  const files = new MemoryFiles();
  let store = await openStore(files);
  const model = new Map<string, string>();
  for (let i = 0; i < 600; i++) model.set(`k${1000 + i}`, "x".repeat(20));
  await write(store, model);
  await store.idle();
  await write(store, [["k1250", "newer"], ["k1900", "far"]]);
  model.set("k1250", "newer").set("k1900", "far");
  const before = store.statistics.fileBytes;
  await store.dropRange(bytes("k1200"), bytes("k1500"));
  for (const key of [...model.keys()]) {
    if (key >= "k1200" && key < "k1500") model.delete(key);
  }
  assert.deepEqual(await readAll(store), sorted(model));
  assert.equal(await read(store, "k1250"), null);
  // What is written after is not hidden.
  await write(store, [["k1300", "again"]]);
  model.set("k1300", "again");
  assert.deepEqual(await readAll(store), sorted(model));
  await store.close();
  store = await openStore(files);
  assert.deepEqual(await readAll(store), sorted(model));
  await store.idle();
  assert.deepEqual(await readAll(store), sorted(model));
  assert.equal(store.statistics.drops, 0, "the drop is not forgotten");
  assert.ok(store.statistics.fileBytes < before * 0.7);
  await store.close();
});

Deno.test("a batch that was begun before a drop fails, and leaves nothing", async () => {
  const files = new MemoryFiles();
  const store = await openStore(files);
  const batch = store.beginBatch(1);
  batch.put(bytes("a"), bytes("1"));
  await store.dropRange(bytes("a"), bytes("b"));
  await assert.rejects(batch.commit(), /dropped while the batch was open/);
  assert.deepEqual(await readAll(store), []);
  assert.deepEqual(
    files.readDirectory(DIRECTORY).filter((name) => name.endsWith(".sst")),
    [],
  );
  await write(store, [["a", "2"]]);
  assert.equal(await read(store, "a"), "2");
  await store.close();
});

Deno.test("an abandoned batch leaves nothing, and there is only one at a time", async () => {
  const files = new MemoryFiles();
  const store = await openStore(files);
  const batch = store.beginBatch(7);
  assert.throws(() => store.beginBatch(8), /open already/);
  for (let i = 0; i < 1000; i++) batch.put(bytes(`k${i}`), bytes("value"));
  await batch.abandon();
  await assert.rejects(batch.commit(), /ended/);
  assert.equal(store.epoch, 0);
  assert.deepEqual(await readAll(store), []);
  assert.deepEqual(
    files.readDirectory(DIRECTORY).filter((name) => name.endsWith(".sst")),
    [],
  );
  await write(store, [["a", "1"]]);
  assert.throws(() => store.beginBatch(1), /not above/);
  await store.close();
});

Deno.test("a directory is opened once at a time", async () => {
  const files = new MemoryFiles();
  const store = await openStore(files);
  await assert.rejects(openStore(files), /in use by another process/);
  await store.close();
  await (await openStore(files)).close();
});

Deno.test("values of all sizes come back, compressed or not", async () => {
  const below = random(8);
  for (const compress of [true, false]) {
    const store = await openStore(new MemoryFiles(), { ...SMALL, compress });
    const values = new Map<string, Uint8Array<ArrayBuffer>>();
    for (const length of [0, 1, 255, 256, 5000, 70_000, 1_200_000]) {
      const noise = Uint8Array.from({ length }, () => below(256));
      values.set(`noise:${length}`, noise);
      values.set(`runs:${length}`, noise.map((_, i) => i >> 6));
    }
    const batch = store.beginBatch(1);
    for (const [key, value] of values) batch.put(bytes(key), value);
    await batch.commit();
    for (const [key, value] of values) {
      assert.deepEqual(await store.get(bytes(key)), value, key);
    }
    await store.close();
  }
});

Deno.test("what is in the cache is read without a file", async () => {
  const store = await openStore(new MemoryFiles());
  await write(store, [["a", "1"]]);
  assert.deepEqual(await store.get(bytes("a")), bytes("1"));
  const { fileReads } = store;
  assert.ok(fileReads > 0);
  assert.deepEqual(store.getNow(bytes("a")), bytes("1"));
  assert.equal(store.getNow(bytes("b")), null);
  assert.equal(store.fileReads, fileReads);
  await store.close();
});

Deno.test("the cache keeps its limit, and look-ups work without any", async () => {
  for (const cacheBytes of [0, 4096, 1 << 20]) {
    const store = await openStore(new MemoryFiles(), { ...SMALL, cacheBytes });
    const keys = [...Array(800).keys()].map((i) => `key:${i}`);
    await write(store, keys.map((key) => [key, `value of ${key}`]));
    await Promise.all(keys.map(async (key) => {
      assert.equal(await read(store, key), `value of ${key}`);
    }));
    assert.equal((await readAll(store)).length, 800);
    const { cacheBytes: used, filterChecks, filterUseful } = store.statistics;
    assert.ok(used <= cacheBytes, `${used} of ${cacheBytes} bytes`);
    assert.ok(filterChecks >= 800 && filterUseful >= 0);
    await store.close();
  }
});

Deno.test("filters spare most looks into tables without the key", async () => {
  const store = await openStore(new MemoryFiles());
  for (let i = 0; i < 3; i++) {
    await write(
      store,
      [...Array(300).keys()].map((n) => [`key:${n * 3 + i}`, "v"]),
    );
  }
  for (let i = 0; i < 900; i++) {
    assert.equal(await read(store, `key:${i}x`), null);
  }
  const { filterChecks, filterUseful, filterWrong } = store.statistics;
  assert.equal(filterChecks, filterUseful + filterWrong);
  assert.ok(filterChecks > 1000, `${filterChecks} checks`);
  assert.ok(filterWrong / filterChecks < 0.02, `${filterWrong} wrong`);
  await store.close();
});

Deno.test("writers are told to slow down and wait while level 0 is full", async () => {
  const options = { ...SMALL, level0Compact: 2, level0Slow: 3, level0Stop: 4 };
  const slow = (tables: TableWorker): TableWorker => ({
    build: (job) => tables.build(job),
    compact: async (job) => {
      await new Promise((resolve) => setTimeout(resolve, 5));
      return tables.compact(job);
    },
    verify: (job) => tables.verify(job),
    measure: (job) => tables.measure(job),
    close: () => tables.close(),
  });
  const files = new MemoryFiles();
  const store = await openStore(files, options, DIRECTORY, slow);
  let most = 0;
  let slowed = 0;
  for (let i = 0; i < 60; i++) {
    await write(
      store,
      [...Array(60).keys()].map((n) => [`key:${n * 7 % 400}`, `${i}`]),
    );
    most = Math.max(most, store.pressure.level0Tables);
    if (store.pressure.state !== "none") slowed++;
  }
  assert.ok(most <= options.level0Stop + 1, `${most} tables in level 0`);
  assert.ok(slowed > 0, "never slowed down");
  assert.ok(store.statistics.stalls > 0, "never stalled");
  await store.close();
});

Deno.test("reading leaves no memory behind", async () => {
  const store = await openStore(new MemoryFiles(), { ...SMALL, cacheBytes: 0 });
  for (let i = 0; i < 6; i++) {
    await write(
      store,
      [...Array(80).keys()].map((n) => [`k${n * 5 + i}`, "v"]),
    );
  }
  await store.idle();
  const readEverything = async () => {
    await readAll(store);
    using abandoned = store.scan();
    abandoned.nextNow();
    await Promise.all(
      [...Array(500).keys()].map((n) => store.get(bytes(`k${n}`))),
    );
  };
  await readEverything();
  const before = store.statistics.memoryBytes;
  for (let i = 0; i < 5; i++) await readEverything();
  assert.equal(store.statistics.memoryBytes, before);
  await store.close();
});

Deno.test("a value larger than any block is a block of its own, not compressed beyond 16 MiB", async () => {
  const store = await openStore(new MemoryFiles(), { ...SMALL, cacheBytes: 0 });
  const huge = new Uint8Array(17 << 20).map((_, i) => i >> 10);
  const batch = store.beginBatch(1);
  batch.put(bytes("a"), bytes("1"));
  batch.put(bytes("b"), huge);
  batch.put(bytes("c"), bytes("3"));
  await batch.commit();
  assert.ok(store.statistics.fileBytes > huge.length);
  assert.deepEqual(await store.get(bytes("b")), huge);
  using scan = store.scan();
  assert.deepEqual(scan.nextNow()?.value, bytes("1"));
  assert.deepEqual(scan.nextNow()?.value, huge);
  assert.deepEqual(scan.nextNow()?.value, bytes("3"));
  assert.equal(scan.nextNow(), null);
  scan.close();
  await store.close();
});

Deno.test("addresses above 2 GiB, which are negative in JavaScript, are no different", async () => {
  const { start } = LsmCore;
  LsmCore.start = async (module, cacheBytes) => {
    const core = await start.call(LsmCore, module, cacheBytes);
    // Never touched, so it takes no memory.
    assert.ok(core.alloc(0x7fff0000) > 0);
    assert.ok(core.alloc(0x100000) < 0, "not above 2 GiB");
    return core;
  };
  try {
    const store = await openStore(new MemoryFiles());
    const model = new Map<string, string>();
    for (let round = 0; round < 10; round++) {
      const changes = [...Array(60).keys()].map((i) =>
        [`key:${(i * 17 + round) % 200}`, `${round}.${i}`] as const
      );
      for (const [key, value] of changes) model.set(key, value);
      await write(store, changes);
    }
    await store.dropRange(bytes("key:11"), bytes("key:12"));
    for (const key of [...model.keys()]) {
      if (key >= "key:11" && key < "key:12") model.delete(key);
    }
    await store.idle();
    assert.deepEqual(await readAll(store), sorted(model));
    for (const [key, value] of model) {
      assert.equal(await read(store, key), value);
    }
    assert.ok(await store.scrubNext());
    assert.deepEqual(store.corruptions, []);
    assert.equal(store.statistics.backgroundErrors, 0);
    await store.close();
  } finally {
    LsmCore.start = start;
  }
});

Deno.test("look-ups and scans that overlap with batches and compaction see one state each", async () => {
  const files = new MemoryFiles();
  const store = await openStore(files, { ...SMALL, cacheBytes: 2000 });
  const keys = [...Array(120).keys()].map((i) => `key:${i}`);
  await write(store, keys.map((key) => [key, "0"]));
  let round = 0;
  let isDone = false;
  let lookups = 0;
  let scans = 0;
  const below = random(6);
  // The files answer at once: without this, nothing else would have its turn.
  const turn = () => new Promise<void>((resolve) => setImmediate(resolve));
  const reader = async () => {
    while (!isDone) {
      await turn();
      const first = round;
      const value = Number(await read(store, keys[below(keys.length)]));
      assert.ok(value >= first && value <= round + 1, `${value} from ${first}`);
      lookups++;
    }
  };
  const scanner = async () => {
    while (!isDone) {
      await turn();
      const first = round;
      const values = new Set((await readAll(store)).map(([, value]) => value));
      // Every batch writes all keys, so one state has one value.
      assert.equal(values.size, 1, [...values].join());
      assert.ok(Number([...values][0]) >= first);
      scans++;
    }
  };
  const readers = [reader(), reader(), reader(), scanner()];
  for (; round < 40; round++) {
    await write(store, keys.map((key) => [key, String(round + 1)]));
    if (round % 5 === 0) await store.idle();
    for (let i = 0; i < 5; i++) await turn();
  }
  isDone = true;
  await Promise.all(readers);
  await store.idle();
  assert.ok(lookups > 100 && scans > 10, `${lookups} look-ups, ${scans} scans`);
  assert.equal(store.statistics.versions, 1);
  assert.ok(store.statistics.compactions > 5);
  await store.close();
});
