/**
 * A file system in memory, as POSIX has it: descriptors with a position of their
 * own, which cutting a file back does not move; a full disk, of which a write
 * takes as much as there is room; locks. It forgets, at a crash, what was not
 * synced: of each file a part of what was written since, of each directory the
 * names that were made, changed or removed since, the last ones first.
 */

import { FileError } from "../../src/base/file_error.ts";
import { directoryOf } from "../../src/base/path.ts";
import type {
  DirectReader,
  Files,
  FileStat,
  OpenFile,
  OpenOptions,
  PositionedFile,
  ReadableFile,
} from "../../src/base/interfaces.ts";
import {
  AppendFile,
  type Descriptor,
  type DescriptorFlags,
} from "../../src/platform/append_file.ts";

class Inode {
  static #last = 0;
  readonly number = ++Inode.#last;
  bytes = new Uint8Array(256);
  length = 0;
  /** Bytes at the beginning that a crash leaves. */
  synced = 0;
  /** Who holds the lock. */
  holder: MemoryDescriptor | undefined = undefined;
  /** How many have it open for writing: it takes up room without a name, too. */
  openCount = 0;

  /** Writes at any place; what is left out before it is zero. */
  write(bytes: Uint8Array, at: number): void {
    const end = at + bytes.length;
    if (end > this.bytes.length) {
      const larger = new Uint8Array(2 * end);
      larger.set(this.bytes.subarray(0, this.length));
      this.bytes = larger;
    }
    if (at > this.length) this.bytes.fill(0, this.length, at);
    this.bytes.set(bytes, at);
    this.length = Math.max(this.length, end);
    this.synced = Math.min(this.synced, at);
  }

  truncate(length: number): void {
    if (length > this.length) this.write(new Uint8Array(0), length);
    this.length = length;
    this.synced = Math.min(this.synced, length);
  }

  contents(): Uint8Array<ArrayBuffer> {
    return this.bytes.slice(0, this.length);
  }
}

/** A change of names that is not on the disk yet. */
interface NameChange {
  readonly directory: string;
  readonly apply: (names: Map<string, Inode>) => void;
}

export type Operation =
  | "open"
  | "read"
  | "write"
  | "truncate"
  | "sync"
  | "rename"
  | "remove"
  | "link"
  | "makeDirectory"
  | "syncDirectory";

/**
 * Asked before each operation: throws what is to fail. For a write it may
 * return how many bytes of it to write before failing with `ENOSPC`.
 */
export type Hook = (operation: Operation, path: string) => number | void;

export class MemoryFiles implements Files {
  /** Failures to come. */
  hook: Hook = () => {};
  /** The codes that operations fail with for now. */
  readonly failures = new Map<Operation, string>();
  /** If set before a file is opened: whether the page cache has the bytes at an offset. */
  isCached: ((path: string, offset: number) => boolean) | undefined = undefined;
  /** Whether misses are read past the page cache, or by the fallback. */
  hasDirectReads = true;
  /** Hears of each read in the background that goes through the page cache. */
  onBackgroundRead: (offset: number) => void = () => {};
  /** Syncs in the background do not end before this does. */
  syncGate: Promise<void> = Promise.resolve();
  /** A write or sync in the background waits for the promise that this returns, if any. */
  delay: (operation: "write" | "sync") => Promise<void> | void = () => {};
  /** Reads in the background do not begin before this ends. */
  readGate: Promise<void> = Promise.resolve();
  /** The reads that have passed that gate. */
  backgroundReads = 0;
  #capacityBytes = Infinity;
  readonly #names = new Map<string, Inode>();
  readonly #durable = new Map<string, Inode>();
  readonly #directories = new Set<string>();
  /** Files without a name that somebody has open. */
  readonly #unnamed = new Set<Inode>();
  #pending: NameChange[] = [];

  /** Asks `failures` and {@linkcode hook}. */
  ask(operation: Operation, path: string): number | void {
    const code = this.failures.get(operation);
    if (code !== undefined) throw new FileError(code, path);
    return this.hook(operation, path);
  }

