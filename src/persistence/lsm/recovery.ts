/** From the files of a directory to a state that can be used, whatever moment they were left at. */

import type { Files } from "../../base/interfaces.ts";
import { EMPTY_STATE, type State } from "./edit.ts";
import { LsmCorruption, LsmUnusable } from "./errors.ts";
import {
  type Checksum,
  type ManifestContents,
  readCurrent,
  readManifest,
} from "./manifest.ts";
import { ASIDE, CURRENT, CURRENT_NEW, parseName, tableName } from "./names.ts";
import { sumBytes } from "./table_info.ts";

/** State of a store as opening finds it. */
export interface RecoveryReport {
  /** There was none before. */
  readonly created: boolean;
  readonly tables: number;
  readonly fileBytes: number;
  /** Tombstones and older values included. */
  readonly entries: number;
  readonly epoch: number;
  /** Bytes cut off the manifest: a change that was never acknowledged, or was damaged after. */
  readonly torn: {
    readonly file: string;
    readonly offset: number;
    readonly bytes: number;
  } | null;
  /** Files that no version held, and that are gone now. */
  readonly removed: readonly string[];
  /** Tables that only the part cut off may have named: kept under another name. */
  readonly aside: readonly string[];
}

export interface Recovered {
  readonly state: State;
  /** The manifest that the state was read from; it is left where it is. */
  readonly manifest: string | null;
  readonly report: RecoveryReport;
}

/**
 * Reads the state and clears up what a crash left. Throws `LsmCorruption` or
 * `LsmUnusable` before anything is changed, `FileError` when the system does.
 */
export function recover(
  files: Files,
  directory: string,
  checksum: Checksum,
): Recovered {
  const names = files.readDirectory(directory);
  const current = readCurrent(files, directory);
  const { state: found, torn } = readState(files, directory, checksum) ??
    nothing(names);
  const report = checkTables(files, directory, found);
  const held = new Set(found.levels.flat().map(({ number }) => number));
  const removed: string[] = [];
  const aside: string[] = [];
  let nextNumber = found.nextNumber;
  for (const name of names) {
    const parsed = parseName(name);
    if (parsed !== null) nextNumber = Math.max(nextNumber, parsed.number + 1);
    if (name === CURRENT_NEW) {
      files.remove(`${directory}/${name}`);
      removed.push(name);
    } else if (parsed?.kind === "table" && !held.has(parsed.number)) {
      if (torn === null) {
        files.remove(`${directory}/${name}`);
        removed.push(name);
      } else {
        files.rename(`${directory}/${name}`, `${directory}/${name}${ASIDE}`);
        aside.push(`${name}${ASIDE}`);
      }
    } else if (parsed?.kind === "manifest" && name !== current) {
      files.remove(`${directory}/${name}`);
      removed.push(name);
    }
  }
  return {
    state: { ...found, nextNumber },
    manifest: current,
    report: {
      ...report,
      created: current === null,
      epoch: found.epoch,
      torn: torn === null ? null : { file: current!, ...torn },
      removed,
      aside,
    },
  };
}

/** A directory without `CURRENT` is a new store, unless there are tables. */
function nothing(names: readonly string[]): ManifestContents {
  const tables = names.filter((name) => parseName(name)?.kind === "table");
  if (tables.length > 0) {
    throw new LsmUnusable(
      `${CURRENT} is missing, but there are ${tables.length} SSTables: restore it or rebuild the manifest`,
    );
  }
  return { state: EMPTY_STATE, torn: null };
}

/** Reads the store's state without changing anything. `null` where there is no store. */
export function readState(
  files: Files,
  directory: string,
  checksum: Checksum,
): ManifestContents | null {
  const current = readCurrent(files, directory);
  if (current === null) return null;
  const path = `${directory}/${current}`;
  if (files.stat(path) === null) {
    throw new LsmCorruption(
      CURRENT,
      0,
      `it names ${current}, which is missing`,
    );
  }
  return readManifest(current, files.readFile(path), checksum);
}

/** That every table is there, whole as far as its size tells. */
function checkTables(files: Files, directory: string, state: State) {
  const tables = state.levels.flat();
  for (const { number, fileBytes } of tables) {
    const name = tableName(number);
    const stat = files.stat(`${directory}/${name}`);
    if (stat === null) throw new LsmCorruption(name, 0, "the file is missing");
    if (stat.sizeBytes !== fileBytes) {
      throw new LsmCorruption(
        name,
        Math.min(stat.sizeBytes, fileBytes),
        `the file has ${stat.sizeBytes} bytes instead of ${fileBytes}`,
      );
    }
  }
  return {
    tables: tables.length,
    fileBytes: sumBytes(tables),
    entries: tables.reduce((sum, { entries }) => sum + entries, 0),
  };
}
