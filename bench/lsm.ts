/**
 * Measures the LSM store by itself: fill, read, scan, overwrite, and how much
 * it reads and writes for that.
 *
 *   deno run --allow-all bench/lsm.ts [--entries=N] [--value-bytes=N]
 *     [--cache-mib=N] [--reads=N] [--db-bench]
 *
 * Keys are 16 bytes, values as compressible as those of RocksDB's `db_bench`:
 * half of each is noise. `--db-bench` runs the same loads with that beside it,
 * with options as alike as they can be: no log, LZ4, the same sizes of blocks,
 * tables, memtable and cache, one thread for compaction.
 */

import { DenoFiles } from "../src/platform/deno/files.ts";
import { startWorker } from "../src/platform/deno/worker_line.ts";
import {
  DEFAULT_OPTIONS,
  LsmStore,
  RemoteTables,
} from "../src/persistence/lsm/mod.ts";

function option(name: string, otherwise: number): number {
  const prefix = `--${name}=`;
  const given = Deno.args.find((argument) => argument.startsWith(prefix));
  return given === undefined ? otherwise : Number(given.slice(prefix.length));
}

const ENTRIES = option("entries", 1_000_000);
const VALUE_BYTES = option("value-bytes", 100);
const CACHE_MIB = option("cache-mib", 64);
const READS = option("reads", 200_000);
const CONCURRENT_READS = 32;

const module = new WebAssembly.Module(
  Deno.readFileSync(new URL("../wasm/aikv_lsm.wasm", import.meta.url)),
);

async function startThread(directory: string): Promise<RemoteTables> {
  const thread = new URL("../src/bin/lsm_worker.ts", import.meta.url);
  return new RemoteTables(await startWorker(thread, { module, directory }));
}

function open(directory: string): Promise<LsmStore> {
  return LsmStore.open(
    {
      files: new DenoFiles(),
      clock: { nowMs: Date.now, monotonicMs: () => performance.now() },
      module,
      tables: startThread,
    },
    directory,
    { cacheBytes: CACHE_MIB * 1024 * 1024 },
  );
}

/** The `number`-th key: 16 digits. */
function keyOf(number: number, into: Uint8Array): Uint8Array {
  for (let i = 15; i >= 0; i--) {
    into[i] = 48 + number % 10;
    number = Math.floor(number / 10);
  }
  return into;
}

const noise = crypto.getRandomValues(new Uint8Array(64 * 1024));

function valueAt(i: number, into: Uint8Array): Uint8Array {
  const half = into.length >> 1;
  const from = i * 7919 % (noise.length - half);
  into.set(noise.subarray(from, from + half));
  into.copyWithin(half, 0, into.length - half);
  return into;
}

function below(limit: number): number {
  return Math.floor(Math.random() * limit);
}

const figures: Record<string, string> = {};

function note(name: string, operations: number, startMs: number): void {
  const seconds = (performance.now() - startMs) / 1000;
  const rate = Math.round(operations / seconds);
  figures[name] = `${rate}/s`;
  console.log(
    `${name.padEnd(28)} ${String(rate).padStart(9)}/s  ${
      (seconds * 1e6 / operations).toFixed(2).padStart(8)
    } us  ${seconds.toFixed(1)} s`,
  );
}

async function fill(store: LsmStore): Promise<void> {
  const key = new Uint8Array(16);
  const value = new Uint8Array(VALUE_BYTES);
  const perBatch = Math.ceil(
    DEFAULT_OPTIONS.batchBytes / (VALUE_BYTES + 24),
  );
  for (let done = 0; done < ENTRIES;) {
    const batch = store.beginBatch(store.epoch + 1);
    const end = Math.min(ENTRIES, done + perBatch);
    for (; done < end; done++) {
      batch.put(keyOf(below(ENTRIES), key), valueAt(done, value));
    }
    await batch.commit();
  }
}

async function readRandom(
  store: LsmStore,
  reads: number,
  limit: number,
): Promise<number> {
  let found = 0;
  let left = reads;
  await Promise.all(Array.from({ length: CONCURRENT_READS }, async () => {
    const key = new Uint8Array(16);
    while (left-- > 0) {
      if (await store.get(keyOf(below(limit), key)) !== null) found++;
    }
  }));
  return found;
}

function readRandomNow(store: LsmStore, reads: number, limit: number): number {
  const key = new Uint8Array(16);
  let found = 0;
  for (let i = 0; i < reads; i++) {
    if (store.getNow(keyOf(below(limit), key)) !== null) found++;
  }
  return found;
}

async function timed(
  name: string,
  operations: number,
  run: () => unknown,
): Promise<void> {
  const start = performance.now();
  await run();
  note(name, operations, start);
}

