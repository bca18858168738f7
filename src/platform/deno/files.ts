/** Deno's files behind the interfaces of base. */

import fs from "node:fs";
import { FileError } from "../../base/file_error.ts";
import type {
  CachedRead,
  DirectoryWatch,
  DirectWrite,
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
  toFileError,
} from "../_descriptor_file.ts";
import { ignoreUnsupportedSync } from "../_directory_sync.ts";
import {
  inheritAccess,
  linkTarget,
  newDirectoryMode,
  newFileMode,
} from "../_file_modes.ts";
import { freeBytesAt } from "../_free_space.ts";
import { type Bind, LockSocket } from "../_lock_socket.ts";
import { followLink, standardFile } from "../_standard_files.ts";
import { AppendFile, type Descriptor } from "../append_file.ts";
import * as streams from "./standard_streams.ts";

function toFileStat(info: Deno.FileInfo): FileStat {
  return {
    isFile: info.isFile,
    isDirectory: info.isDirectory,
    sizeBytes: info.size,
    device: info.dev,
    inode: info.ino ?? 0,
    ...info.mtime !== null && { modifiedMs: info.mtime.getTime() },
  };
}

const bind: Bind = (name) => {
  const listeners: Deno.Listener[] = [];
  const close = (): void => listeners.forEach((one) => one.close());
  try {
    for (const path of [name, `${name}\0`]) {
      listeners.push(Deno.listen({ transport: "unix", path }));
    }
    return { close };
  } catch (error) {
    close();
    if (error instanceof Deno.errors.AddrInUse) return "held";
    throw error;
  }
};

/** An open file of Deno's, for writing or for reading in order. */
class DenoFile implements Descriptor, ReadableFile {
  readonly #file: Deno.FsFile;
  readonly #path: string;
  readonly #lockSocket = new LockSocket(bind);

  constructor(file: Deno.FsFile, path: string) {
    this.#file = file;
    this.#path = path;
  }

