/** Copies of a store in other directories. */

import { makeDurableDirectory } from "../../base/replace_file.ts";
import { FileError } from "../../base/file_error.ts";
import type { Files, FileStat, PositionedFile } from "../../base/interfaces.ts";
import type { State } from "./edit.ts";
import { LsmUnusable } from "./errors.ts";
import {
  type Checksum,
  wholeManifest,
  writeWholeManifest,
} from "./manifest.ts";
import { manifestName, tableName } from "./names.ts";

const COPY_BYTES = 1024 * 1024;

/** A state whose tables stay on disk until it is released. */
export interface HeldStore {
  readonly state: State;
  /** The manifest of a copy, to be named after `state.nextNumber`. */
  readonly manifest: Uint8Array;
  stat(name: string): FileStat | null;
  open(name: string): PositionedFile;
  release(): void;
}

/** Gives access to the files of a state in a directory. */
export function heldStore(
  files: Files,
  directory: string,
  state: State,
  checksum: Checksum,
): Omit<HeldStore, "release"> {
  const nextNumber = state.nextNumber + 1;
  return {
    state,
    manifest: wholeManifest({ ...state, nextNumber }, checksum),
    stat: (name) => files.stat(`${directory}/${name}`),
    open: (name) => files.openPositioned(`${directory}/${name}`),
  };
}

/** Makes a directory for a backup, or takes one that is empty. Throws `FileError`, `LsmUnusable`. */
export function prepareBackup(files: Files, to: string): void {
  if (files.stat(to)?.isDirectory === false) {
    throw new LsmUnusable(`${to} is not a directory`);
  }
  makeDurableDirectory(files, to);
  if (files.readDirectory(to).length > 0) {
    throw new LsmUnusable(`${to} is not empty`);
  }
}

/**
 * Makes `to` a store with a state whose tables are in `from` and stay there
 * meanwhile. A table is linked, or copied where that is not possible. `to` must
 * be new or empty, and is empty again if this fails.
 */
export async function backUp(
  files: Files,
  from: string,
  to: string,
  state: State,
  checksum: Checksum,
  signal?: AbortSignal,
): Promise<void> {
  prepareBackup(files, to);
  try {
    for (const { number } of state.levels.flat()) {
      signal?.throwIfAborted();
      const name = tableName(number);
      await linkOrCopy(files, `${from}/${name}`, `${to}/${name}`);
    }
    const copied = { ...state, nextNumber: state.nextNumber + 1 };
    const name = manifestName(state.nextNumber);
    await writeWholeManifest(files, to, name, copied, checksum);
  } catch (error) {
    // Half a copy takes up room, and would keep another one from being made.
    clear(files, to);
    throw error;
  }
}

/** Removes all files of a directory that was empty before. */
function clear(files: Files, directory: string): void {
  for (const name of files.readDirectory(directory)) {
    try {
      files.remove(`${directory}/${name}`);
    } catch {
      // Why the copy failed matters more.
    }
  }
}

async function linkOrCopy(
  files: Files,
  from: string,
  to: string,
): Promise<void> {
  try {
    files.link(from, to);
    return;
  } catch (error) {
    // Another file system, or one without links. Nothing else may pass for that.
    const code = error instanceof FileError ? error.code : "";
    if (!["EXDEV", "EPERM", "ENOTSUP", "EOPNOTSUPP", "EMLINK"].includes(code)) {
      throw error;
    }
  }
  const source = files.openPositioned(from);
  try {
    const target = files.open(to, { mode: "create-new" });
    try {
      const bytes = new Uint8Array(COPY_BYTES);
      for (let offset = 0;;) {
        const count = await source.readAtInBackground(bytes, offset);
        if (count === 0) break;
        await target.writeInBackground(bytes.subarray(0, count));
        offset += count;
      }
      await target.syncInBackground();
    } finally {
      target.close();
    }
  } finally {
    source.close();
  }
}