async function measure(directory: string): Promise<void> {
  let store = await open(directory);
  await timed("fill at random", ENTRIES, () => fill(store));
  await timed("  with all compaction done", ENTRIES, () => store.idle());
  showAmplification(store);
  await timed(
    "read at random, waiting",
    READS,
    () => readRandomNow(store, READS, ENTRIES),
  );
  await timed(
    `read at random, ${CONCURRENT_READS} at once`,
    READS,
    () => readRandom(store, READS, ENTRIES),
  );
  await timed(
    "read the hottest 1 %",
    READS,
    () => readRandomNow(store, READS, ENTRIES / 100),
  );
  const missing = new Uint8Array(17);
  await timed("read keys that are missing", READS, () => {
    for (let i = 0; i < READS; i++) {
      keyOf(below(ENTRIES), missing);
      missing[16] = 33;
      store.getNow(missing);
    }
  });
  let scanned = 0;
  const start = performance.now();
  using scan = store.scan();
  while (scan.nextNow() !== null) scanned++;
  note("scan all, waiting", scanned, start);
  scan.close();
  const seeks = Math.ceil(READS / 20);
  await timed("seek and read 10", seeks, () => {
    using seeker = store.scan();
    const key = new Uint8Array(16);
    for (let i = 0; i < seeks; i++) {
      seeker.seek(keyOf(below(ENTRIES), key));
      for (let n = 0; n < 10; n++) seeker.nextNow();
    }
  });
  await timed("overwrite at random", ENTRIES, () => fill(store));
  await timed("  with all compaction done", ENTRIES, () => store.idle());
  showAmplification(store);
  const { lookups, reads, cacheHits, cacheMisses } = store.statistics;
  console.log(
    `block reads a look-up ${(reads / lookups).toFixed(2)}, cache hits ${
      (cacheHits / (cacheHits + cacheMisses) * 100).toFixed(1)
    } %`,
  );
  await store.close();
  const begin = performance.now();
  store = await open(directory);
  console.log(
    `opened ${(store.report.fileBytes / 2 ** 20).toFixed(0)} MiB in ${
      (performance.now() - begin).toFixed(0)
    } ms`,
  );
  await store.close();
}

function showAmplification(store: LsmStore): void {
  const s = store.statistics;
  const mib = (bytes: number) => `${(bytes / 2 ** 20).toFixed(0)} MiB`;
  console.log(
    `  user ${mib(s.userBytes)}, ingested ${mib(s.ingestedBytes)}, compacted ${
      mib(s.compactedWrittenBytes)
    }, files ${mib(s.fileBytes)}; write amplification ${
      s.writeAmplification.toFixed(2)
    }, space ${s.spaceAmplification.toFixed(2)}, stalled ${
      s.stallMs.toFixed(0)
    } ms; tables ${s.levels.map(({ tables }) => tables).join(" ")}`,
  );
}

async function runDbBench(directory: string): Promise<void> {
  const { blockBytes, tableBytes, batchBytes, baseBytes } = DEFAULT_OPTIONS;
  const { stdout, stderr } = await new Deno.Command("db_bench", {
    args: [
      "--benchmarks=fillrandom,waitforcompaction,stats,readrandom,readmissing,readseq,seekrandom,overwrite,waitforcompaction,stats",
      `--db=${directory}`,
      `--num=${ENTRIES}`,
      `--reads=${READS}`,
      `--value_size=${VALUE_BYTES}`,
      "--key_size=16",
      "--compression_type=lz4",
      "--bloom_bits=10",
      "--disable_wal=1",
      `--cache_size=${CACHE_MIB * 1024 * 1024}`,
      `--block_size=${blockBytes}`,
      `--write_buffer_size=${batchBytes}`,
      `--target_file_size_base=${tableBytes}`,
      `--max_bytes_for_level_base=${baseBytes}`,
      "--level_compaction_dynamic_level_bytes=1",
      "--max_background_jobs=1",
      "--seek_nexts=10",
      "--threads=1",
    ],
  }).output();
  const text = new TextDecoder().decode(stdout) +
    new TextDecoder().decode(stderr);
  const wanted =
    /^(?:fillrandom|readrandom|readmissing|readseq|seekrandom|overwrite) |^ Sum |^Cumulative compaction|^Interval stall/;
  console.log("\ndb_bench:");
  for (const line of text.split("\n")) {
    if (wanted.test(line)) console.log(line);
  }
}

const directory = Deno.makeTempDirSync({ prefix: "aikv-lsm-bench-" });
try {
  console.log(`${ENTRIES} entries of 16 + ${VALUE_BYTES} bytes\n`);
  await measure(`${directory}/aikv`);
  Deno.removeSync(`${directory}/aikv`, { recursive: true });
  if (Deno.args.includes("--db-bench")) {
    await runDbBench(`${directory}/rocksdb`);
  }
} finally {
  Deno.removeSync(directory, { recursive: true });
}
