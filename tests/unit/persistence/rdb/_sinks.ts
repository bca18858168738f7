/** Takers of streams, as tests want them. */

import type { RdbSink } from "../../../../src/persistence/mod.ts";

/** Keeps what it is given, and takes its time if told to. */
export class HeldSink implements RdbSink {
  readonly pieces: Uint8Array<ArrayBuffer>[] = [];
  /** While set, writes end only when `release` is called. */
  isHeld = false;
  #release: (() => void) | undefined = undefined;

  get bytes(): Uint8Array<ArrayBuffer> {
    const all = new Uint8Array(
      this.pieces.reduce((sum, { length }) => sum + length, 0),
    );
    let at = 0;
    for (const piece of this.pieces) {
      all.set(piece, at);
      at += piece.length;
    }
    return all;
  }

  async write(bytes: Uint8Array<ArrayBuffer>): Promise<void> {
    if (this.isHeld) {
      await new Promise<void>((resolve) => this.#release = resolve);
    }
    // Only now, as a socket may: the bytes must still be what they were.
    await new Promise((resolve) => setTimeout(resolve, 0));
    this.pieces.push(bytes.slice());
  }

  /** Lets the write under way end, and those that follow. */
  release(): void {
    this.isHeld = false;
    this.#release?.();
  }
}
