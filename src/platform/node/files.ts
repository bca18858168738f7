/** Files: those of `node:fs` behind the interfaces of base. */

import fs from "node:fs";
import { resolve } from "node:path";
import { FileError } from "../../base/file_error.ts";
import type {
  DirectoryWatch,
  Files,
  FileStat,
  OpenFile,
  OpenOptions,
  PositionedFile,
  ReadableFile,
} from "../../base/interfaces.ts";
import {
  attempt,
  attemptLater,
  DescriptorFile,
  promised,
  toFileStat,
} from "../_descriptor_file.ts";
import { ignoreUnsupportedSync } from "../_directory_sync.ts";
import {
  inheritAccess,
  linkTarget,
  newDirectoryMode,
  newFileMode,
} from "../_file_modes.ts";
import { freeBytesAt } from "../_free_space.ts";
import { followLink, standardFile } from "../_standard_files.ts";
import {
  AppendFile,
  type Descriptor,
  type DescriptorFlags,
} from "../append_file.ts";
import { driveCacheFlusher } from "./drive_cache.ts";
import { FileLock } from "./file_lock.ts";
import * as streams from "./standard_streams.ts";

const flushDriveCache = driveCacheFlusher();

/** An open file by its descriptor, for each way to use one. */
class NodeFile extends DescriptorFile implements Descriptor, ReadableFile {
  /** Of the next bytes that are read, for whoever does not say. */
  #offset = 0;
  readonly #lock = new FileLock();
  /** It was opened without `O_APPEND`, so each write must say where the end is. */
  findsEnd = false;

