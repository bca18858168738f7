/**
 * The file that effects are appended to: what it holds for certain, what is on
 * the disk, and the checksums in it.
 */

import { toBytes } from "../../base/byte_string.ts";
import { FileError } from "../../base/file_error.ts";
import type { Files, OpenFile } from "../../base/interfaces.ts";
import type { Core } from "../../core/mod.ts";
import type { Feed } from "../../effects/mod.ts";
import {
  type Checksum,
  checksumLine,
  LINE_BYTES_MAX,
  writeChecksumLine,
} from "./annotation.ts";

const OPTIONS = { isBusy: true } as const;

/** Bytes at the end of a file that no checksum guards, and theirs. */
export interface Unchecked {
  readonly bytes: number;
  readonly crc: number;
}

/** An incremental file that is open for appending. Every method throws `FileError`. */
export class IncrFile {
  #path: string;
  readonly #inode: number;
  readonly #core: Core;
  readonly #file: OpenFile;
  /** Bytes of whole writes. */
  #size: number;
  /** Bytes behind the last checksum, and theirs. */
  #uncheckedBytes = 0;
  #crc = 0;
  /** The present contents of the file are not known: checksums begin behind them. */
  #isUnknown = false;
  #syncedSize: number;
  #syncsInFlight = 0;
  #isClosing = false;

  private constructor(core: Core, path: string, file: OpenFile) {
    const { inode, sizeBytes: size } = file.stat();
    this.#path = path;
    this.#inode = inode;
    this.#core = core;
    this.#file = file;
    this.#size = size;
    this.#syncedSize = size;
  }

  /** Makes a file, or empties it. */
  static create(core: Core, files: Files, path: string): IncrFile {
    const mode = "truncate";
    const file = files.open(path, { ...OPTIONS, mode });
    return new IncrFile(core, path, file);
  }

  /**
   * Goes on with a file.
   *
   * @param unchecked what is behind its last checksum, if that is known
   */
  static append(
    core: Core,
    files: Files,
    path: string,
    unchecked: Unchecked | undefined,
  ): IncrFile {
    const mode = "append";
    const file = files.open(path, { ...OPTIONS, mode });
    const result = new IncrFile(core, path, file);
    // A process that was killed may have left bytes that the disk does not have.
    if (result.#size > 0) result.sync();
    if (unchecked !== undefined) {
      result.#uncheckedBytes = unchecked.bytes;
      result.#crc = unchecked.crc;
    } else result.#isUnknown = result.#size > 0;
    return result;
  }

  rename(files: Files, path: string): void {
    files.rename(this.#path, path);
    this.#path = path;
  }

  /** Whether its name leads to another file or none, so that a restart would not find it. */
  isUnlinked(files: Files): boolean {
    try {
      return files.stat(this.#path)?.inode !== this.#inode;
    } catch (error) {
      // Writes and syncs report the failures of the disk.
      if (!(error instanceof FileError)) throw error;
      return error.code === "ENOTDIR";
    }
  }

  get size(): number {
    return this.#size;
  }

  /** Whether all of it is on the disk. */
  get isSynced(): boolean {
    return this.#syncedSize === this.#size;
  }

  get unsyncedBytes(): number {
    return this.#size - this.#syncedSize;
  }

  get isSyncing(): boolean {
    return this.#syncsInFlight > 0;
  }

  /**
   * Appends what the feed holds, and its checksum, in one write.
   * If it fails the file is as it was, and the feed keeps everything.
   */
  write(feed: Feed): void {
    const bytes = feed.length;
    if (bytes === 0) return;
    const crc = this.#checksum(feed);
    const unchecked = this.#uncheckedBytes + bytes;
    // Without memory for the line it is written later.
    const hasLine = unchecked > 0 &&
      feed.writeEncoded(
        { crc, bytes: unchecked },
        writeChecksumLine,
        LINE_BYTES_MAX,
      );
    try {
      this.#append(feed);
    } catch (error) {
      if (hasLine) feed.cut(bytes);
      throw error;
    }
    this.#crc = hasLine ? 0 : crc;
    this.#uncheckedBytes = hasLine ? 0 : unchecked;
    feed.drop(feed.length);
  }

  /** The checksum of the unchecked bytes and the feed. */
  #checksum(feed: Feed): number {
    if (this.#isUnknown) this.#reset();
    return this.#core.x.crc32c(this.#crc, feed.ptr, feed.length);
  }

  #append(feed: Feed): void {
    try {
      this.#file.write(this.#core.view(feed.ptr, feed.length));
    } catch (error) {
      throw error instanceof FileError
        ? error
        : new FileError("EIO", this.#path, String(error));
    }
    this.#size += feed.length;
  }

  /** Checksums guard the bytes from here on. */
  #reset(): void {
    this.#writeLine({ crc: 0, bytes: 0 });
    this.#isUnknown = false;
  }

  /**
   * Ends the file, as far as it is unchecked, with a checksum, if there is room:
   * commands without one are whole all the same.
   */
  seal(): void {
    if (this.#uncheckedBytes === 0) return;
    try {
      this.#writeLine({ crc: this.#crc, bytes: this.#uncheckedBytes });
    } catch {
      return;
    }
    this.#crc = 0;
    this.#uncheckedBytes = 0;
  }

  #writeLine(checksum: Checksum): void {
    const bytes = toBytes(checksumLine(checksum));
    this.#file.write(bytes);
    this.#size += bytes.length;
  }

  sync(): void {
    this.#file.sync();
    this.#noteSynced(this.#size);
  }

  #noteSynced(size: number): void {
    this.#syncedSize = Math.max(this.#syncedSize, size);
  }

  /** Resolves when what is written now is on the disk. */
  async syncInBackground(): Promise<void> {
    const size = this.#size;
    this.#syncsInFlight++;
    try {
      await this.#file.syncInBackground();
      this.#noteSynced(size);
    } finally {
      this.#syncsInFlight--;
      if (this.#isClosing && this.#syncsInFlight === 0) this.#file.close();
    }
  }

  /** Ends it with a checksum and waits for the disk, if it has to. */
  end(): void {
    this.seal();
    if (!this.isSynced) this.sync();
  }

  /** `end`, and closes it. */
  close(): void {
    try {
      this.end();
    } finally {
      this.#release();
    }
  }

  /** As `close`, but does not wait; resolves when all of it is on the disk. */
  async closeInBackground(): Promise<void> {
    try {
      this.seal();
      await this.syncInBackground();
    } finally {
      this.#release();
    }
  }

  /** A descriptor in use elsewhere is closed when it is not any more. */
  #release(): void {
    this.#isClosing = true;
    if (this.#syncsInFlight === 0) this.#file.close();
  }
}
