/**
 * The folder with the files of a store's log, which are numbered. A file appears with
 * its first line whole, and only one ever has a number: so it does not matter how many
 * processes try to make it, nor where one of them is killed.
 */

import { FileError } from "../../../base/file_error.ts";
import type { Files, Random } from "../../../base/interfaces.ts";
import { directoryOf } from "../../../base/path.ts";
import { randomId } from "../../../base/random_id.ts";
import { makeDurableDirectory } from "../../../base/replace_file.ts";
import { StoreError } from "../store.ts";
import type { TableImage } from "../table.ts";
import { LogFile } from "./log_file.ts";
import { encodeImage, type ProposalRecord } from "./log_record.ts";

/** Others may remove or make files while one is looked for, but not for ever. */
const TRIES_MAX = 10;
/**
 * A folder is listed so often after each change of its modification time, which may be
 * too coarse to show a second change.
 */
const LISTINGS = 3;
const LOG = "log-";
const DRAFT = "draft-";

/** Parts of the world that a store in files needs for its folder. */
export interface FolderParts {
  readonly files: Files;
  readonly random: Random;
  /** The folder must be this user's alone. */
  readonly isOwn?: boolean;
}

/** A file of the log that has just been opened. */
export interface OpenLog {
  readonly file: LogFile;
  readonly number: number;
  /** Its lines up to now. */
  readonly records: readonly ProposalRecord[];
}

/** Creates and opens the numbered files of the log. Every method throws `FileError` or {@linkcode StoreError}. */
export class LogFolder {
  readonly #path: string;
  readonly #parts: FolderParts;
  /** The latest result of `pollLast`, and how many listings had this stamp of the folder. */
  #polled = { stamp: "", count: 0, last: 0 };

  constructor(path: string, parts: FolderParts) {
    this.#path = path;
    this.#parts = parts;
  }

  /** An error of its files, or of the store, for people. Throws all others again. */
  errorOf(error: unknown): StoreError {
    passOver(error);
    const { message } = error as Error;
    return new StoreError(`cannot use the store in ${this.#path}: ${message}`);
  }

  #pathOf(number: number): string {
    return `${this.#path}/${LOG}${number}`;
  }

  /** The highest number; 0 without a file. */
  get last(): number {
    const { files } = this.#parts;
    if (files.stat(this.#path) === null) return 0;
    return Math.max(0, ...files.readDirectory(this.#path).map(numberOf));
  }

  /**
   * The same for a caller that asks once per second. An unchanged folder is not listed,
   * because opening it wakes every process that watches it.
   */
  pollLast(): number {
    const stat = this.#parts.files.stat(this.#path);
    if (stat?.modifiedMs === undefined) return this.last;
    const stamp = `${stat.inode} ${stat.modifiedMs}`;
    const count = stamp === this.#polled.stamp ? this.#polled.count : 0;
    if (count < LISTINGS) {
      this.#polled = { stamp, count: count + 1, last: this.last };
    }
    return this.#polled.last;
  }

  /**
   * Opens the file that goes on behind another, or the last one if that is gone.
   * Makes it, with this table at its beginning, if there is none.
   * @param number of the other; 0 for the last file, whatever its number
   */
  async openAfter(number: number, image: TableImage): Promise<OpenLog> {
    makeFolder(this.#path, this.#parts);
    let next = number === 0 ? this.last : number + 1;
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      if (this.last <= number) {
        await this.#make(number + 1, image);
        next = number + 1;
      }
      const log = await this.#open(next);
      if (log !== undefined) return log;
      next = this.last;
    }
    throw new StoreError("another process keeps removing its files");
  }

  /** Resolves to `undefined` if there is no such file, or it is nobody's log. */
  async #open(number: number): Promise<OpenLog | undefined> {
    const { files } = this.#parts;
    let file: LogFile;
    try {
      file = new LogFile(files, this.#pathOf(number));
    } catch (error) {
      if (isFileError(error, "ENOENT")) return undefined;
      throw error;
    }
    try {
      // Its maker may have been killed before it came to this.
      await files.syncDirectoryInBackground(this.#path);
      // A file that others have gone on from was sealed first. One without a seal was
      // made once more: by a process that was stopped when it was about to make it, and
      // went on when it had been removed already.
      const isFollowed = this.last > number;
      const records = await file.read();
      const isSealed = records.some(({ wish }) => "seal" in wish);
      if (isSealed || !isFollowed) return { file, number, records };
    } catch (error) {
      file.close();
      throw error;
    }
    file.close();
    return undefined;
  }

  /** Does nothing if another process is faster. */
  async #make(number: number, image: TableImage): Promise<void> {
    const { files, random } = this.#parts;
    const draft = `${this.#path}/${DRAFT}${randomId(random)}`;
    try {
      const file = files.open(draft, { mode: "create-new" });
      try {
        await file.writeInBackground(encodeImage(image));
        await file.syncInBackground();
      } finally {
        file.close();
      }
      files.link(draft, this.#pathOf(number));
    } catch (error) {
      // Without the draft: the faster one has cleaned up.
      const isLate = isFileError(error, "EEXIST") ||
        isFileError(error, "ENOENT");
      if (!isLate) {
        tryRemove(files, draft);
        throw error;
      }
    }
    // Those who still read the file before keep it.
    for (const name of files.readDirectory(this.#path)) {
      const isOld = numberOf(name) > 0 && numberOf(name) < number - 1;
      if (isOld || name.startsWith(DRAFT)) {
        tryRemove(files, `${this.#path}/${name}`);
      }
    }
  }
}

/**
 * Makes the folder, unless it is there. Throws `FileError`
 * or {@linkcode StoreError}.
 */
export function makeFolder(
  path: string,
  { files, isOwn }: Pick<FolderParts, "files" | "isOwn">,
): void {
  const parent = directoryOf(path);
  // One that is missing may be of a disk that is not mounted yet.
  if (files.stat(parent) === null) {
    throw new StoreError(`the directory ${parent} does not exist`);
  }
  try {
    makeDurableDirectory(files, path, isOwn);
  } catch (error) {
    if (!isFileError(error, "EPERM")) throw error;
    throw new StoreError(
      "it must be owned by this user and inaccessible to other users",
    );
  }
}

/** Removes a file that is in nobody's way: another process may have done it, or the next one will. */
export function tryRemove(files: Files, path: string): void {
  try {
    files.remove(path);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
  }
}

/** 0 for what is no file of the log. */
function numberOf(name: string): number {
  const digits = name.startsWith(LOG) ? name.slice(LOG.length) : "";
  return /^\d+$/.test(digits) ? Number(digits) : 0;
}

function isFileError(error: unknown, code: string): boolean {
  return error instanceof FileError && error.code === code;
}

/** Throws errors of the program again; those of files and of the store are no surprise. */
export function passOver(error: unknown): void {
  const isExpected = error instanceof FileError || error instanceof StoreError;
  if (!isExpected) throw error;
}
