import {
  closeSync,
  fstatSync,
  openSync,
  read as readWithCallback,
  readSync,
} from "node:fs";
import { FileError } from "../../base/file_error.ts";
import type {
  CachedRead,
  DirectoryWatch,
  Files,
  FileStat,
  OpenFile,
  OpenOptions,
  PositionedFile,
  ReadableFile,
} from "../../base/interfaces.ts";
import { ignoreUnsupportedSync } from "../_directory_sync.ts";
import { followLink, standardFile } from "../_standard_files.ts";
import { AppendFile, type Descriptor } from "../append_file.ts";
import * as streams from "./standard_streams.ts";

/** Runs a Deno file operation, turning what it throws into `FileError`. */
function attempt<T>(path: string, operation: () => T): T {
  try {
    return operation();
  } catch (error) {
    throw toFileError(path, error);
  }
}

/** `attempt` of what takes its time. */
async function attemptLater<T>(
  path: string,
  operation: () => Promise<T>,
): Promise<T> {
  try {
    return await operation();
  } catch (error) {
    throw toFileError(path, error);
  }
}

function toFileError(path: string, error: unknown): FileError {
  const code = (error as { code?: unknown })?.code;
  if (typeof code === "string") return new FileError(code, path);
  // The sandbox refusing is, for the user, a permission that is missing.
  if (error instanceof Deno.errors.NotCapable) {
    return new FileError("EACCES", path);
  }
  const text = error instanceof Error ? error.message : String(error);
  return new FileError("EUNKNOWN", path, text);
}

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

class DenoDescriptor implements Descriptor {
  readonly #file: Deno.FsFile;
  readonly #path: string;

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
    return attempt(this.#path, () => this.#file.tryLockSync(true));
  }

  sync(): void {
    attempt(this.#path, () => this.#file.syncSync());
  }

  syncInBackground(): Promise<void> {
    return attemptLater(this.#path, () => this.#file.syncData());
  }

  stat(): FileStat {
    return attempt(this.#path, () => toFileStat(this.#file.statSync()));
  }

  close(): void {
    attempt(this.#path, () => this.#file.close());
  }
}

class DenoReadableFile implements ReadableFile {
  readonly #file: Deno.FsFile;
  readonly #path: string;

  constructor(file: Deno.FsFile, path: string) {
    this.#file = file;
    this.#path = path;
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
    attempt(this.#path, () => this.#file.close());
  }
}

/** By descriptor: only Node's calls take a position, so that reads need not wait for each other. */
class NodePositionedFile implements PositionedFile {
  readonly readCachedAt: PositionedFile["readCachedAt"];
  readonly #descriptor: number;
  readonly #path: string;

  constructor(descriptor: number, path: string, cachedRead?: CachedRead) {
    this.#descriptor = descriptor;
    this.#path = path;
    this.readCachedAt = cachedRead &&
      ((bytes, offset) => cachedRead(descriptor, bytes, offset));
  }

  readAt(bytes: Uint8Array, offset: number): number {
    return attempt(this.#path, () => {
      let done = 0;
      while (done < bytes.length) {
        const more = readSync(
          this.#descriptor,
          bytes,
          done,
          bytes.length - done,
          offset + done,
        );
        if (more === 0) break;
        done += more;
      }
      return done;
    });
  }

  readAtInBackground(bytes: Uint8Array, offset: number): Promise<number> {
    return attemptLater(this.#path, async () => {
      let done = 0;
      while (done < bytes.length) {
        const more = await this.#readSome(bytes, done, offset);
        if (more === 0) break;
        done += more;
      }
      return done;
    });
  }

  #readSome(bytes: Uint8Array, from: number, offset: number): Promise<number> {
    return new Promise((resolve, reject) =>
      readWithCallback(
        this.#descriptor,
        bytes,
        from,
        bytes.length - from,
        offset + from,
        (error, count) => error === null ? resolve(count!) : reject(error),
      )
    );
  }

  stat(): FileStat {
    return attempt(this.#path, () => {
      const info = fstatSync(this.#descriptor);
      return {
        isFile: info.isFile(),
        isDirectory: info.isDirectory(),
        sizeBytes: info.size,
        device: info.dev,
        inode: info.ino,
      };
    });
  }

  close(): void {
    attempt(this.#path, () => closeSync(this.#descriptor));
  }
}

/** The real file system. */
export class DenoFiles implements Files {
  readonly #cachedRead: CachedRead | undefined;

  constructor(cachedRead?: CachedRead) {
    this.#cachedRead = cachedRead;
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
    return standardFile(target, streams) ??
      AppendFile.open(options, (flags) => {
        const file = attempt(path, () => Deno.openSync(path, { ...flags }));
        return new DenoDescriptor(file, path);
      });
  }

  openToRead(path: string): ReadableFile {
    const file = attempt(path, () => Deno.openSync(path, { read: true }));
    return new DenoReadableFile(file, path);
  }

  openPositioned(path: string): PositionedFile {
    return attempt(
      path,
      () => new NodePositionedFile(openSync(path, "r"), path, this.#cachedRead),
    );
  }

  link(existing: string, name: string): void {
    attempt(existing, () => Deno.linkSync(existing, name));
  }

  rename(from: string, to: string): void {
    attempt(from, () => Deno.renameSync(from, to));
  }

  renameInBackground(from: string, to: string): Promise<void> {
    return attemptLater(from, () => Deno.rename(from, to));
  }

  remove(path: string): void {
    attempt(path, () => Deno.removeSync(path));
  }

  removeInBackground(path: string): Promise<void> {
    return attemptLater(path, () => Deno.remove(path));
  }

  truncate(path: string, bytes: number): void {
    attempt(path, () => Deno.truncateSync(path, bytes));
  }

  makeDirectory(path: string): void {
    attempt(path, () => Deno.mkdirSync(path, { recursive: true, mode: 0o755 }));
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
