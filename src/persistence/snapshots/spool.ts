/** Holds a long byte string while a snapshot loads. */

import type { PageFile, PageFiles } from "../../base/page_file.ts";
import type { LazyPieces } from "../../base/pieces.ts";
import { isFetchFailure } from "../../keyspace/mod.ts";

/** Gathers pieces in a page file if it can have one, and else in memory. It is read once. */
export class Spool implements LazyPieces {
  byteCount = 0;
  readonly #files: PageFiles | undefined;
  #file: PageFile | undefined = undefined;
  /** The pieces, or the lengths of those in the file. */
  #pieces: (Uint8Array | number)[] = [];
  #isReleased = false;

  constructor(files: PageFiles | undefined) {
    this.#files = files;
  }

  /** Takes over a piece. If there is no space for it, the spool stays empty from then on. */
  add(piece: Uint8Array): void {
    if (this.#isReleased) return;
    const file = this.#file ??= this.#files?.create();
    try {
      file?.write(this.#pieces.length, piece);
    } catch (error) {
      if (!isFetchFailure(error)) throw error;
      return this.release();
    }
    this.#pieces.push(file === undefined ? piece : piece.length);
    this.byteCount += piece.length;
  }

  /** Zeroes take the place of a piece that cannot be read back, so its owner finds it corrupt. */
  *[Symbol.iterator](): Generator<Uint8Array> {
    for (const [number, held] of this.#pieces.entries()) {
      const piece = typeof held === "number" ? new Uint8Array(held) : held;
      this.#pieces[number] = 0;
      try {
        this.#file?.read(number, (page) => piece.set(page));
      } catch (error) {
        if (!isFetchFailure(error)) throw error;
      }
      yield piece;
    }
  }

  release(): void {
    if (!this.#isReleased) this.#file?.close();
    this.#isReleased = true;
    this.#pieces = [];
    this.byteCount = 0;
  }
}
