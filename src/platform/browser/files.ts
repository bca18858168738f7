/** A file system in a pool of slots. Each change of a name is on the disk when it returns. */

import { FileError } from "../../base/file_error.ts";
import type {
  Files,
  FileStat,
  OpenFile,
  OpenOptions,
  SpaceClaim,
} from "../../base/interfaces.ts";
import { directoryOf } from "../../base/path.ts";
import { AppendFile, type DescriptorFlags } from "../append_file.ts";
import { DIRECTORY, NameTable } from "./name_table.ts";
import {
  attempt,
  type Inode,
  later,
  PoolFile,
  type PoolFileOwner,
  statOf,
} from "./pool_file.ts";
import type { OpenSlot, Slot } from "./slots.ts";

/** A start or a rewrite of the log creates five files before more slots can be opened. */
const SPARE_SLOTS = 8;

/** Chromium takes 1 MiB of the quota for any `truncate`. */
function empty(slot: Slot): void {
  if (slot.getSize() > 0) slot.truncate(0);
}

export class PoolFiles implements Files {
  readonly findsDeletionsLater: boolean = true;
  readonly #openSlot: OpenSlot;
  readonly #tableSlots: readonly [Slot, Slot];
  readonly #table: NameTable;
  /** By the numbers of their slots. */
  readonly #inodes: Inode[] = [];
  #lastInode = 0;
  #growing: Promise<void> | undefined = undefined;
  #directory = "/";
  /** The browser has deleted the site's data. */
  #isDeleted = false;
  /** Since the browser was last asked about that. */
  #hasWritten = false;

  private constructor(openSlot: OpenSlot, tableSlots: readonly [Slot, Slot]) {
    this.#openSlot = openSlot;
    this.#tableSlots = tableSlots;
    this.#table = new NameTable(tableSlots);
  }

  static async open(openSlot: OpenSlot): Promise<PoolFiles> {
    const tableSlots = await Promise.all([openSlot("a"), openSlot("b")]);
    const files = new PoolFiles(openSlot, tableSlots);
    const used = [...files.#table.names.values()];
    await files.#grow(
      Math.max(used.length + SPARE_SLOTS, ...used.map((slot) => slot + 1)),
    );
    files.#emptyUnused();
    return files;
  }

  /** Whether the browser has closed the slots, as Firefox does to clear a site's data. */
  get isRevoked(): boolean {
    try {
      this.#tableSlots[0].getSize();
      return false;
    } catch {
      return true;
    }
  }

  /** Lets go of all slots. */
  async release(): Promise<void> {
    if (!await this.#mayClose()) return;
    for (const slot of this.#tableSlots) slot.close();
    for (const { slot } of this.#inodes) slot.close();
  }

  /** In Chromium, closing a deleted slot never returns. The end of the worker lets go of it. */
  async #mayClose(): Promise<boolean> {
    await this.#growing;
    await this.#checkDeletion();
    return !this.#isDeleted;
  }

  async #grow(count: number): Promise<void> {
    const first = this.#inodes.length;
    const slots = await Promise.all(
      Array.from(
        { length: count - first },
        (_, i) => this.#openSlot(`${first + i}`),
      ),
    );
    for (const slot of slots) {
      const number = ++this.#lastInode;
      this.#inodes.push({ slot, number, openCount: 0, lockHolder: undefined });
    }
  }

  #unused(): number[] {
    const used = new Set(this.#table.names.values());
    return [...this.#inodes.keys()]
      .filter((slot) => !used.has(slot) && this.#inodes[slot].openCount === 0);
  }

  readonly #emptyUnused = (): void => {
    for (const index of this.#unused()) {
      const { slot } = this.#inodes[index];
      attempt("", () => empty(slot));
    }
  };

  /** The number of a slot that is free. */
  #take(path: string): number {
    const [index, ...spare] = this.#unused();
    if (spare.length < SPARE_SLOTS) {
      // After a failure, the next new file tries again.
      this.#growing ??= this.#grow(
        this.#inodes.length + SPARE_SLOTS - spare.length,
      )
        .catch(() => {}).then(() => this.#growing = undefined);
    }
    if (index === undefined) throw new FileError("EMFILE", path);
    return index;
  }

  #create(path: string): void {
    this.#checkParent(path);
    const index = this.#take(path);
    const inode = this.#inodes[index];
    inode.number = ++this.#lastInode;
    // After a power cut, the bytes of a removed file must not come back under this name.
    attempt(path, () => (empty(inode.slot), inode.slot.flush()));
    this.#change(path, (names) => names.set(path, index));
  }

  #change(path: string, edit: (names: Map<string, number>) => void): void {
    if (this.#isDeleted) throw new FileError("ENOENT", path);
    attempt(path, () => this.#table.change(edit));
    this.#emptyUnused();
  }

  async #checkDeletion(): Promise<void> {
    this.#hasWritten = false;
    if (await this.#openSlot.isDeleted?.()) this.#isDeleted = true;
  }

  readonly #owner: PoolFileOwner = {
    onWrite: () => this.#hasWritten = true,
    checkDeletion: () => this.#checkDeletion(),
    onClose: this.#emptyUnused,
  };

