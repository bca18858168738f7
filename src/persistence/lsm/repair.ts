/**
 * Repairs a store that nobody has open: each corrupt table is replaced by one with
 * the entries that can still be read, paged values that have lost a part are deleted, and
 * the keys are counted again.
 */

import type { Files } from "../../base/interfaces.ts";
import type { LsmCore } from "../../core/mod.ts";
import { storeMarkPath, writeRepairMark } from "../repair_mark.ts";
import { Chunks } from "./batch.ts";
import type { State } from "./edit.ts";
import { LsmUnusable } from "./errors.ts";
import { LocalTables } from "./local_tables.ts";
import {
  type DamagedTable,
  type KeyLoss,
  Losses,
  withReplacements,
} from "./losses.ts";
import { readCurrent, removeIfThere, writeWholeManifest } from "./manifest.ts";
import { decodeMark, encodeMark } from "./mark.ts";
import { ASIDE, LOCK, manifestName, parseName, tableName } from "./names.ts";
import { DEFAULT_OPTIONS } from "./options.ts";
import { readState } from "./recovery.ts";
import { type LostRange, Salvage } from "./salvage.ts";
import type { TableInfo } from "./table_info.ts";

/** Outcome of a repair. */
export interface RepairResult {
  readonly tables: readonly DamagedTable[];
  /** Keys of each database at the last checkpoint, as recorded and as counted. */
  readonly databases: readonly {
    readonly database: number;
    readonly keysBefore: number;
    readonly keys: number;
  }[];
  /** Keys that are known to be affected. */
  readonly keys: readonly KeyLoss[];
}

/**
 * Drops what cannot be read of the tables with these names. Resolves to `null` if
 * there are none, and the counts of keys are exact. The store changes in one step;
 * the corrupt files are kept aside. Rejects with `LsmUnusable`, `LsmCorruption` (of
 * the manifest) or `FileError`.
 */
export async function repairStore(
  files: Files,
  directory: string,
  core: LsmCore,
  corrupt: readonly string[],
): Promise<RepairResult | null> {
  const lock = files.open(`${directory}/${LOCK}`, { mode: "append" });
  try {
    if (!lock.tryLock()) throw new LsmUnusable("it is in use by a server");
    const contents = readState(files, directory, (b) => core.crc32c(b));
    if (contents === null) return null;
    const { state, torn } = contents;
    const isEstimated = decodeMark(state.mark)?.databases
      .some(({ isEstimated }) => isEstimated);
    if (corrupt.length === 0 && !isEstimated) return null;
    if (torn !== null) {
      // Tables that seem to be missing may have been merged by the lost record.
      throw new LsmUnusable(
        "the end of its manifest is corrupt. Start a server once to truncate it; if that fails, restore a backup",
      );
    }
    if (corrupt.length > 0) {
      const reason = `aikv-check repaired ${corrupt.join(", ")}`;
      writeRepairMark(files, storeMarkPath(directory), reason);
    }
    return await new Repair(files, directory, core, state).run(corrupt);
  } finally {
    lock.close();
  }
}

class Repair {
  readonly #files: Files;
  readonly #directory: string;
  readonly #core: LsmCore;
  readonly #state: State;
  #nextNumber: number;

  constructor(files: Files, directory: string, core: LsmCore, state: State) {
    this.#files = files;
    this.#directory = directory;
    this.#core = core;
    this.#state = state;
    this.#nextNumber = files.readDirectory(directory).reduce(
      (next, name) => Math.max(next, (parseName(name)?.number ?? 0) + 1),
      state.nextNumber,
    );
  }

  async run(corrupt: readonly string[]): Promise<RepairResult> {
    const tables: DamagedTable[] = [];
    for (const table of this.#state.levels.flat()) {
      if (!corrupt.includes(tableName(table.number))) continue;
      tables.push(await this.#rewrite(table));
    }
    // With another epoch, a node of a cluster counts the keys of its slots again.
    const epoch = this.#state.epoch + 1;
    const state = { ...withReplacements(this.#state, tables), epoch };
    const mark = decodeMark(state.mark);
    if (mark === undefined) {
      await this.#commit(state, tables);
      return { tables, databases: [], keys: [] };
    }
    using losses = new Losses(this.#files, this.#directory, this.#core, {
      before: this.#state,
      mark,
      tables,
    });
    const keys = tables.flatMap((table) => losses.keysOf(table));
    const deletions = await this.#build(epoch, state.lastDrop, (entries) => {
      for (const { brokenKey } of keys) {
        if (brokenKey !== undefined) entries.add(brokenKey, null);
      }
    });
    const levels = state.levels.with(0, [...deletions, ...state.levels[0]]);
    const counted = mark.databases.map((database) => losses.count(database));
    const newMark = encodeMark({
      ...mark,
      databases: counted,
      isIndexExact: false,
    });
    await this.#commit({ ...state, levels, mark: newMark }, tables);
    const databases = counted.map(({ database, keys }, index) => ({
      database,
      keysBefore: mark.databases[index].keys,
      keys,
    }));
    return { tables, databases, keys };
  }

  /** Writes the entries of a table that can be read to another. */
  async #rewrite(table: TableInfo): Promise<DamagedTable> {
    const files = this.#files;
    const path = `${this.#directory}/${tableName(table.number)}`;
    const bytes = files.stat(path) === null
      ? new Uint8Array()
      : files.readFile(path);
    const salvage = new Salvage(this.#core, table, bytes);
    let ranges: LostRange[] = [];
    const replacement = await this.#build(
      table.epochTo,
      table.dropsApplied,
      (entries) =>
        ranges = salvage.run(([key, value]) => entries.add(key, value)),
    );
    return { table, replacement, ranges, filter: salvage.filter };
  }

  /** Writes the entries that `fill` adds as one table, or none. */
  async #build(
    epoch: number,
    dropsApplied: number,
    fill: (entries: Chunks) => void,
  ): Promise<readonly TableInfo[]> {
    const chunks: Uint8Array<ArrayBuffer>[] = [];
    const entries = new Chunks(Infinity, (full) => chunks.push(...full));
    fill(entries);
    entries.giveAway();
    if (chunks.length === 0) return [];
    const pause = () => Promise.resolve();
    const worker = new LocalTables(
      this.#files,
      this.#directory,
      this.#core,
      pause,
    );
    const { tables } = await worker.build({
      chunks,
      numbers: [this.#nextNumber++],
      epoch,
      dropsApplied,
      options: DEFAULT_OPTIONS,
    });
    return tables;
  }

  async #commit(state: State, tables: readonly DamagedTable[]): Promise<void> {
    const files = this.#files;
    const directory = this.#directory;
    const old = readCurrent(files, directory);
    await writeWholeManifest(
      files,
      directory,
      manifestName(this.#nextNumber),
      { ...state, nextNumber: this.#nextNumber + 1 },
      (bytes) => this.#core.crc32c(bytes),
    );
    for (const { table } of tables) {
      const path = `${directory}/${tableName(table.number)}`;
      if (files.stat(path) !== null) files.rename(path, `${path}${ASIDE}`);
    }
    removeIfThere(files, `${directory}/${old}`);
    files.syncDirectory(directory);
  }
}