  /** Bytes that the disk has left, all files together. */
  get roomBytes(): number {
    if (this.#capacityBytes === Infinity) return Infinity;
    return Math.max(0, this.#capacityBytes - this.#usedBytes());
  }

  set roomBytes(bytes: number) {
    this.#capacityBytes = bytes === Infinity
      ? Infinity
      : this.#usedBytes() + bytes;
  }

  freeBytes(): number {
    return this.roomBytes;
  }

  #usedBytes(): number {
    let bytes = 0;
    const inodes = new Set([...this.#names.values(), ...this.#unnamed]);
    for (const { length } of inodes) bytes += length;
    return bytes;
  }

  /** What is in each file; a copy. */
  get contents(): Map<string, Uint8Array<ArrayBuffer>> {
    return new Map(
      [...this.#names].map(([path, inode]) => [path, inode.contents()]),
    );
  }

  /** Makes a file, or replaces it, as if it had been there all the time. */
  put(path: string, bytes: Uint8Array): void {
    const inode = new Inode();
    inode.write(bytes, 0);
    inode.synced = bytes.length;
    this.#names.set(path, inode);
    this.#durable.set(path, inode);
  }

  /** Somebody has closed a file, or a name of it is gone. */
  noteUse(inode: Inode): void {
    const isNamed = [...this.#names.values()].includes(inode);
    if (inode.openCount > 0 && !isNamed) this.#unnamed.add(inode);
    else this.#unnamed.delete(inode);
  }

  #change(path: string, apply: (names: Map<string, Inode>) => void): void {
    const before = this.#names.get(path);
    apply(this.#names);
    if (before !== undefined) this.noteUse(before);
    this.#pending.push({ directory: directoryOf(path), apply });
  }

  #inode(path: string): Inode {
    const inode = this.#names.get(path);
    if (inode === undefined) throw new FileError("ENOENT", path);
    return inode;
  }

  readFile(path: string): Uint8Array {
    this.ask("read", path);
    return this.#inode(path).contents();
  }

  readDirectory(path: string): string[] {
    const prefix = path === "." ? "" : `${path}/`;
    return [...this.#names.keys(), ...this.#directories]
      .filter((name) =>
        name.startsWith(prefix) && !name.slice(prefix.length).includes("/")
      )
      .map((name) => name.slice(prefix.length));
  }

  stat(path: string): FileStat | null {
    const inode = this.#names.get(path);
    if (inode !== undefined) return statOf(inode);
    return this.#directories.has(path)
      ? { isFile: false, isDirectory: true, sizeBytes: 0, device: 1, inode: 0 }
      : null;
  }

  open(path: string, options: OpenOptions): OpenFile {
    return AppendFile.open(
      options,
      (flags) => this.openDescriptor(path, flags),
    );
  }

  /** open(2), for writing. */
  openDescriptor(
    path: string,
    { append, create, createNew }: Omit<DescriptorFlags, "append"> & {
      readonly append: boolean;
    },
  ): Descriptor {
    this.ask("open", path);
    let inode = this.#names.get(path);
    if (inode !== undefined && createNew) throw new FileError("EEXIST", path);
    if (inode === undefined) {
      if (!create && !createNew) throw new FileError("ENOENT", path);
      const fresh = new Inode();
      this.#change(path, (names) => names.set(path, fresh));
      inode = fresh;
    }
    return new MemoryDescriptor(this, path, inode, append);
  }

  openPositioned(path: string): PositionedFile {
    this.ask("open", path);
    return new MemoryPositionedFile(this, path, this.#inode(path));
  }

  openToRead(path: string): ReadableFile {
    return new MemoryReadableFile(this.openPositioned(path));
  }

  truncate(path: string, bytes: number): void {
    this.ask("truncate", path);
    this.#inode(path).truncate(bytes);
  }

  rename(from: string, to: string): void {
    this.ask("rename", to);
    const inode = this.#inode(from);
    this.#change(to, (names) => {
      names.delete(from);
      names.set(to, inode);
    });
  }

  async renameInBackground(from: string, to: string): Promise<void> {
    await Promise.resolve();
    this.rename(from, to);
  }

  async syncDirectoryInBackground(path: string): Promise<void> {
    await Promise.resolve();
    this.syncDirectory(path);
  }

  remove(path: string): void {
    this.ask("remove", path);
    if (this.#directories.has(path)) {
      if (this.readDirectory(path).length > 0) {
        throw new FileError("ENOTEMPTY", path);
      }
      return void this.#directories.delete(path);
    }
    this.#inode(path);
    this.#change(path, (names) => void names.delete(path));
  }

  async removeInBackground(path: string): Promise<void> {
    await Promise.resolve();
    this.remove(path);
  }

  link(existing: string, name: string): void {
    this.ask("link", name);
    const inode = this.#inode(existing);
    if (this.#names.has(name)) throw new FileError("EEXIST", name);
    this.#change(name, (names) => names.set(name, inode));
  }

  makeDirectory(path: string): void {
    this.ask("makeDirectory", path);
    this.#directories.add(path);
  }

  makeOwnDirectory(path: string): void {
    this.makeDirectory(path);
  }

  watchDirectory(): undefined {
    return undefined;
  }

  /** As if the processes that had files open were gone. */
  killProcesses(): void {
    for (const inode of this.#names.values()) inode.holder = undefined;
  }

  syncDirectory(path: string): void {
    this.ask("syncDirectory", path);
    for (const { directory, apply } of this.#pending) {
      if (directory === path) apply(this.#durable);
    }
    this.#pending = this.#pending.filter(({ directory }) => directory !== path);
  }

  currentDirectory(): string {
    return "/";
  }

  changeDirectory(path: string): void {
    if (path !== this.currentDirectory()) throw new FileError("ENOENT", path);
  }

  /**
   * What is there after the power has failed. `below` decides how much of what
   * was not synced; the file that was written last may end in garbage.
   */
  afterCrash(below: (limit: number) => number): MemoryFiles {
    const after = new MemoryFiles();
    after.isCached = this.isCached;
    after.hasDirectReads = this.hasDirectReads;
    const names = new Map(this.#durable);
    const kept = below(this.#pending.length + 1);
    for (const { apply } of this.#pending.slice(0, kept)) apply(names);
    const copies = new Map<Inode, Inode>();
    for (const [path, inode] of names) {
      let copy = copies.get(inode);
      if (copy === undefined) {
        copy = surviving(inode, below);
        copies.set(inode, copy);
      }
      after.#names.set(path, copy);
      after.#durable.set(path, copy);
    }
    for (const path of this.#directories) after.#directories.add(path);
    return after;
  }

  /** Changes a file behind everyone's back. */
  damage(path: string, change: (bytes: Uint8Array) => Uint8Array | void): void {
    const inode = this.#inode(path);
    const bytes = inode.contents();
    const result = change(bytes) ?? bytes;
    inode.bytes = new Uint8Array(result);
    inode.length = result.length;
    inode.synced = result.length;
  }
}

function statOf(inode: Inode): FileStat {
  return {
    isFile: true,
    isDirectory: false,
    sizeBytes: inode.length,
    device: 1,
    inode: inode.number,
  };
}

function surviving(inode: Inode, below: (limit: number) => number): Inode {
  const copy = new Inode();
  const unsynced = inode.length - inode.synced;
  const kept = inode.synced + below(unsynced + 1);
  copy.write(inode.bytes.subarray(0, kept), 0);
  if (kept > inode.synced && below(4) === 0) {
    // A block of which only the size was written.
    const start = inode.synced + below(kept - inode.synced);
    copy.bytes.fill(0, start, kept);
  }
  copy.synced = kept;
  return copy;
}

class MemoryDescriptor implements Descriptor {
  #position = 0;
  #isClosed = false;
  /** The last write was cut short by the hook: the next one finds no room. */
  #isFull = false;

  constructor(
    readonly files: MemoryFiles,
    readonly path: string,
    readonly inode: Inode,
    readonly isAppending: boolean,
  ) {
    inode.openCount++;
  }

  #check(): void {
    if (this.#isClosed) throw new FileError("EBADF", this.path);
  }

  write(bytes: Uint8Array): number {
    this.#check();
    const isFull = this.#isFull;
    this.#isFull = false;
    if (isFull) throw new FileError("ENOSPC", this.path);
    const part = this.files.ask("write", this.path);
    this.#isFull = typeof part === "number" && part < bytes.length;
    const at = this.isAppending ? this.inode.length : this.#position;
    const grows = Math.max(0, at + bytes.length - this.inode.length);
    const missing = Math.max(0, grows - this.files.roomBytes);
    const count = Math.min(part ?? Infinity, bytes.length - missing);
    if (count <= 0 && bytes.length > 0) {
      this.#isFull = false;
      throw new FileError("ENOSPC", this.path);
    }
    this.inode.write(bytes.subarray(0, count), at);
    this.#position = at + count;
    return count;
  }

  async writeInBackground(bytes: Uint8Array): Promise<number> {
    await this.files.delay("write");
    return this.write(bytes);
  }

  truncate(sizeBytes: number): void {
    this.#check();
    this.files.ask("truncate", this.path);
    // The position stays: that is how holes come about.
    this.inode.truncate(sizeBytes);
  }

  sync(): void {
    this.#check();
    this.files.ask("sync", this.path);
    this.inode.synced = this.inode.length;
  }

  async syncInBackground(): Promise<void> {
    await (this.files.delay("sync") ?? this.files.syncGate);
    this.sync();
  }

  tryLock(): boolean {
    this.#check();
    this.inode.holder ??= this;
    return this.inode.holder === this;
  }

  stat(): FileStat {
    this.#check();
    return statOf(this.inode);
  }

  close(): void {
    this.#check();
    this.#isClosed = true;
    if (this.inode.holder === this) this.inode.holder = undefined;
    this.inode.openCount--;
    this.files.noteUse(this.inode);
  }
}

class MemoryPositionedFile implements PositionedFile {
  readonly readCachedAt: PositionedFile["readCachedAt"];
  readonly readAhead: PositionedFile["readAhead"];

  constructor(
    readonly files: MemoryFiles,
    readonly path: string,
    readonly inode: Inode,
  ) {
    if (files.isCached === undefined) return;
    this.readAhead = (offset) => void files.isCached!(path, offset);
    this.readCachedAt = (target, at, length, offset) => {
      const bytes = target.subarray(at, at + length);
      const end = offset + bytes.length;
      if (end > inode.length || !files.isCached!(path, offset)) return false;
      bytes.set(inode.bytes.subarray(offset, end));
      return true;
    };
  }

  readAt(bytes: Uint8Array, offset: number): number {
    this.files.hook("read", this.path);
    const count = Math.max(
      0,
      Math.min(bytes.length, this.inode.length - offset),
    );
    bytes.set(this.inode.bytes.subarray(offset, offset + count));
    return count;
  }

  async readAtInBackground(
    bytes: Uint8Array,
    offset: number,
    isDirect = false,
  ): Promise<number> {
    await this.files.readGate;
    if (!isDirect) this.files.onBackgroundRead(offset);
    this.files.backgroundReads++;
    return this.readAt(bytes, offset);
  }

  readDirect(offset: number, length: number, reader: DirectReader): boolean {
    if (!this.files.hasDirectReads) return false;
    const bytes = new Uint8Array(length);
    this.readAtInBackground(bytes, offset, true).catch(() => 0).then(
      (count) => {
        reader.onRead(reader, count === length ? bytes : undefined, 0);
      },
    );
    return true;
  }

  stat(): FileStat {
    return statOf(this.inode);
  }

  close(): void {}
}

class MemoryReadableFile implements ReadableFile {
  #offset = 0;
  constructor(readonly file: PositionedFile) {}

  read(bytes: Uint8Array): number {
    const count = this.file.readAt(bytes, this.#offset);
    this.#offset += count;
    return count;
  }

  seek(offset: number): void {
    this.#offset = offset;
  }

  stat(): FileStat {
    return this.file.stat();
  }

  close(): void {
    this.file.close();
  }
}
