/** The directory of an append-only file: manifest and files, on the disk. */

import { assert } from "../../base/assert.ts";
import { FileError, fileErrorText } from "../../base/file_error.ts";
import type { Files, OpenFile } from "../../base/interfaces.ts";
import type { MessageLog } from "../../monitoring/log/log.ts";
import { Manifest, ManifestError } from "./manifest.ts";
import {
  makeDurableDirectory,
  replaceFile,
  writeSynced,
} from "../../base/replace_file.ts";

/** Where to write lines for people. */
export type AofLog = Pick<MessageLog, "debug" | "notice" | "warning">;

/** The options it obeys; read whenever they matter. */
export interface DirectorySettings {
  readonly appenddirname: string;
  readonly appendfilename: string;
  readonly aofDisableAutoGc: boolean;
}

/** Dependencies of a directory. */
export interface DirectoryParts {
  readonly files: Files;
  readonly log: AofLog;
  readonly settings: DirectorySettings;
}

/** The append-only file cannot be read or written at all; the log has the reason. */
export class AofError extends Error {}

/** Process, and number there, of a base on its way. */
const TEMPORARY_SUFFIX = /^\d+-\d+\.aof$/;

/** Behind the prefix of a base or an incremental file. */
const LOG_SUFFIX = /^\d+\.(?:base\.rdb|base\.aof|incr\.aof)$/;

/** Name of the file that a server locks which writes files of this name. */
export function lockName(prefix: string): string {
  return `${prefix}.lock`;
}

/** Locks, lists, renames and deletes the files of one log. */
export class AofDirectory {
  readonly files: Files;
  readonly log: AofLog;
  readonly #settings: DirectorySettings;
  /** As it is on the disk. */
  manifest = new Manifest();
  /** Its files may have data that were never loaded, so a new log must not delete them. */
  hasUnreadData = false;
  #lock: OpenFile | undefined = undefined;
  /** Working directory in which it is locked: all paths are relative. */
  #home = "";

  constructor(parts: DirectoryParts) {
    this.files = parts.files;
    this.log = parts.log;
    this.#settings = parts.settings;
  }

  /** The name that all files begin with. */
  get prefix(): string {
    return this.#settings.appendfilename;
  }

  /** Path of one of its files. */
  path(name: string): string {
    return `${this.#settings.appenddirname}/${name}`;
  }

  /** Path of a file that is to become a base. */
  temporaryPath(suffix: string): string {
    return this.path(`${this.#temporaryPrefix}${suffix}.aof`);
  }

