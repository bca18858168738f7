/** Byte strings in pieces, for data that is too large to copy into one array. */

import { concatenated } from "./byte_string.ts";

/** A byte string. Where one piece ends and the next begins has no meaning. */
export type Pieces = readonly Uint8Array[];

/** A byte string whose pieces are made as they are taken, once. */
export interface LazyPieces extends Iterable<Uint8Array> {
  readonly byteCount: number;
  /** Frees their source, whether all were taken or not. It may be called again. */
  release(): void;
}

export function lengthOf(pieces: Pieces | LazyPieces): number {
  if ("byteCount" in pieces) return pieces.byteCount;
  return pieces.reduce((sum, { length }) => sum + length, 0);
}

/** One byte string after another. */
export function joinPieces(
  parts: readonly (Pieces | LazyPieces)[],
): LazyPieces {
  return {
    byteCount: parts.reduce((sum, part) => sum + lengthOf(part), 0),
    *[Symbol.iterator]() {
      for (const part of parts) yield* part;
    },
    release() {
      for (const part of parts) if ("release" in part) part.release();
    },
  };
}

/** Reads a byte string from front to back. */
export class PieceReader {
  /** The bytes that have not been read. */
  remainingBytes: number;
  readonly #pieces: Iterator<Uint8Array>;
  /** Views that come before the next piece, the last first. */
  readonly #unread: Uint8Array[] = [];

  constructor(pieces: Pieces | LazyPieces) {
    this.#pieces = pieces[Symbol.iterator]();
    this.remainingBytes = lengthOf(pieces);
  }

  /** Views of the next bytes, until only so many remain. */
  *#viewsDownTo(remainingBytes: number): Generator<Uint8Array> {
    while (this.remainingBytes > remainingBytes) {
      const length = this.remainingBytes - remainingBytes;
      const piece: Uint8Array = this.#unread.pop() ?? this.#pieces.next().value;
      if (piece.length > length) this.#unread.push(piece.subarray(length));
      this.remainingBytes -= Math.min(length, piece.length);
      yield piece.subarray(0, length);
    }
  }

  /** Views of the next bytes; undefined if there are fewer. */
  take(length: number): Uint8Array[] | undefined {
    if (!(length <= this.remainingBytes)) return undefined;
    return [...this.#viewsDownTo(this.remainingBytes - length)];
  }

  /** `take` for bytes that are too many to hold. Its `release` skips the rest, and must come before other reads. */
  takeLazily(byteCount: number): LazyPieces | undefined {
    if (!(byteCount <= this.remainingBytes)) return undefined;
    const end = this.remainingBytes - byteCount;
    return {
      byteCount,
      [Symbol.iterator]: () => this.#viewsDownTo(end),
      release: () => {
        for (const _ of this.#viewsDownTo(end));
      },
    };
  }

  /** A copy of the next bytes; undefined if there are fewer. */
  bytes(length: number): Uint8Array | undefined {
    const views = this.take(length);
    return views && concatenated(views);
  }

  /** The next 32-bit number; NaN if the bytes end first. `take` refuses NaN. */
  u32(isLittleEndian = false): number {
    const bytes = this.bytes(4);
    if (bytes === undefined) return NaN;
    return new DataView(bytes.buffer).getUint32(0, isLittleEndian);
  }
}

/** The four bytes of a 32-bit number. */
export function u32Bytes(value: number, isLittleEndian = false): Uint8Array {
  const bytes = new Uint8Array(4);
  new DataView(bytes.buffer).setUint32(0, value, isLittleEndian);
  return bytes;
}

/** Copies a byte string into pieces of `pieceBytes`, and a shorter last one. */
export function* evenPieces(
  pieces: Pieces | LazyPieces,
  pieceBytes: number,
): Generator<Uint8Array> {
  const reader = new PieceReader(pieces);
  while (reader.remainingBytes > 0) {
    yield reader.bytes(Math.min(pieceBytes, reader.remainingBytes))!;
  }
}