  get #position(): number | null {
    return this.findsEnd ? fs.fstatSync(this.descriptor).size : null;
  }

  read(bytes: Uint8Array): number {
    const count = attempt(
      this.path,
      () => fs.readSync(this.descriptor, bytes, 0, bytes.length, this.#offset),
    );
    this.#offset += count;
    return count;
  }

  seek(offset: number): void {
    this.#offset = offset;
  }

  write(bytes: Uint8Array): number {
    return attempt(
      this.path,
      () =>
        fs.writeSync(this.descriptor, bytes, 0, bytes.length, this.#position),
    );
  }

  writeInBackground(bytes: Uint8Array<ArrayBuffer>): Promise<number> {
    return attemptLater(
      this.path,
      () =>
        promised((tell) =>
          fs.write(
            this.descriptor,
            bytes,
            0,
            bytes.length,
            this.#position,
            tell,
          )
        ),
    );
  }

  truncate(bytes: number): void {
    attempt(this.path, () => fs.ftruncateSync(this.descriptor, bytes));
  }

  tryLock(): boolean {
    return this.#lock.tryLock(this.descriptor, this.stat(), this.path);
  }

  override close(): void {
    this.#lock.release();
    super.close();
  }

  sync(): void {
    attempt(this.path, () => {
      fs.fsyncSync(this.descriptor);
      flushDriveCache(this.descriptor);
    });
  }

  syncInBackground(): Promise<void> {
    return attemptLater(this.path, async () => {
      await promised((tell) =>
        fs.fdatasync(this.descriptor, (e) => tell(e, undefined))
      );
      flushDriveCache(this.descriptor);
    });
  }
}

/** Windows cannot truncate a file that is open for appending. A shared one is never cut back. */
function openToAppend(
  path: string,
  { create, createNew, mode }: DescriptorFlags,
  isShared: boolean,
): NodeFile {
  const { O_APPEND, O_CREAT, O_EXCL, O_WRONLY } = fs.constants;
  const findsEnd = process.platform === "win32" && !isShared;
  const flags = O_WRONLY | (findsEnd ? 0 : O_APPEND) |
    (create || createNew ? O_CREAT : 0) | (createNew ? O_EXCL : 0);
  return Object.assign(new NodeFile(path, flags, mode), { findsEnd });
}

/**
 * The real file system. It has a current directory of its own, because a thread of
 * Node.js may not change that of the process.
 */
export class NodeFiles implements Files {
  #directory: string;

  constructor(directory: string = process.cwd()) {
    this.#directory = directory;
  }

  readFile(path: string): Uint8Array {
    return attempt(path, () => fs.readFileSync(this.#at(path)));
  }

  readDirectory(path: string): string[] {
    return attempt(path, () => fs.readdirSync(this.#at(path)));
  }

  stat(path: string): FileStat | null {
    return standardFile(path, streams)?.stat() ?? attempt(path, () => {
      const info = fs.statSync(this.#at(path), { throwIfNoEntry: false });
      return info === undefined ? null : toFileStat(info);
    });
  }

  open(path: string, options: OpenOptions): OpenFile {
    const target = options.isShared ? followLink(this.#at(path)) : path;
    const { permissions = newFileMode(this.#at(path)) } = options;
    return standardFile(target, streams) ?? AppendFile.open(
      { ...options, permissions },
      (flags) => openToAppend(this.#at(path), flags, options.isShared ?? false),
    );
  }

  openToRead(path: string): ReadableFile {
    return new NodeFile(this.#at(path), "r");
  }

  openPositioned(path: string): PositionedFile {
    return new NodeFile(this.#at(path), "r");
  }

  link(existing: string, name: string): void {
    attempt(existing, () => fs.linkSync(this.#at(existing), this.#at(name)));
  }

  linkTarget(path: string): string | undefined {
    return linkTarget(this.#at(path));
  }

  rename(from: string, to: string): void {
    inheritAccess(this.#at(from), this.#at(to));
    attempt(from, () => fs.renameSync(this.#at(from), this.#at(to)));
  }

  renameInBackground(from: string, to: string): Promise<void> {
    inheritAccess(this.#at(from), this.#at(to));
    return attemptLater(
      from,
      () => fs.promises.rename(this.#at(from), this.#at(to)),
    );
  }

  remove(path: string): void {
    attempt(path, () => removeEntry(this.#at(path)));
  }

  removeInBackground(path: string): Promise<void> {
    return attemptLater(path, () => fs.promises.unlink(this.#at(path)));
  }

  freeBytes(path: string): number | undefined {
    return freeBytesAt(this.#at(path));
  }

  truncate(path: string, bytes: number): void {
    attempt(path, () => fs.truncateSync(this.#at(path), bytes));
  }

  makeDirectory(path: string): void {
    const mode = newDirectoryMode(this.#at(path));
    attempt(
      path,
      () => fs.mkdirSync(this.#at(path), { recursive: true, mode }),
    );
  }

  makeOwnDirectory(path: string): void {
    attempt(path, () => {
      try {
        fs.mkdirSync(this.#at(path), { mode: 0o700 });
      } catch (error) {
        if ((error as { code?: string }).code !== "EEXIST") throw error;
      }
      // Not what a link leads to: that may be somebody else's choice.
      const info = fs.lstatSync(this.#at(path));
      const isOwn = info.isDirectory() && info.uid === process.getuid?.() &&
        (info.mode & 0o077) === 0;
      if (!isOwn) throw new FileError("EPERM", path);
    });
  }

  watchDirectory(
    path: string,
    onChange: () => void,
  ): DirectoryWatch | undefined {
    try {
      const watcher = fs.watch(this.#at(path), () => onChange());
      watcher.on("error", () => {});
      return watcher;
    } catch {
      // The system lets a user watch only so many.
      return undefined;
    }
  }

  syncDirectory(path: string): void {
    const directory = new NodeFile(this.#at(path), "r");
    try {
      directory.sync();
    } catch (error) {
      ignoreUnsupportedSync(error);
    } finally {
      directory.close();
    }
  }

  async syncDirectoryInBackground(path: string): Promise<void> {
    const directory = new NodeFile(this.#at(path), "r");
    try {
      await directory.syncInBackground().catch(ignoreUnsupportedSync);
    } finally {
      directory.close();
    }
  }

  currentDirectory(): string {
    return this.#directory;
  }

  changeDirectory(path: string): void {
    attempt(path, () => {
      const directory = this.#at(path);
      if (!fs.statSync(directory).isDirectory()) {
        throw new FileError("ENOTDIR", path);
      }
      this.#directory = directory;
    });
  }

  #at(path: string): string {
    return resolve(this.#directory, path);
  }
}

/** As of Deno: files, and directories that are empty. */
function removeEntry(path: string): void {
  if (fs.lstatSync(path).isDirectory()) fs.rmdirSync(path);
  else fs.unlinkSync(path);
}
