/** Stores on a file system in memory, so small that a few entries reach every level. */

import type { Files } from "../../../../src/base/interfaces.ts";
import { LsmCore } from "../../../../src/core/mod.ts";
import {
  allTimesRange,
  type Entry,
  LocalTables,
  type LsmOptions,
  LsmStore,
  type TableWorker,
  TIME_NAME_AT,
  timeOf,
} from "../../../../src/persistence/lsm/mod.ts";

export const DIRECTORY = "/lsm";

/** With these, a table holds a few dozen entries. */
export const SMALL: Partial<LsmOptions> = {
  blockBytes: 256,
  tableBytes: 1024,
  batchBytes: 4096,
  baseBytes: 1024,
  levelFactor: 3,
  cacheBytes: 16 * 1024,
  openFilesMax: 4,
};

let compiled: WebAssembly.Module | undefined;

export function lsmModule(): WebAssembly.Module {
  const url = new URL(
    "../../../../wasm/aikv_lsm_invariants.wasm",
    import.meta.url,
  );
  return compiled ??= new WebAssembly.Module(Deno.readFileSync(url));
}

/** Opens a store that compacts in this thread. */
export function openStore(
  files: Files,
  options: Partial<LsmOptions> = SMALL,
  directory = DIRECTORY,
  wrap: (tables: TableWorker) => TableWorker = (tables) => tables,
): Promise<LsmStore> {
  let now = 0;
  return LsmStore.open(
    {
      files,
      clock: { nowMs: () => now, monotonicMs: () => now++ },
      module: lsmModule(),
      tables: async (path) => {
        const core = await LsmCore.start(lsmModule(), 0);
        const pause = () => Promise.resolve();
        return wrap(new LocalTables(files, path, core, pause));
      },
    },
    directory,
    options,
  );
}

export function bytes(text: string): Uint8Array<ArrayBuffer> {
  return new TextEncoder().encode(text);
}

export function text(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

/** Commits changes, `null` for a key that is deleted, as the next batch. */
export async function write(
  store: LsmStore,
  changes: Iterable<readonly [key: string, value: string | null]>,
  mark?: string,
): Promise<void> {
  const batch = store.beginBatch(store.epoch + 1);
  for (const [key, value] of changes) {
    if (value === null) batch.delete(bytes(key));
    else batch.put(bytes(key), bytes(value));
  }
  await batch.commit(mark === undefined ? undefined : bytes(mark));
}

export async function read(
  store: LsmStore,
  key: string,
): Promise<string | null> {
  const value = await store.get(bytes(key));
  return value === null ? null : text(value);
}

function toPair({ key, value }: Entry): [string, string] {
  return [text(key), text(value)];
}

/** All entries, read by a scan. */
export async function readAll(
  store: LsmStore,
  from = "",
  end = "",
): Promise<[string, string][]> {
  using scan = store.scan();
  scan.seek(bytes(from), bytes(end));
  const entries: [string, string][] = [];
  for (;;) {
    const entry = await scan.next();
    if (entry === null) return entries;
    entries.push(toPair(entry));
  }
}

/** The time and the name of each entry of a server's expiry index. */
export function indexEntries(store: LsmStore): string[] {
  using scan = store.scan();
  scan.seek(allTimesRange(1).from);
  const entries: string[] = [];
  for (let entry; (entry = scan.nextNow()) !== null;) {
    const { key } = entry;
    entries.push(`${timeOf(key)} ${text(key.subarray(TIME_NAME_AT))}`);
  }
  return entries;
}

/** Entries of a map in the order of the store. */
export function sorted(map: ReadonlyMap<string, string>): [string, string][] {
  return [...map].sort(([a], [b]) => a < b ? -1 : a > b ? 1 : 0);
}
