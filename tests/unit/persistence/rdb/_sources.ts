/** Sources that have their bytes by and by, as sockets do. */

import type { RdbSource } from "../../../../src/persistence/mod.ts";

/** Has a piece at every third look, and nothing at the others. */
export class PieceSource implements RdbSource {
  readonly totalBytes: number;
  isClosed = false;
  readonly #bytes: Uint8Array;
  readonly #pieceBytes: () => number;
  readonly #ends: boolean;
  #at = 0;
  #looks = 0;

  /** Without `ends` it is waited for when all bytes are read. */
  constructor(bytes: Uint8Array, pieceBytes: () => number, ends = true) {
    this.#bytes = bytes;
    this.totalBytes = bytes.length;
    this.#pieceBytes = pieceBytes;
    this.#ends = ends;
  }

  read(bytes: Uint8Array): number | undefined {
    if (this.#looks++ % 3 !== 0) return undefined;
    const end = Math.min(
      this.#at + Math.max(1, this.#pieceBytes()),
      this.#at + bytes.length,
    );
    const piece = this.#bytes.subarray(this.#at, end);
    if (piece.length === 0) return this.#ends ? 0 : undefined;
    bytes.set(piece);
    this.#at += piece.length;
    return piece.length;
  }

  close(): void {
    this.isClosed = true;
  }
}
