/** Copies of bytes that wait for later: the first in memory, and the rest in a temporary file. */

import { FileError } from "./file_error.ts";
import type { Files, OpenFile, PositionedFile } from "./interfaces.ts";

/** The bytes that wait in memory, if a file can take the rest. */
export const SPILL_MEMORY_BYTES_MAX = 16 * 1024 * 1024;

/** Where a spill may put its file. */
export interface SpillPlace {
  readonly files: Files;
  /** A path that is unused, and that a later start removes if this process is killed. */
  newPath(): string;
  /** The file could not be written, so the bytes stay in memory. */
  onError(error: FileError): void;
}

/** Bytes in memory, or a range of the file. */
export type SpilledPiece =
  | Uint8Array
  | { readonly offset: number; readonly length: number };

interface OpenSpill {
  readonly path: string;
  readonly writer: OpenFile;
  reader: PositionedFile | undefined;
  sizeBytes: number;
  /** The bytes of the pieces that are not released. */
  heldBytes: number;
}

/** Holds pieces until they are released. The file exists only while it has one. */
export class SpillFile {
  memoryBytes = 0;
  #place: SpillPlace | undefined;
  #isFailing = false;
  #file: OpenSpill | undefined = undefined;

  /** Without a place, everything stays in memory. */
  constructor(place: SpillPlace | undefined) {
    this.#place = place;
  }

  /** Keeps a copy of the bytes. It does not throw, because the core calls it. */
  add(bytes: Uint8Array): SpilledPiece {
    const fits = this.memoryBytes + bytes.length <= SPILL_MEMORY_BYTES_MAX;
    const written = fits ? undefined : this.#write(bytes);
    if (written === undefined) this.memoryBytes += bytes.length;
    return written ?? bytes.slice();
  }

  #write(bytes: Uint8Array): SpilledPiece | undefined {
    const place = this.#place;
    if (place === undefined || this.#isFailing) return undefined;
    try {
      const file = this.#file ??= createFile(place);
      file.reader ??= place.files.openPositioned(file.path);
      file.writer.write(bytes);
      const piece = { offset: file.sizeBytes, length: bytes.length };
      file.sizeBytes += bytes.length;
      file.heldBytes += bytes.length;
      return piece;
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      this.#isFailing = true;
      place.onError(error);
      return undefined;
    }
  }

  /** Copies a piece to `target`, which has its length. Throws `FileError`. */
  read(piece: SpilledPiece, target: Uint8Array): void {
    if (piece instanceof Uint8Array) return target.set(piece);
    const { path, reader } = this.#file!;
    if (reader!.readAt(target, piece.offset) !== piece.length) {
      throw new Error(`the temporary file ${path} was truncated`);
    }
  }

  release(piece: SpilledPiece): void {
    if (piece instanceof Uint8Array) this.memoryBytes -= piece.length;
    else if ((this.#file!.heldBytes -= piece.length) === 0) this.#removeFile();
  }

  /** Releases all pieces. */
  clear(): void {
    this.memoryBytes = 0;
    this.#removeFile();
  }

  /** Releases all pieces. Later ones stay in memory. */
  close(): void {
    this.clear();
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

function createFile({ files, newPath }: SpillPlace): OpenSpill {
  const path = newPath();
  const writer = files.open(path, { mode: "truncate", permissions: 0o600 });
  return { path, writer, reader: undefined, sizeBytes: 0, heldBytes: 0 };
}
