/** An open file in a pool of slots. */

import { FileError } from "../../base/file_error.ts";
import type {
  FileStat,
  PositionedFile,
  ReadableFile,
} from "../../base/interfaces.ts";
import type { Descriptor } from "../append_file.ts";
import type { Slot } from "./slots.ts";

/** A slot, and those who have it open. */
export interface Inode {
  slot: Slot;
  /** Another one each time the slot becomes a new file. */
  number: number;
  openCount: number;
  lockHolder: PoolFile | undefined;
}

/** The pool, as its open files report to it. */
export interface PoolFileOwner {
  onWrite(): void;
  /** Resolves when the pool knows whether the browser has deleted it. */
  checkDeletion(): Promise<void>;
  onClose(): void;
}

/** Runs an operation on a slot, and turns what it throws into a `FileError`. */
export function attempt<Result>(path: string, operation: () => Result): Result {
  try {
    return operation();
  } catch (error) {
    if (error instanceof FileError) throw error;
    const { name, message } = error as Error;
    const code = name === "QuotaExceededError" ? "ENOSPC" : "EUNKNOWN";
    throw new FileError(code, path, message);
  }
}

/** Nothing here can run in the background, but a caller may rely on not being answered at once. */
export async function later<Result>(operation: () => Result): Promise<Result> {
  await undefined;
  return operation();
}

/** That of a directory without an inode. */
export function statOf(inode: Inode | undefined): FileStat {
  return {
    isFile: inode !== undefined,
    isDirectory: inode === undefined,
    sizeBytes: inode?.slot.getSize() ?? 0,
    device: 1,
    inode: inode?.number ?? 0,
  };
}

export class PoolFile implements Descriptor, PositionedFile, ReadableFile {
  readonly #path: string;
  readonly #inode: Inode | undefined;
  readonly #owner: PoolFileOwner;
  #offset = 0;
  #isClosed = false;

  /** @param inode undefined for a directory */
  constructor(path: string, inode: Inode | undefined, owner: PoolFileOwner) {
    this.#path = path;
    this.#inode = inode;
    this.#owner = owner;
    if (inode !== undefined) inode.openCount++;
  }

  #with<Result>(operation: (slot: Slot) => Result): Result {
    if (this.#isClosed) throw new FileError("EBADF", this.#path);
    if (this.#inode === undefined) throw new FileError("EISDIR", this.#path);
    return attempt(this.#path, () => operation(this.#inode!.slot));
  }

  readAt(bytes: Uint8Array, at: number): number {
    return this.#with((slot) => slot.read(bytes, { at }));
  }

  readAtInBackground(bytes: Uint8Array, at: number): Promise<number> {
    return later(() => this.readAt(bytes, at));
  }

  read(bytes: Uint8Array): number {
    const count = this.readAt(bytes, this.#offset);
    this.#offset += count;
    return count;
  }

  seek(offset: number): void {
    this.#offset = offset;
  }

  write(bytes: Uint8Array): number {
    this.#owner.onWrite();
    const count = this.#with((slot) =>
      slot.write(bytes, { at: slot.getSize() })
    );
    // Some browsers report a full disk by the count.
    if (count > 0 && count <= bytes.length) return count;
    throw new FileError("ENOSPC", this.#path);
  }

  writeInBackground(bytes: Uint8Array): Promise<number> {
    return later(() => this.write(bytes));
  }

  truncate(bytes: number): void {
    this.#with((slot) => slot.truncate(bytes));
  }

  /** The pool itself has one user at a time. */
  tryLock(): boolean {
    return (this.#inode!.lockHolder ??= this) === this;
  }

  sync(): void {
    this.#with((slot) => slot.flush());
  }

  async syncInBackground(): Promise<void> {
    // The browser answers while the disk works.
    const checked = this.#owner.checkDeletion();
    // The file may be closed before the result is looked at.
    this.sync();
    await checked;
  }

  stat(): FileStat {
    return attempt(this.#path, () => statOf(this.#inode));
  }

  close(): void {
    const inode = this.#inode;
    if (this.#isClosed || inode === undefined) return;
    this.#isClosed = true;
    if (inode.lockHolder === this) inode.lockHolder = undefined;
    inode.openCount--;
    this.#owner.onClose();
  }
}