  get #temporaryPrefix(): string {
    return `temp-rewriteaof-bg-${this.prefix}-`;
  }

  get #manifestPath(): string {
    return this.path(`${this.prefix}.manifest`);
  }

  /**
   * Keeps other servers out, until `unlock` or the end of the process: two that
   * write the same files would take each other's for superseded. Some with other
   * names may be in the same directory. Makes it, if it is not there. Throws
   * `AofError`.
   */
  lock(): void {
    if (this.#lock !== undefined) return;
    this.make();
    const path = this.path(lockName(this.prefix));
    let file: OpenFile | undefined = undefined;
    let isFree = true;
    try {
      file = this.files.open(path, { mode: "append" });
      isFree = file.tryLock();
    } catch (error) {
      // Such as a network's file system without locks, or a full one.
      this.log.warning(
        `Cannot lock ${path}; make sure that no other server uses these files: ${
          fileErrorText(error)
        }`,
      );
    }
    if (!isFree) {
      file?.close();
      this.fail(
        `The append-only file ${this.prefix} in ${this.#settings.appenddirname} is in use by another server. Give each server its own 'dir', 'appenddirname' or 'appendfilename'.`,
      );
    }
    this.#lock = file;
    this.#home = this.files.currentDirectory();
    this.#removeTemporary();
  }

  /** Locks it for a new base while no log is open. Throws `AofError`. */
  claim(): void {
    if (this.#lock === undefined) this.make(true);
    this.lock();
    // Another server may have written there meanwhile.
    this.readManifest();
    if (this.hasUnreadData) this.setAside("was not loaded at the start");
    this.hasUnreadData = false;
  }

  unlock(): void {
    this.#lock?.close();
    this.#lock = undefined;
  }

  /** Whether the working directory is another one than when it was locked. */
  get isElsewhere(): boolean {
    return this.#lock !== undefined &&
      this.#home !== this.files.currentDirectory();
  }

  /** They take up room, of which there may be none. */
  #removeTemporary(): void {
    for (const name of this.files.readDirectory(this.#settings.appenddirname)) {
      if (!name.startsWith(this.#temporaryPrefix)) continue;
      const suffix = name.slice(this.#temporaryPrefix.length);
      if (TEMPORARY_SUFFIX.test(suffix)) this.remove(this.path(name));
    }
  }

  /** Reads the manifest, if there is one, and moves an old single file in. Throws `AofError`. */
  load(): void {
    this.hasUnreadData = false;
    this.readManifest();
    if (this.#isSingleFile()) this.#upgrade();
  }

  /** Reads the manifest, if there is one. Throws `AofError`. */
  readManifest(): void {
    this.manifest = new Manifest();
    const { appenddirname } = this.#settings;
    if (!this.#isDirectory(appenddirname)) {
      this.log.debug(`The AOF directory ${appenddirname} doesn't exist`);
    } else if (this.files.stat(this.#manifestPath) === null) {
      this.log.debug(
        `The AOF manifest file ${this.prefix}.manifest doesn't exist`,
      );
    } else this.manifest = this.#read();
  }

  #read(): Manifest {
    const bytes = this.attempt(
      `Cannot read the AOF manifest ${this.#manifestPath}`,
      () => this.files.readFile(this.#manifestPath),
    );
    try {
      return Manifest.parse(bytes);
    } catch (error) {
      if (!(error instanceof ManifestError)) throw error;
      this.log.warning("*** FATAL AOF MANIFEST FILE ERROR ***");
      if (error.lineNumber > 0) {
        this.log.warning(
          `Reading the manifest file, at line ${error.lineNumber}`,
        );
        this.log.warning(`>>> '${error.line}'`);
      }
      return this.fail(error.message);
    }
  }

  /** Logs the message, and throws it as an `AofError`. */
  fail(message: string): never {
    this.log.warning(message);
    throw new AofError(message);
  }

  /** Runs an operation on files. If that throws, it fails with the problem and its cause. */
  attempt<Result>(problem: string, operation: () => Result): Result {
    try {
      return operation();
    } catch (error) {
      this.fail(`${problem}: ${fileErrorText(error)}`);
    }
  }

  #isDirectory(path: string): boolean {
    return this.files.stat(path)?.isDirectory ?? false;
  }

  /** Whether the manifest is gone, or a file that it names. */
  get lacksFiles(): boolean {
    try {
      return this.files.stat(this.#manifestPath) === null ||
        this.manifest.files.some(({ name }) => !this.exists(name));
    } catch (error) {
      // Writes and syncs report the failures of the disk.
      if (!(error instanceof FileError)) throw error;
      return false;
    }
  }

  exists(name: string): boolean {
    return this.files.stat(this.path(name)) !== null;
  }

  /**
   * Whether there is an append-only file of Redis before 7.0 beside the
   * directory, which has not been moved into it, or not completely.
   */
  #isSingleFile(): boolean {
    const { appendfilename, appenddirname } = this.#settings;
    if (!(this.files.stat(appendfilename)?.isFile ?? false)) return false;
    const { manifest } = this;
    return !this.#isDirectory(appenddirname) || manifest.isEmpty ||
      (manifest.base?.name === appendfilename && manifest.incr.length === 0 &&
        !this.exists(appendfilename));
  }

  /** Makes a single file the base. Each step may be the last one: it is begun again. */
  #upgrade(): void {
    const { appendfilename, appenddirname } = this.#settings;
    this.make();
    this.persist(Manifest.ofSingleFile(appendfilename));
    const problem =
      `Cannot move the single-file AOF ${appendfilename} to ${appenddirname}`;
    this.attempt(problem, () => {
      this.files.rename(appendfilename, this.path(appendfilename));
      this.files.syncDirectory(appenddirname);
    });
    this.log.notice(
      `Moved the single-file AOF ${appendfilename} to ${appenddirname}, with a manifest.`,
    );
  }

  /**
   * Renames the files of a log whose manifest is missing, because a new log would
   * overwrite them or append to them. Throws `AofError`.
   */
  setOrphansAside(): void {
    if (this.manifest.isEmpty) this.setAside("is missing");
  }

  /**
   * Renames files with data that follow the manifest's last one, as when it was truncated.
   * The log would append to them or overwrite them. Throws `AofError`.
   */
  setUnlistedAside(): void {
    const { files, history, incrSequence } = this.manifest;
    const listed = new Set([...files, ...history].map(({ name }) => name));
    this.#renameToOrphans(
      "lacks the end of the log",
      (names) =>
        names.filter((name) =>
          name.endsWith(".incr.aof") && !listed.has(name) &&
          Number.parseInt(name.slice(this.prefix.length + 1)) > incrSequence &&
          this.sizeOf(name) > 0
        ),
    );
  }

  /** Renames the files of the log, and leaves it empty. Throws `AofError`. */
  setAside(reason: string): void {
    this.#renameToOrphans(reason, (names) => {
      if (!this.manifest.isEmpty) return [`${this.prefix}.manifest`, ...names];
      // A base alone is left by a first start that was interrupted.
      return names.some((name) => name.endsWith(".incr.aof")) ? names : [];
    });
    this.manifest = new Manifest();
  }

  /** `select` is given the names of all bases and incremental files. */
  #renameToOrphans(
    reason: string,
    select: (names: string[]) => string[],
  ): void {
    const { appenddirname } = this.#settings;
    const start = `${this.prefix}.`;
    this.attempt(`Cannot set aside the AOF files in ${appenddirname}`, () => {
      const names = select(
        this.files.readDirectory(appenddirname).filter((name) =>
          name.startsWith(start) && LOG_SUFFIX.test(name.slice(start.length))
        ),
      );
      if (names.length === 0) return;
      let suffix = ".orphaned";
      while (names.some((name) => this.exists(name + suffix))) suffix += "~";
      // The incremental files go last, so an interruption leaves them to be found.
      names.sort((a, b) =>
        Number(a.endsWith(".incr.aof")) - Number(b.endsWith(".incr.aof"))
      );
      for (const name of names) {
        this.files.rename(this.path(name), this.path(name + suffix));
      }
      this.files.syncDirectory(appenddirname);
      this.log.warning(
        `The AOF manifest ${this.#manifestPath} ${reason}, so these files are not loaded, and were renamed to *${suffix}: ${
          names.join(", ")
        }`,
      );
    });
  }

  /**
   * Makes the directory, if it is not there. Throws `AofError`.
   *
   * @param isRunning the server has started, so the error gives no advice for a start
   */
  make(isRunning = false): void {
    const { appenddirname } = this.#settings;
    if (this.#isDirectory(appenddirname)) return;
    try {
      makeDurableDirectory(this.files, appenddirname);
    } catch (error) {
      const advice = isRunning
        ? "Check that 'dir' is writable and has no file of that name."
        : `Set 'dir' to a writable directory, or 'save ""' to keep the data in memory only.`;
      this.fail(
        `Can't open or create append-only dir ${appenddirname}: ${
          fileErrorText(error)
        }. ${advice}`,
      );
    }
  }

  /** Replaces the manifest on the disk at once; it counts from then on. Throws `AofError`. */
  persist(manifest: Manifest): void {
    const path = this.#manifestPath;
    const temporary = { path: this.path(`temp-${this.prefix}.manifest`) };
    this.attempt(
      `Can't replace the AOF manifest file ${path}`,
      () => replaceFile(this.files, path, manifest.format(), temporary),
    );
    this.manifest = manifest;
  }

  /**
   * The first part of `persist` while the process goes on: `activate` can be
   * called then. Throws `AofError`.
   */
  async prepare(
    manifest: Manifest,
    path: string = this.#preparedPath,
  ): Promise<void> {
    try {
      await writeSynced(this.files, path, manifest.format());
      // The files that it names must be there before it counts.
      await this.files.syncDirectoryInBackground(
        this.#settings.appenddirname,
      );
    } catch (error) {
      this.fail(
        `Cannot write the new AOF manifest ${path}: ${fileErrorText(error)}`,
      );
    }
  }

  get #preparedPath(): string {
    return this.path(`temp-next-${this.prefix}.manifest`);
  }

  /** Has the prepared manifest count from now on; it is on the disk when this resolves. */
  activate(
    manifest: Manifest,
    path: string = this.#preparedPath,
  ): Promise<void> {
    const { files } = this;
    // With a second name, the old file's blocks are not freed on this thread. That
    // waits for the device on a file system that discards them.
    const old = this.path(`temp-old-${this.prefix}.manifest`);
    try {
      files.link(this.#manifestPath, old);
    } catch {
      // There is no manifest yet, or the file system has no links.
    }
    try {
      files.rename(path, this.#manifestPath);
    } catch (error) {
      this.#removeInBackground(old);
      throw error;
    }
    this.manifest = manifest;
    return files.syncDirectoryInBackground(this.#settings.appenddirname)
      .finally(() => this.#removeInBackground(old));
  }

  /** Bytes of a file; -1 if it is not there. */
  sizeOf(name: string): number {
    return this.files.stat(this.path(name))?.sizeBytes ?? -1;
  }

  /** Deletes what is superseded. That it fails does no harm: it is logged, and tried again. */
  removeHistory(): void {
    const history = this.#historyToRemove();
    if (history.length === 0) return;
    for (const { name } of history) {
      this.log.notice(`Removing the history file ${name} in the background`);
      this.remove(this.path(name));
    }
    try {
      this.persist(this.manifest.withoutHistory());
    } catch (error) {
      if (!(error instanceof AofError)) throw error;
    }
  }

  #historyToRemove(): Manifest["history"] {
    const { history } = this.manifest;
    if (this.#settings.aofDisableAutoGc || history.length === 0) return [];
    assert(!this.hasUnreadData, "an AOF is deleted that was never loaded");
    return history;
  }

  /**
   * `removeHistory` while the process goes on. It stops when its rewrite is aborted,
   * because the next one prepares its manifest under the same name.
   */
  async removeHistoryInBackground(isAborted: () => boolean): Promise<void> {
    if (isAborted() || this.#historyToRemove().length === 0) return;
    const { manifest } = this;
    for (const { name } of manifest.history) {
      this.log.notice(`Removing the history file ${name} in the background`);
      await this.#removeInBackground(this.path(name));
      if (isAborted()) return;
    }
    const next = manifest.withoutHistory();
    try {
      await this.prepare(next);
      // If there is another one by now, the next rewrite tries again.
      if (this.manifest === manifest && !isAborted()) await this.activate(next);
    } catch (error) {
      if (error instanceof AofError) return;
      this.log.warning(
        `Cannot remove deleted files from the AOF manifest: ${
          fileErrorText(error)
        }`,
      );
    }
  }

  /** Deletes a file that may not be there. */
  remove(path: string): void {
    try {
      this.files.remove(path);
    } catch (error) {
      this.#noteNotRemoved(path, error);
    }
  }

  /** `remove` while the process goes on. */
  #removeInBackground(path: string): Promise<void> {
    return this.files.removeInBackground(path).catch((error) =>
      this.#noteNotRemoved(path, error)
    );
  }

  #noteNotRemoved(path: string, error: unknown): void {
    if ((error as { code?: string }).code === "ENOENT") return;
    this.log.warning(`Unable to remove ${path}: ${fileErrorText(error)}`);
  }
}