  #at(path: string): string {
    const parts: string[] = [];
    const whole = path.startsWith("/") ? path : `${this.#directory}/${path}`;
    for (const part of whole.split("/")) {
      if (part === "..") parts.pop();
      else if (part !== "" && part !== ".") parts.push(part);
    }
    return `/${parts.join("/")}`;
  }

  #find(path: string): number | undefined {
    const at = this.#at(path);
    return at === "/" ? DIRECTORY : this.#table.names.get(at);
  }

  /** The slot of something that must be there. */
  #get(path: string): number {
    const slot = this.#find(path);
    if (slot === undefined) throw new FileError("ENOENT", path);
    return slot;
  }

  #checkDirectory(path: string): void {
    if (this.#get(path) !== DIRECTORY) throw new FileError("ENOTDIR", path);
  }

  #checkParent(path: string): void {
    this.#checkDirectory(directoryOf(this.#at(path)));
  }

  #below(path: string): string[] {
    const prefix = this.#at(path).replace(/\/?$/, "/");
    return [...this.#table.names.keys()]
      .filter((name) => name.startsWith(prefix))
      .map((name) => name.slice(prefix.length));
  }

  readFile(path: string): Uint8Array {
    const file = this.openToRead(path);
    try {
      const bytes = new Uint8Array(file.stat().sizeBytes);
      return bytes.subarray(0, file.read(bytes));
    } finally {
      file.close();
    }
  }

  readDirectory(path: string): string[] {
    this.#checkDirectory(path);
    return this.#below(path).filter((name) => !name.includes("/"));
  }

  stat(path: string): FileStat | null {
    const slot = this.#find(path);
    // The answer is for the next call. Without syncs, nothing else would ask.
    if (this.#hasWritten) this.#checkDeletion();
    if (slot === undefined || this.#isDeleted) return null;
    return attempt(path, () => statOf(this.#inodes[slot]));
  }

  open(path: string, options: OpenOptions): OpenFile {
    return AppendFile.open(
      options,
      ({ create, createNew }: DescriptorFlags) => {
        const slot = this.#find(path);
        if (slot !== undefined && createNew) {
          throw new FileError(
            "EEXIST",
            path,
          );
        }
        if (slot === DIRECTORY) throw new FileError("EISDIR", path);
        if (slot === undefined && (create || createNew)) {
          this.#create(this.#at(path));
        }
        return this.openToRead(path);
      },
    );
  }

  openToRead(path: string): PoolFile {
    return new PoolFile(path, this.#inodes[this.#get(path)], this.#owner);
  }

  openPositioned(path: string): PoolFile {
    return this.openToRead(path);
  }

  link(existing: string, name: string): void {
    const slot = this.#get(existing);
    if (slot === DIRECTORY) throw new FileError("EPERM", existing);
    if (this.#find(name) !== undefined) throw new FileError("EEXIST", name);
    this.#checkParent(name);
    this.#change(name, (names) => names.set(this.#at(name), slot));
  }

  rename(from: string, to: string): void {
    const [slot, replaced] = [this.#get(from), this.#find(to)];
    const [source, target] = [this.#at(from), this.#at(to)];
    if (source === target) return;
    this.#checkParent(to);
    if (
      replaced !== undefined &&
      (slot === DIRECTORY) !== (replaced === DIRECTORY)
    ) {
      throw new FileError(slot === DIRECTORY ? "ENOTDIR" : "EISDIR", to);
    }
    if (this.#below(to).length > 0) throw new FileError("ENOTEMPTY", to);
    this.#change(from, (names) => {
      for (const rest of ["", ...this.#below(from).map((name) => `/${name}`)]) {
        names.set(target + rest, names.get(source + rest)!);
        names.delete(source + rest);
      }
    });
  }

  renameInBackground(from: string, to: string): Promise<void> {
    return later(() => this.rename(from, to));
  }

  remove(path: string): void {
    this.#get(path);
    if (this.#below(path).length > 0) throw new FileError("ENOTEMPTY", path);
    this.#change(path, (names) => names.delete(this.#at(path)));
  }

  removeInBackground(path: string): Promise<void> {
    return later(() => this.remove(path));
  }

  /** A slot without a name. A quota counts its size, whether or not it was written. */
  claimSpace(): SpaceClaim {
    const inode = this.#inodes[this.#take("")];
    const file = new PoolFile("", inode, this.#owner);
    return {
      extend(bytes): void {
        try {
          if (file.stat().sizeBytes < bytes) file.truncate(bytes);
        } catch {
          // In a private window, Chromium has another error for its quota.
        }
        if (file.stat().sizeBytes < bytes) throw new FileError("ENOSPC", "");
      },
      close: () => file.close(),
    };
  }

  /** Chromium counts the greatest size of a slot, rounded up, until the slot is closed. */
  async reclaimSpace(): Promise<void> {
    if (!await this.#mayClose()) return;
    // A slot that cannot be opened again stays out of use.
    await Promise.allSettled(
      this.#unused().map(async (index) => {
        const inode = this.#inodes[index];
        inode.openCount++;
        inode.slot.close();
        inode.slot = await this.#openSlot(`${index}`);
        inode.openCount--;
      }),
    );
  }

  truncate(path: string, bytes: number): void {
    const file = this.openToRead(path);
    try {
      file.truncate(bytes);
    } finally {
      file.close();
    }
  }

  makeDirectory(path: string): void {
    const [at, slot] = [this.#at(path), this.#find(path)];
    if (slot === DIRECTORY) return;
    if (slot !== undefined) throw new FileError("EEXIST", path);
    this.makeDirectory(directoryOf(at));
    this.#change(path, (names) => names.set(at, DIRECTORY));
  }

  makeOwnDirectory(path: string): void {
    this.makeDirectory(path);
  }

  watchDirectory(): undefined {
    return undefined;
  }

  syncDirectory(path: string): void {
    this.#checkDirectory(path);
  }

  syncDirectoryInBackground(path: string): Promise<void> {
    return later(() => this.syncDirectory(path));
  }

  currentDirectory(): string {
    return this.#directory;
  }

  changeDirectory(path: string): void {
    this.#checkDirectory(path);
    this.#directory = this.#at(path);
  }
}