  write(bytes: Uint8Array): number {
    return attempt(this.#path, () => this.#file.writeSync(bytes));
  }

  writeInBackground(bytes: Uint8Array<ArrayBuffer>): Promise<number> {
    return attemptLater(this.#path, () => this.#file.write(bytes));
  }

  truncate(bytes: number): void {
    attempt(this.#path, () => this.#file.truncateSync(bytes));
  }

  tryLock(): boolean {
    if (!attempt(this.#path, () => this.#file.tryLockSync(true))) return false;
    if (this.#lockSocket.take(this.stat()) !== false) return true;
    this.#file.unlockSync();
    return false;
  }

  sync(): void {
    attempt(this.#path, () => this.#file.syncSync());
  }

  syncInBackground(): Promise<void> {
    return attemptLater(this.#path, () => this.#file.syncData());
  }

  read(bytes: Uint8Array): number {
    return attempt(this.#path, () => this.#file.readSync(bytes) ?? 0);
  }

  seek(offset: number): void {
    attempt(
      this.#path,
      () => void this.#file.seekSync(offset, Deno.SeekMode.Start),
    );
  }

  stat(): FileStat {
    return attempt(this.#path, () => toFileStat(this.#file.statSync()));
  }

  close(): void {
    this.#lockSocket.release();
    attempt(this.#path, () => this.#file.close());
  }
}

/** A file whose writes avoid the runtime, which takes longer than the kernel and hides its descriptor. */
class BusyFile extends DenoFile {
  readonly #write: DirectWrite;
  /** Undefined if the file could not be opened again. */
  #descriptor: number | undefined = undefined;

  constructor(file: Deno.FsFile, path: string, write: DirectWrite) {
    super(file, path);
    this.#write = write;
    const { O_APPEND, O_NONBLOCK, O_WRONLY } = fs.constants;
    try {
      this.#descriptor = fs.openSync(path, O_WRONLY | O_APPEND | O_NONBLOCK);
      const [again, own] = [fs.fstatSync(this.#descriptor), file.statSync()];
      if (again.ino !== own.ino || again.dev !== own.dev) this.#closeSecond();
    } catch {
      this.#closeSecond();
    }
  }

  /** After a failure, the runtime tries again and reports the error. */
  override write(bytes: Uint8Array): number {
    const descriptor = this.#descriptor;
    const count = descriptor === undefined ? 0 : this.#write(descriptor, bytes);
    return count > 0 ? count : super.write(bytes);
  }

  override close(): void {
    this.#closeSecond();
    super.close();
  }

  #closeSecond(): void {
    const descriptor = this.#descriptor;
    this.#descriptor = undefined;
    try {
      if (descriptor !== undefined) fs.closeSync(descriptor);
    } catch {
      // Syncs of the first descriptor report the file's errors.
    }
  }
}

/** The real file system. */
export class DenoFiles implements Files {
  readonly missesStartReads: boolean;
  readonly #cachedRead: CachedRead | undefined;
  readonly #directWrite: DirectWrite | undefined;

  constructor(cachedRead?: CachedRead, directWrite?: DirectWrite) {
    this.#directWrite = directWrite;
    this.#cachedRead = cachedRead;
    this.missesStartReads = cachedRead !== undefined;
  }

  readFile(path: string): Uint8Array {
    return attempt(path, () => Deno.readFileSync(path));
  }

  readDirectory(path: string): string[] {
    return attempt(path, () => [...Deno.readDirSync(path)].map((e) => e.name));
  }

  stat(path: string): FileStat | null {
    try {
      return standardFile(path, streams)?.stat() ??
        toFileStat(Deno.statSync(path));
    } catch (error) {
      if (error instanceof Deno.errors.NotFound) return null;
      throw toFileError(path, error);
    }
  }

  open(path: string, options: OpenOptions): OpenFile {
    const target = options.isShared ? followLink(path) : path;
    const { permissions = newFileMode(path) } = options;
    return standardFile(target, streams) ??
      AppendFile.open({ ...options, permissions }, (flags) => {
        const file = attempt(path, () => Deno.openSync(path, { ...flags }));
        return options.isBusy && this.#directWrite
          ? new BusyFile(file, path, this.#directWrite)
          : new DenoFile(file, path);
      });
  }

  openToRead(path: string): ReadableFile {
    const file = attempt(path, () => Deno.openSync(path, { read: true }));
    return new DenoFile(file, path);
  }

  openPositioned(path: string): PositionedFile {
    return new DescriptorFile(path, "r", undefined, this.#cachedRead);
  }

  link(existing: string, name: string): void {
    attempt(existing, () => Deno.linkSync(existing, name));
  }

  linkTarget(path: string): string | undefined {
    return linkTarget(path);
  }

  rename(from: string, to: string): void {
    inheritAccess(from, to);
    attempt(from, () => Deno.renameSync(from, to));
  }

  renameInBackground(from: string, to: string): Promise<void> {
    inheritAccess(from, to);
    return attemptLater(from, () => Deno.rename(from, to));
  }

  remove(path: string): void {
    attempt(path, () => Deno.removeSync(path));
  }

  removeInBackground(path: string): Promise<void> {
    return attemptLater(path, () => Deno.remove(path));
  }

  freeBytes(path: string): number | undefined {
    return freeBytesAt(path);
  }

  truncate(path: string, bytes: number): void {
    attempt(path, () => Deno.truncateSync(path, bytes));
  }

  makeDirectory(path: string): void {
    const mode = newDirectoryMode(path);
    attempt(path, () => Deno.mkdirSync(path, { recursive: true, mode }));
  }

  makeOwnDirectory(path: string): void {
    attempt(path, () => {
      try {
        Deno.mkdirSync(path, { mode: 0o700 });
      } catch (error) {
        if (!(error instanceof Deno.errors.AlreadyExists)) throw error;
      }
      // Not what a link leads to: that may be somebody else's choice.
      const { isDirectory, uid, mode } = Deno.lstatSync(path);
      const isOwn = isDirectory && uid === Deno.uid() &&
        ((mode ?? 0) & 0o077) === 0;
      if (!isOwn) throw new FileError("EPERM", path);
    });
  }

  watchDirectory(
    path: string,
    onChange: () => void,
  ): DirectoryWatch | undefined {
    let watcher: Deno.FsWatcher;
    try {
      watcher = Deno.watchFs(path, { recursive: false });
    } catch {
      // The system lets a user watch only so many.
      return undefined;
    }
    const tell = async () => {
      for await (const _ of watcher) onChange();
    };
    tell().catch(() => {});
    return watcher;
  }

  syncDirectory(path: string): void {
    try {
      attempt(path, () => {
        using directory = Deno.openSync(path, { read: true });
        directory.syncSync();
      });
    } catch (error) {
      ignoreUnsupportedSync(error);
    }
  }

  syncDirectoryInBackground(path: string): Promise<void> {
    return attemptLater(path, async () => {
      using directory = await Deno.open(path, { read: true });
      await directory.sync();
    }).catch(ignoreUnsupportedSync);
  }

  currentDirectory(): string {
    return attempt(".", () => Deno.cwd());
  }

  changeDirectory(path: string): void {
    attempt(path, () => Deno.chdir(path));
  }
}
