/** Which keys a repair costs, as far as the rest of the store and the corrupt bytes tell. */

import { fromBytes } from "../../base/byte_string.ts";
import type { Files } from "../../base/interfaces.ts";
import { type LsmCore, present, VALUE_EXPIRES } from "../../core/mod.ts";
import { BlockFiles } from "./block_files.ts";
import { compareBytes } from "./byte_codec.ts";
import { END, NEED } from "./codes.ts";
import type { State } from "./edit.ts";
import type { Mark, StoredDatabase } from "./mark.ts";
import {
  HEAD_START_BYTES,
  type PagedHead,
  pagedHeadOf,
  pageKey,
} from "./page_keys.ts";
import type { LostRange } from "./salvage.ts";
import { Scan } from "./scan.ts";
import { NAME_AT, spaceOf, spaceRange } from "./spaces.ts";
import type { TableInfo } from "./table_info.ts";
import { Versions } from "./versions.ts";

const OPEN_FILES_MAX = 32;
const HASH_AT = 6;

/** A corrupt table, and what has become of it. */
export interface DamagedTable {
  readonly table: TableInfo;
  /** One table, or none if no entry was left. */
  readonly replacement: readonly TableInfo[];
  readonly ranges: readonly LostRange[];
  readonly filter: Uint8Array | null;
}

/** A key whose latest entry was, or may have been, in a corrupt block. */
export interface KeyLoss {
  readonly database: number;
  /** A byte string. */
  readonly name: string;
  /** An older table has a value, which the key has from now on; else the key is gone. */
  readonly hasOlderValue: boolean;
  /** For a paged value whose parts no longer fit together: the stored key, which must be deleted. */
  readonly brokenKey?: Uint8Array;
}

/** The store before the repair, and the tables that it replaces. */
export interface RepairPlan {
  readonly before: State;
  readonly mark: Mark;
  readonly tables: readonly DamagedTable[];
}

/** A state in which each replacement has the place, and so the age, of its table. */
export function withReplacements(
  state: State,
  tables: readonly DamagedTable[],
): State {
  const levels = state.levels.map((level) =>
    level.flatMap((table) =>
      tables.find((one) => one.table === table)?.replacement ?? [table]
    )
  );
  return { ...state, levels };
}

/** Whether a key is above all keys that precede a lost range in its table. */
function isBehindStart(
  table: TableInfo,
  { after }: LostRange,
  key: Uint8Array,
): boolean {
  return after === null
    ? compareBytes(key, table.first) >= 0
    : compareBytes(key, after) > 0;
}

function isInRange(
  table: TableInfo,
  range: LostRange,
  key: Uint8Array,
): boolean {
  return isBehindStart(table, range, key) &&
    compareBytes(key, range.last) <= 0 && compareBytes(key, table.last) <= 0;
}

/**
 * The keys of a table's lost entries, if the corrupt bytes name as many as are missing.
 * The filter alone would condemn most large values that merely lie within a lost range.
 */
function namedLosses(
  { table, replacement, ranges, filter }: DamagedTable,
  mayHold: (key: Uint8Array) => boolean,
): Set<string> | undefined {
  const keys = new Set(ranges.flatMap((range) =>
    range.unverifiedKeys
      .filter((key) => isInRange(table, range, key) && mayHold(key))
      .map((key) => fromBytes(key))
  ));
  const missing = table.entries - (replacement[0]?.entries ?? 0);
  return filter !== null && keys.size === missing ? keys : undefined;
}

/** Whether a number that a value has given to a page is in a lost range, and `isLost`. */
function hasPageIn(
  table: TableInfo,
  range: LostRange,
  { id, nextPage }: PagedHead,
  isLost: (key: Uint8Array) => boolean,
): boolean {
  let page = 0;
  for (let high = nextPage; page < high;) {
    const middle = Math.floor((page + high) / 2);
    if (isBehindStart(table, range, pageKey(id, middle))) high = middle;
    else page = middle + 1;
  }
  for (; page < nextPage; page++) {
    const key = pageKey(id, page);
    if (!isInRange(table, range, key)) return false;
    if (isLost(key)) return true;
  }
  return false;
}

/** Reads a repaired store that is not committed yet. */
export class Losses {
  readonly #core: LsmCore;
  readonly #plan: RepairPlan;
  readonly #blocks: BlockFiles;
  readonly #versions: Versions;
  readonly #scan: Scan;
  /** The stored keys of broken paged values. */
  readonly #broken = new Set<string>();

  constructor(
    files: Files,
    directory: string,
    core: LsmCore,
    plan: RepairPlan,
  ) {
    this.#core = core;
    this.#plan = plan;
    this.#blocks = new BlockFiles(files, directory, core, OPEN_FILES_MAX);
    this.#versions = new Versions(core, () => {});
    this.#versions.install(withReplacements(plan.before, plan.tables));
    this.#scan = new Scan(core, this.#versions, this.#blocks, HEAD_START_BYTES);
  }

