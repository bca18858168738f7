/** Atomic, durable replacement of a file: write a temporary one, sync it, and rename it. */

import { assert } from "./assert.ts";
import type { Files, OpenFile, OpenOptions } from "./interfaces.ts";
import { directoryOf } from "./path.ts";

/** The temporary file: by default the path with `.new`, truncated if it exists. */
export interface Temporary extends Partial<OpenOptions> {
  readonly path?: string;
}

/** The bytes of a file, or a function that writes them. */
type Content = Uint8Array | ((file: OpenFile) => void);

/**
 * Returns when the new content would survive a power cut. A symbolic link stays, and its
 * target is replaced. Throws `FileError`.
 */
export function replaceFile(
  files: Files,
  path: string,
  content: Content,
  temporary?: Temporary,
): void {
  replaceAndKeepOpen(files, path, content, temporary).close();
}

/** `replaceFile` for a file that must stay open, such as one that holds a lock. */
export function replaceAndKeepOpen(
  files: Files,
  name: string,
  content: Content,
  { path: temporaryName = `${name}.new`, ...options }: Temporary = {},
): OpenFile {
  const path = files.linkTarget?.(name) ?? name;
  // The target may be on another file system.
  const temporary = path === name
    ? temporaryName
    : `${directoryOf(path)}/${temporaryName.split(/[\\/]/).at(-1)}`;
  const file = files.open(temporary, { mode: "truncate", ...options });
  try {
    if (typeof content === "function") content(file);
    else file.write(content);
    file.sync();
    files.rename(temporary, path);
    files.syncDirectory(directoryOf(path));
    return file;
  } catch (error) {
    try {
      file.close();
      files.remove(temporary);
    } catch {
      // The first failure is the one to report.
    }
    throw error;
  }
}

/**
 * Creates a directory unless it exists, so that a power cut does not take it away
 * with the synced files inside. Throws `FileError`.
 *
 * @param isOwn only this user may use the directory itself
 */
export function makeDurableDirectory(
  files: Files,
  path: string,
  isOwn = false,
): void {
  const isNew = files.stat(path) === null;
  if (isOwn) files.makeOwnDirectory(path);
  else files.makeDirectory(path);
  if (isNew) files.syncDirectory(directoryOf(path));
}

/** {@linkcode makeDurableDirectory} that also creates the directories above it. */
export function makeDurablePath(files: Files, path: string): void {
  const parent = directoryOf(path);
  if (parent !== path && files.stat(parent) === null) {
    makeDurablePath(files, parent);
  }
  makeDurableDirectory(files, path);
}

/** Creates a new file at a path, and resolves when these bytes of it are on the disk. */
export async function writeSynced(
  files: Files,
  path: string,
  bytes: Uint8Array<ArrayBuffer>,
): Promise<void> {
  // An abandoned write to the old file may still arrive.
  if (files.stat(path) !== null) files.remove(path);
  const file = files.open(path, { mode: "truncate" });
  try {
    await file.writeInBackground(bytes);
    await file.syncInBackground();
  } finally {
    file.close();
  }
}

/** `replaceFile` while the process continues. */
export async function replaceFileInBackground(
  files: Files,
  path: string,
  bytes: Uint8Array<ArrayBuffer>,
  temporary?: Temporary,
): Promise<void> {
  const replacement = new Replacement(files, path, temporary);
  try {
    await replacement.syncInBackground([bytes]);
    await replacement.renameInBackground();
  } catch (error) {
    replacement.discard();
    throw error;
  }
  await files.syncDirectoryInBackground(directoryOf(path));
}

/** The written bytes after which an incremental sync begins (Redis: REDIS_AUTOSYNC_BYTES). */
const SYNC_BYTES = 4 * 1024 * 1024;

/**
 * A replacement that takes several steps, or may be given up: write, sync, and rename or
 * discard. The caller syncs the directory. Methods throw `FileError`.
 */
export class Replacement {
  readonly #files: Files;
  readonly #path: string;
  readonly #temporary: string;
  readonly #file: OpenFile;
  readonly #syncsIncrementally: boolean;
  #unsyncedBytes = 0;
  #syncing: Promise<void> | undefined = undefined;
  #syncError: unknown = undefined;
  #isClosed = false;
  #isSynced = false;

  /** @param syncsIncrementally syncs while it is written, so that the last sync is short */
  constructor(
    files: Files,
    path: string,
    { path: temporary = `${path}.new`, ...options }: Temporary = {},
    syncsIncrementally = false,
  ) {
    this.#files = files;
    this.#path = path;
    this.#temporary = temporary;
    this.#file = files.open(temporary, { mode: "truncate", ...options });
    this.#syncsIncrementally = syncsIncrementally;
  }

  tryLock(): boolean {
    return this.#file.tryLock();
  }

  write(bytes: Uint8Array): void {
    this.#file.write(bytes);
    this.#noteWritten(bytes.length);
  }

  async writeInBackground(bytes: Uint8Array<ArrayBuffer>): Promise<void> {
    await this.#file.writeInBackground(bytes);
    this.#noteWritten(bytes.length);
  }

  #noteWritten(bytes: number): void {
    if (!this.#syncsIncrementally || this.#isClosed) return;
    this.#unsyncedBytes += bytes;
    if (this.#syncError !== undefined) throw this.#syncError;
    if (this.#syncing !== undefined || this.#unsyncedBytes < SYNC_BYTES) return;
    this.#unsyncedBytes = 0;
    this.#syncing = this.#file.syncInBackground()
      .catch((error) => void (this.#syncError = error))
      .then(() => this.#syncing = undefined);
  }

  /** Writes the last bytes, and closes the file when all are on the disk. */
  sync(rest: Iterable<Uint8Array>): void {
    for (const bytes of rest) this.#file.write(bytes);
    // The kernel reports a failed write only once, so another sync would succeed.
    if (this.#syncError !== undefined) throw this.#syncError;
    this.#file.sync();
    this.#close();
    this.#isSynced = true;
  }

  /** `sync` while the process continues; false if the file was discarded meanwhile. */
  async syncInBackground(
    rest: Iterable<Uint8Array<ArrayBuffer>>,
  ): Promise<boolean> {
    for (const bytes of rest) {
      await this.writeInBackground(bytes);
      if (this.#isClosed) return false;
    }
    await this.#syncing;
    if (this.#syncError !== undefined) throw this.#syncError;
    await this.#file.syncInBackground();
    if (this.#isClosed) return false;
    this.#close();
    this.#isSynced = true;
    return true;
  }

  rename(): void {
    assert(this.#isSynced, "only a synced file replaces another");
    this.#files.rename(this.#temporary, this.#path);
  }

  renameInBackground(): Promise<void> {
    assert(this.#isSynced, "only a synced file replaces another");
    return this.#files.renameInBackground(this.#temporary, this.#path);
  }

  /** Removes the temporary file, and throws nothing. */
  discard(): void {
    try {
      this.#close();
      this.#files.remove(this.#temporary);
    } catch {
      // A file that cannot be removed now is overwritten next time.
    }
  }

  #close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#file.close();
  }
}
