/** An archive in a directory. An object is written under another name, synced and renamed. */

import { FileError } from "../../../base/file_error.ts";
import type { Files } from "../../../base/interfaces.ts";
import { directoryOf } from "../../../base/path.ts";
import {
  makeDurablePath,
  replaceFileInBackground,
} from "../../../base/replace_file.ts";
import { sleep } from "../../../base/sleep.ts";
import { Refusal, StorageError } from "../errors.ts";
import { type Lock, lockedText, type Storage } from "./storage.ts";

const LOCK_FILE = "lock";
const TEMPORARY_FOLDER = "incomplete";
/** A backup holds all data of the server. */
const OWNER_ONLY = 0o600;

function isAbsent(error: unknown): boolean {
  return error instanceof FileError && error.code === "ENOENT";
}

/** Objects as files. */
export class DirectoryStorage implements Storage {
  readonly location: string;
  readonly #files: Files;
  #temporaryCount = 0;

  constructor(files: Files, directory: string) {
    this.#files = files;
    this.location = directory;
  }

  async #guarded<Result>(run: () => Result | Promise<Result>): Promise<Result> {
    try {
      return await run();
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      throw new StorageError(`Cannot use ${error.path}: ${error.message}`);
    }
  }

  /** Creates a folder of the archive. The root is not created again if it has been unmounted. */
  #makeFolder(path: string): void {
    const files = this.#files;
    if (path.length <= this.location.length || files.stat(path)) return;
    this.#makeFolder(directoryOf(path));
    files.makeDirectory(path);
    files.syncDirectory(directoryOf(path));
  }

  put(name: string, bytes: Uint8Array<ArrayBuffer>): Promise<void> {
    const path = `${this.location}/${name}`;
    const folder = `${this.location}/${TEMPORARY_FOLDER}`;
    const temporary = `${folder}/${++this.#temporaryCount}`;
    return this.#guarded(async () => {
      this.#makeFolder(folder);
      this.#makeFolder(directoryOf(path));
      await replaceFileInBackground(this.#files, path, bytes, {
        path: temporary,
        permissions: OWNER_ONLY,
      });
    });
  }

  get(name: string): Promise<Uint8Array | undefined> {
    return this.#guarded(async () => {
      // Signals are handled in between.
      await sleep(0);
      try {
        return this.#files.readFile(`${this.location}/${name}`);
      } catch (error) {
        if (isAbsent(error)) return undefined;
        throw error;
      }
    });
  }

  list(folder: string): Promise<string[]> {
    return this.#guarded(() => [...this.#walk(folder)]);
  }

  *#walk(folder: string): Generator<string> {
    const files = this.#files;
    const path = `${this.location}/${folder}`;
    if (files.stat(path) === null) return;
    for (const entry of files.readDirectory(path)) {
      const name = folder + entry;
      if ([LOCK_FILE, TEMPORARY_FOLDER, "lost+found"].includes(name)) continue;
      // A file that has just been replaced is listed, because its successor is not.
      if (files.stat(path + entry)?.isDirectory) yield* this.#walk(`${name}/`);
      else yield name;
    }
  }

  remove(name: string): Promise<void> {
    return this.#guarded(async () => {
      try {
        await this.#files.removeInBackground(`${this.location}/${name}`);
      } catch (error) {
        if (!isAbsent(error)) throw error;
      }
    });
  }

  /** The kernel releases the lock when the process ends, however it does. */
  lock(): Promise<Lock> {
    const files = this.#files;
    return this.#guarded(async () => {
      makeDurablePath(files, this.location);
      const file = files.open(`${this.location}/${LOCK_FILE}`, {
        mode: "append",
      });
      if (!file.tryLock()) {
        file.close();
        throw new Refusal(lockedText(this.location));
      }
      for (const name of await this.list(`${TEMPORARY_FOLDER}/`)) {
        await this.remove(name);
      }
      return {
        confirm: () => Promise.resolve(),
        setIdle: () => {},
        release: () => Promise.resolve(file.close()),
      };
    });
  }
}
