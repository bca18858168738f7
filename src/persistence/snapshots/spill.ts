/**
 * Records of a snapshot that its output has not taken yet. Writes make a snapshot serialize
 * keys ahead of a slow disk or replica, up to the whole data set. Delaying the writes would
 * let one replica stall the server, so what exceeds a bound waits in a file.
 */

import { assert } from "../../base/assert.ts";
import { FileError } from "../../base/file_error.ts";
import type { Files, OpenFile, PositionedFile } from "../../base/interfaces.ts";
import { Queue } from "../../base/queue.ts";

/** The bytes that wait in memory, if a file can take the rest. */
export const SPILL_MEMORY_BYTES_MAX = 16 * 1024 * 1024;

/** Where a spill may put its file. */
export interface SpillPlace {
  readonly files: Files;
  /** A path that is unused, and that a later start removes if this process is killed. */
  newPath(): string;
  /** The file could not be written, so the records stay in memory. */
  onError(error: FileError): void;
}

interface SpillFile {
  readonly path: string;
  readonly writer: OpenFile;
  reader: PositionedFile | undefined;
  sizeBytes: number;
  /** The bytes that have yet to be read back. */
  unreadBytes: number;
}

/** Bytes in memory, or a range of the file. */
type Piece = Uint8Array | { readonly offset: number; readonly length: number };

/** A queue of pieces. Some can be deferred, and join the queue's end together later. */
export class Spill {
  /** The bytes in the queue, without the deferred ones. */
  length = 0;
  /** The bytes in memory, with the deferred ones. */
  memoryBytes = 0;
  readonly #pieceBytes: number;
  #place: SpillPlace | undefined;
  #isFileFailing = false;
  #file: SpillFile | undefined = undefined;
  #queue = new Queue<Piece>();
  readonly #deferred: Piece[] = [];

  /** Without a place, everything stays in memory. */
  constructor(pieceBytes: number, place: SpillPlace | undefined) {
    this.#pieceBytes = pieceBytes;
    this.#place = place;
  }

  /** Adds a copy of the bytes. */
  add(bytes: Uint8Array): void {
    for (const piece of this.#store(bytes)) this.#enqueue(piece);
  }

  /** Keeps a copy of the bytes for `resumeDeferred`. */
  defer(bytes: Uint8Array): void {
    for (const piece of this.#store(bytes)) this.#deferred.push(piece);
  }

  resumeDeferred(): void {
    for (const piece of this.#deferred.splice(0)) this.#enqueue(piece);
  }

  #enqueue(piece: Piece): void {
    this.#queue.push(piece);
    this.length += piece.length;
  }

  *#store(bytes: Uint8Array): Iterable<Piece> {
    for (let at = 0; at < bytes.length; at += this.#pieceBytes) {
      const part = bytes.subarray(at, at + this.#pieceBytes);
      const fits = this.memoryBytes + part.length <= SPILL_MEMORY_BYTES_MAX;
      const written = fits ? undefined : this.#write(part);
      if (written === undefined) this.memoryBytes += part.length;
      yield written ?? part.slice();
    }
  }

  /** Undefined if there is no file to be had. It does not throw, because the core calls it. */
  #write(bytes: Uint8Array): Piece | undefined {
    const place = this.#place;
    if (place === undefined || this.#isFileFailing) return undefined;
    try {
      const file = this.#file ??= createFile(place);
      file.reader ??= place.files.openPositioned(file.path);
      file.writer.write(bytes);
      const piece = { offset: file.sizeBytes, length: bytes.length };
      file.sizeBytes += bytes.length;
      file.unreadBytes += bytes.length;
      return piece;
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      this.#isFileFailing = true;
      place.onError(error);
      return undefined;
    }
  }

  /** The length of the next piece; 0 if there is none. */
  get nextLength(): number {
    return this.#queue.first?.length ?? 0;
  }

  /** Moves the next piece to `target`, which has its length. Throws `FileError`. */
  takeInto(target: Uint8Array): void {
    const piece = this.#queue.shift();
    assert(piece.length === target.length, "a piece does not fit its target");
    this.length -= piece.length;
    if (piece instanceof Uint8Array) {
      this.memoryBytes -= piece.length;
      return target.set(piece);
    }
    const file = this.#file!;
    if (file.reader!.readAt(target, piece.offset) !== piece.length) {
      throw new Error(`${file.path} was truncated during the snapshot`);
    }
    file.unreadBytes -= piece.length;
    if (file.unreadBytes === 0) this.#removeFile();
  }

  /** Forgets all pieces, and removes the file. */
  close(): void {
    this.#queue = new Queue();
    this.#deferred.length = this.length = this.memoryBytes = 0;
    this.#removeFile();
    this.#place = undefined;
  }

  #removeFile(): void {
    const file = this.#file;
    if (file === undefined) return;
    this.#file = undefined;
    file.reader?.close();
    file.writer.close();
    // Abandoned files are removed when the server starts.
    this.#place!.files.removeInBackground(file.path).catch(() => {});
  }
}

function createFile({ files, newPath }: SpillPlace): SpillFile {
  const path = newPath();
  const writer = files.open(path, { mode: "truncate", permissions: 0o600 });
  return { path, writer, reader: undefined, sizeBytes: 0, unreadBytes: 0 };
}
