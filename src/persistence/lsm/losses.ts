/** Which keys a repair costs, as far as the rest of the store and the corrupt bytes tell. */

import { fromBytes } from "../../base/byte_string.ts";
import type { Files } from "../../base/interfaces.ts";
import { type LsmCore, present, VALUE_EXPIRES } from "../../core/mod.ts";
import { BlockFiles } from "./block_files.ts";
import { compareBytes } from "./byte_codec.ts";
import { END, NEED } from "./codes.ts";
import type { State } from "./edit.ts";
import type { Mark, StoredDatabase } from "./mark.ts";
import type { LostRange } from "./salvage.ts";
import { Scan } from "./scan.ts";
import { NAME_AT, spaceRange } from "./spaces.ts";
import type { TableInfo } from "./table_info.ts";
import { Versions } from "./versions.ts";

const OPEN_FILES_MAX = 32;
/** The type and the flags of a value. */
const VALUE_BYTES = 2;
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

/** Reads a repaired store that is not committed yet. */
export class Losses {
  readonly #core: LsmCore;
  readonly #plan: RepairPlan;
  readonly #blocks: BlockFiles;
  readonly #versions: Versions;
  readonly #scan: Scan;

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
    this.#scan = new Scan(core, this.#versions, this.#blocks, VALUE_BYTES);
  }

  /** A database with exact counts. */
  count({ database, space }: StoredDatabase): StoredDatabase {
    const { from, to } = spaceRange(space);
    this.#scan.seek(from, to);
    let keys = 0;
    let volatileKeys = 0;
    for (let entry; (entry = this.#scan.nextNow()) !== null; keys++) {
      if ((entry.value[1] & VALUE_EXPIRES) !== 0) volatileKeys++;
    }
    return { database, space, keys, volatileKeys };
  }

  /** The affected keys of a table whose names are known. */
  keysOf({ table, ranges, filter }: DamagedTable): KeyLoss[] {
    const core = this.#core;
    const filterPtr = filter === null ? 0 : core.alloc(filter.length);
    if (filter !== null) core.u8.set(filter, filterPtr >>> 0);
    // The scan keeps its version; look-ups ask the tables that override this one.
    this.#versions.install(this.#newerThan(table));
    const losses = new Map<string, KeyLoss>();
    const add = (key: Uint8Array, hasOlderValue: boolean) => {
      const mayHold = filter === null ||
        core.x.filterMayHold(filterPtr, core.put(key), key.length) !== 0;
      if (!mayHold || this.#hasEntry(key)) return;
      const loss = this.#describe(key, hasOlderValue);
      if (loss !== undefined) losses.set(fromBytes(key), loss);
    };
    for (const { after, last, unverifiedKeys } of ranges) {
      for (const key of unverifiedKeys) {
        if (this.#isGenuine(key)) add(key, false);
      }
      this.#scan.seek(after ?? table.first);
      for (let entry; (entry = this.#scan.nextNow()) !== null;) {
        if (compareBytes(entry.key, last) > 0) break;
        const isOutside = compareBytes(entry.key, table.last) > 0 ||
          after !== null && compareBytes(entry.key, after) === 0;
        if (!isOutside) add(entry.key, true);
      }
    }
    core.x.free(filterPtr);
    return [...losses.values()];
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
    const op = present(x.lookupNew(version, this.#core.put(key), key.length));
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

  /** Undefined for an entry that is no key of a database. */
  #describe(key: Uint8Array, hasOlderValue: boolean): KeyLoss | undefined {
    const space = new DataView(key.buffer, key.byteOffset).getUint32(0);
    const database = this.#plan.mark.databases
      .find((each) => each.space === space)?.database;
    if (database === undefined) return undefined;
    return { database, name: fromBytes(key.subarray(NAME_AT)), hasOlderValue };
  }

  [Symbol.dispose](): void {
    this.#scan.close();
    this.#blocks.closeAll();
  }
}
