/**
 * Files that are written, over descriptors as POSIX has them. A descriptor writes
 * a part of what it is given where the disk is full, and has a position that
 * cutting the file back does not move: the next write would land behind a hole of
 * zeros. So every file is opened for appending, which ignores the position, and
 * what a failed write has left is cut off here, before anything may follow it.
 */

import type { FileStat, OpenFile, OpenOptions } from "../base/interfaces.ts";

/** An open file as the system sees it. Every method throws `FileError`. */
export interface Descriptor {
  /** Writes at least one byte, perhaps not all; returns how many. */
  write(bytes: Uint8Array): number;
  writeInBackground(bytes: Uint8Array<ArrayBuffer>): Promise<number>;
  /** Changes the length, not the position. */
  truncate(bytes: number): void;
  tryLock(): boolean;
  sync(): void;
  syncInBackground(): Promise<void>;
  stat(): FileStat;
  close(): void;
}

/** How a descriptor is opened, always for writing. */
export interface DescriptorFlags {
  /** O_APPEND: each write goes to the end of the file. */
  readonly append: true;
  /** O_CREAT */
  readonly create: boolean;
  /** O_CREAT and O_EXCL */
  readonly createNew: boolean;
  readonly mode: number;
}

/** A file that only grows, in which a failed write leaves no bytes. */
export class AppendFile implements OpenFile {
  readonly #descriptor: Descriptor;
  readonly #isShared: boolean;
  /** Bytes of whole writes. */
  #length: number;
  /** Behind them there may be a part of a write that failed. */
  #isTorn = false;

  private constructor(descriptor: Descriptor, isShared: boolean) {
    this.#descriptor = descriptor;
    this.#isShared = isShared;
    this.#length = descriptor.stat().sizeBytes;
  }

  /** Opens a file as {@linkcode OpenOptions} say, by the means of a platform. */
  static open(
    options: OpenOptions,
    openDescriptor: (flags: DescriptorFlags) => Descriptor,
  ): AppendFile {
    const { mode, permissions, isShared } = options;
    const descriptor = openDescriptor({
      append: true,
      create: mode === "append" || mode === "truncate",
      createNew: mode === "create-new",
      mode: permissions ?? 0o600,
    });
    try {
      const file = new AppendFile(descriptor, isShared ?? false);
      if (mode === "truncate") file.#empty();
      return file;
    } catch (error) {
      descriptor.close();
      throw error;
    }
  }

  #empty(): void {
    // A device has no length, and refuses to be cut off.
    if (this.#length > 0) this.#descriptor.truncate(0);
    this.#length = 0;
  }

  write(bytes: Uint8Array): void {
    this.#mend();
    try {
      for (let written = 0; written < bytes.length;) {
        const rest = written === 0 ? bytes : bytes.subarray(written);
        written += this.#descriptor.write(rest);
      }
    } catch (error) {
      this.#tear();
      throw error;
    }
    this.#length += bytes.length;
  }

  async writeInBackground(bytes: Uint8Array<ArrayBuffer>): Promise<void> {
    this.#mend();
    try {
      for (let written = 0; written < bytes.length;) {
        const rest = bytes.subarray(written);
        written += await this.#descriptor.writeInBackground(rest);
      }
    } catch (error) {
      this.#tear();
      throw error;
    }
    this.#length += bytes.length;
  }

  /** After a write that failed: takes back what it has left, now or before the next one. */
  #tear(): void {
    if (this.#isShared) return;
    this.#isTorn = true;
    try {
      this.#mend();
    } catch {
      // The error of the write says more.
    }
  }

  #mend(): void {
    if (!this.#isTorn) return;
    this.#descriptor.truncate(this.#length);
    this.#isTorn = false;
  }

  tryLock(): boolean {
    return this.#descriptor.tryLock();
  }

  sync(): void {
    this.#descriptor.sync();
  }

  syncInBackground(): Promise<void> {
    return this.#descriptor.syncInBackground();
  }

  stat(): FileStat {
    return this.#descriptor.stat();
  }

  close(): void {
    this.#descriptor.close();
  }
}
