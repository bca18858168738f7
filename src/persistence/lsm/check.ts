/** Verifies a store that nobody has open, and changes nothing. */

import type { Files } from "../../base/interfaces.ts";
import type { LsmCore } from "../../core/mod.ts";
import { LsmCorruption } from "./errors.ts";
import { LocalTables, type Pause } from "./local_tables.ts";
import { parseName, tableName } from "./names.ts";
import { readState } from "./recovery.ts";
import { sumBytes } from "./table_info.ts";

export interface CheckResult {
  readonly tables: number;
  readonly fileBytes: number;
  readonly entries: number;
  readonly epoch: number;
  /** Damage that was found. Without any, the store can be opened and holds all that was acknowledged. */
  readonly problems: readonly LsmCorruption[];
  /** An end of the manifest that opening will cut off. */
  readonly torn: { readonly offset: number; readonly bytes: number } | null;
  /** Tables that no version holds: opening removes them, or keeps them aside. */
  readonly strays: readonly string[];
}

/** Told after each table: how many of how many bytes are done. */
export type Progress = (doneBytes: number, allBytes: number) => void;

/** Resolves to what it found, or `null` if there is no store. Rejects with `FileError`. */
export async function checkStore(
  files: Files,
  directory: string,
  core: LsmCore,
  pause: Pause,
  progress: Progress = () => {},
): Promise<CheckResult | null> {
  const problems: LsmCorruption[] = [];
  let contents;
  try {
    contents = readState(files, directory, (bytes) => core.crc32c(bytes));
  } catch (error) {
    if (!(error instanceof LsmCorruption)) throw error;
    problems.push(error);
    return { ...NOTHING, problems };
  }
  if (contents === null) return null;
  const { state, torn } = contents;
  const tables = state.levels.flat();
  const worker = new LocalTables(files, directory, core, pause);
  const allBytes = sumBytes(tables);
  let doneBytes = 0;
  for (const table of tables) {
    try {
      if (files.stat(`${directory}/${tableName(table.number)}`) === null) {
        throw new LsmCorruption(
          tableName(table.number),
          0,
          "the file is missing",
        );
      }
      await worker.verify({ table });
    } catch (error) {
      if (!(error instanceof LsmCorruption)) throw error;
      problems.push(error);
    }
    doneBytes += table.fileBytes;
    progress(doneBytes, allBytes);
  }
  worker.close();
  const held = new Set(tables.map(({ number }) => number));
  return {
    tables: tables.length,
    fileBytes: allBytes,
    entries: tables.reduce((sum, { entries }) => sum + entries, 0),
    epoch: state.epoch,
    problems,
    torn,
    strays: files.readDirectory(directory).filter((name) => {
      const parsed = parseName(name);
      return parsed?.kind === "table" && !held.has(parsed.number);
    }),
  };
}

const NOTHING: CheckResult = {
  tables: 0,
  fileBytes: 0,
  entries: 0,
  epoch: 0,
  problems: [],
  torn: null,
  strays: [],
};