  /** A database with exact counts, without the keys that `keysOf` has found broken. */
  count({ database, space }: StoredDatabase): StoredDatabase {
    const { from, to } = spaceRange(space);
    this.#scan.seek(from, to);
    let keys = 0;
    let volatileKeys = 0;
    for (let entry; (entry = this.#scan.nextNow()) !== null;) {
      if (this.#broken.size > 0 && this.#broken.has(fromBytes(entry.key))) {
        continue;
      }
      keys++;
      if ((entry.value[1] & VALUE_EXPIRES) !== 0) volatileKeys++;
    }
    return { database, space, keys, volatileKeys };
  }

  /** The affected keys of a table whose names are known. */
  keysOf(damaged: DamagedTable): KeyLoss[] {
    const { table, ranges, filter } = damaged;
    const core = this.#core;
    const filterPtr = filter === null ? 0 : core.alloc(filter.length);
    if (filter !== null) core.u8.set(filter, filterPtr >>> 0);
    // The scan keeps its version; look-ups ask the tables that override this one.
    this.#versions.install(this.#newerThan(table));
    const mayHold = (key: Uint8Array): boolean =>
      filter === null ||
      core.x.filterMayHold(filterPtr, core.put(key), key.length) !== 0;
    const losses = new Map<string, KeyLoss>();
    const add = (key: Uint8Array, hasOlderValue: boolean, isBroken = false) => {
      const loss = this.#describe(key, hasOlderValue && !isBroken);
      if (loss === undefined || this.#broken.has(fromBytes(key))) return;
      losses.set(fromBytes(key), isBroken ? { ...loss, brokenKey: key } : loss);
      if (isBroken) this.#broken.add(fromBytes(key));
    };
    const isLost = (key: Uint8Array): boolean =>
      mayHold(key) && !this.#hasEntry(key);
    for (const range of ranges) {
      for (const key of range.unverifiedKeys) {
        if (this.#isGenuine(key) && isLost(key)) add(key, false);
      }
      this.#scan.seek(range.after ?? table.first);
      for (let entry; (entry = this.#scan.nextNow()) !== null;) {
        const { key, value } = entry;
        if (compareBytes(key, range.last) > 0) break;
        if (
          !isInRange(table, range, key) || this.#databaseOf(key) === undefined
        ) continue;
        // An older head does not fit the pages, which are of the latest one.
        if (isLost(key)) add(key, true, pagedHeadOf(value) !== undefined);
      }
    }
    const named = namedLosses(damaged, mayHold);
    const isLostPage = (key: Uint8Array): boolean =>
      (named?.has(fromBytes(key)) ?? true) && isLost(key);
    for (const [key, head] of ranges.length === 0 ? [] : this.#pagedHeads()) {
      if (ranges.some((range) => hasPageIn(table, range, head, isLostPage))) {
        add(key, false, true);
      }
    }
    core.x.free(filterPtr);
    return [...losses.values()];
  }

  *#pagedHeads(): Generator<[key: Uint8Array, head: PagedHead]> {
    for (const { space } of this.#plan.mark.databases) {
      const { from, to } = spaceRange(space);
      this.#scan.seek(from, to);
      for (let entry; (entry = this.#scan.nextNow()) !== null;) {
        const head = pagedHeadOf(entry.value);
        if (head !== undefined) yield [entry.key, head];
      }
    }
  }

  /** The tables of the repaired store that are newer than one that it replaces. */
  #newerThan(table: TableInfo): State {
    const { before, tables } = this.#plan;
    const own = before.levels.findIndex((level) => level.includes(table));
    const levels = before.levels.map((level, index) =>
      index < own
        ? level
        : index === 0
        ? level.slice(0, level.indexOf(table))
        : []
    );
    return withReplacements({ ...before, levels }, tables);
  }

  #hasEntry(key: Uint8Array): boolean {
    const { x } = this.#core;
    const version = this.#versions.current.ptr;
    const op = present(
      x.lookupNew(version, this.#core.put(key), key.length, false),
    );
    let pinned = 0;
    try {
      for (;;) {
        const code = x.lookupRun(op);
        x.cacheUnpin(pinned);
        if (code !== NEED) return code !== END;
        pinned = this.#blocks.loadNeededNow();
      }
    } finally {
      x.lookupFree(op);
    }
  }

  /** Whether a key from corrupt bytes has the hash of its name. */
  #isGenuine(key: Uint8Array): boolean {
    if (key.length < NAME_AT) return false;
    const name = key.subarray(NAME_AT);
    const seed = BigInt(`0x${this.#plan.mark.seed}`);
    const hash = this.#core.x.xxh64(this.#core.put(name), name.length, seed);
    const view = new DataView(key.buffer, key.byteOffset);
    return view.getUint32(HASH_AT) === Number(BigInt.asUintN(64, hash) >> 32n);
  }

  #databaseOf(key: Uint8Array): number | undefined {
    const space = spaceOf(key);
    return this.#plan.mark.databases.find((each) => each.space === space)
      ?.database;
  }

  /** Undefined for an entry that is no key of a database. */
  #describe(key: Uint8Array, hasOlderValue: boolean): KeyLoss | undefined {
    const database = this.#databaseOf(key);
    if (database === undefined) return undefined;
    return { database, name: fromBytes(key.subarray(NAME_AT)), hasOlderValue };
  }

  [Symbol.dispose](): void {
    this.#scan.close();
    this.#blocks.closeAll();
  }
}
