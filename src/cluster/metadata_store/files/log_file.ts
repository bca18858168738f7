/**
 * One file of a store's log. Any number of processes append to it at the same
 * time: the system puts what is written at once in one place, and so all of it in
 * one order.
 */

import { FileError } from "../../../base/file_error.ts";
import type {
  Files,
  OpenFile,
  PositionedFile,
} from "../../../base/interfaces.ts";
import { StoreError } from "../store.ts";
import type { TableImage } from "../table.ts";
import {
  decodeLines,
  encodeImage,
  encodeProposal,
  imageOf,
  type LogPart,
  type ProposalRecord,
} from "./log_record.ts";

/** Appends to one file of the log, and reads what others have appended. */
export class LogFile {
  readonly #files: Files;
  readonly #path: string;
  readonly #reader: PositionedFile;
  readonly #writer: OpenFile;
  #inodes: readonly number[] | undefined = undefined;
  /** Lines up to here have been taken. */
  #takenBytes = 0;
  /** Length when it was read last. There may be an unfinished line behind the others. */
  #seenBytes = -1;
  #image: TableImage | undefined = undefined;
  #imageBytes = 0;
  #isDoubtful = false;

  /** Throws `FileError`; `ENOENT` if there is no such file. */
  constructor(files: Files, path: string) {
    this.#files = files;
    this.#path = path;
    this.#reader = files.openPositioned(path);
    try {
      this.#writer = files.open(path, {
        mode: "append-existing",
        isShared: true,
      });
    } catch (error) {
      this.#reader.close();
      throw error;
    }
    if (this.isNamed) return;
    // Replaced between the two.
    this.close();
    throw new FileError("ENOENT", path);
  }

  get lengthBytes(): number {
    return this.#takenBytes;
  }

  /** The table that it begins with, once it has been read. */
  get image(): TableImage {
    return this.#image!;
  }

  get imageBytes(): number {
    return this.#imageBytes;
  }

  /** The disk may lack some of it, and the system will not say so again. */
  get isDoubtful(): boolean {
    return this.#isDoubtful;
  }

  /** Whether others would find it: it has not been removed or replaced. */
  get isNamed(): boolean {
    const named = this.#files.stat(this.#path);
    this.#inodes ??= [this.#reader.stat().inode, this.#writer.stat().inode];
    return this.#inodes.every((inode) => inode === named?.inode);
  }

  /** Rejects with `FileError` if nobody will ever take this line. One at a time. */
  write(record: ProposalRecord): Promise<void> {
    return this.#writer.writeInBackground(encodeProposal(record));
  }

  /** Resolves to the lines that were not read before, when the disk has them. */
  async read(): Promise<readonly ProposalRecord[]> {
    const { sizeBytes } = this.#reader.stat();
    if (sizeBytes === this.#seenBytes) return [];
    if (this.#isDoubtful) {
      throw new StoreError("an earlier disk operation failed");
    }
    try {
      await this.#writer.syncInBackground();
    } catch (error) {
      this.#isDoubtful = true;
      throw error;
    }
    const { records, byteCount } = this.#decode(sizeBytes);
    this.#seenBytes = sizeBytes;
    this.#takenBytes += byteCount;
    if (this.#image !== undefined) return records as readonly ProposalRecord[];
    this.#image = imageOf(records[0]);
    this.#imageBytes = encodeImage(this.#image).length;
    return records.slice(1) as readonly ProposalRecord[];
  }

  /** The lines that have not been read, whether the disk has them or not. */
  readUnsynced(): readonly ProposalRecord[] {
    const { records } = this.#decode(this.#reader.stat().sizeBytes);
    return records as readonly ProposalRecord[];
  }

  #decode(sizeBytes: number): LogPart {
    const bytes = new Uint8Array(sizeBytes - this.#takenBytes);
    this.#reader.readAt(bytes, this.#takenBytes);
    return decodeLines(bytes);
  }

  close(): void {
    this.#reader.close();
    this.#writer.close();
  }
}
