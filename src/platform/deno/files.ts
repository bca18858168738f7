/** Deno's files behind the interfaces of base. */

import fs from "node:fs";
import type {
  DirectoryWatch,
  DirectWrite,
  Files,
  FileStat,
  OpenFile,
  OpenOptions,
  PositionedFile,
  ReadableFile,
} from "../../base/interfaces.ts";
import { attempt, attemptLater, DescriptorFile } from "../_descriptor_file.ts";
import { newFileMode } from "../_file_modes.ts";
import { type Bind, LockSocket } from "../_lock_socket.ts";
import { PathOperations } from "../_path_operations.ts";
import { AppendFile, type Descriptor } from "../append_file.ts";
import { followLink, standardFile } from "../standard_streams.ts";
import { type DeviceCalls, DeviceFile } from "./_device_file.ts";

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

const bind: Bind = (path) => {
  try {
    return Deno.listen({ transport: "unix", path });
  } catch (error) {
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
export class DenoFiles extends PathOperations implements Files {
  readonly #deviceCalls: DeviceCalls | undefined;
  readonly #directWrite: DirectWrite | undefined;

  constructor(deviceCalls?: DeviceCalls, directWrite?: DirectWrite) {
    super();
    this.#directWrite = directWrite;
    this.#deviceCalls = deviceCalls;
  }

  protected at(path: string): string {
    return path;
  }

  open(path: string, options: OpenOptions): OpenFile {
    const target = options.isShared ? followLink(path) : path;
    const { permissions = newFileMode(path) } = options;
    return standardFile(target) ??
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

  prepareOpen(path: string): Promise<unknown> {
    return Deno.stat(path).catch(() => {});
  }

  openPositioned(path: string): PositionedFile {
    const calls = this.#deviceCalls;
    return calls ? new DeviceFile(path, calls) : new DescriptorFile(path, "r");
  }

  /** `fs.watch` of Deno would report a failure only later. */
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

  currentDirectory(): string {
    return attempt(".", () => Deno.cwd());
  }

  changeDirectory(path: string): void {
    attempt(path, () => Deno.chdir(path));
  }
}
