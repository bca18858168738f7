/** Bytes that wait for their turn, copied out of a ring. */

import { BufferPool } from "../base/buffer_pool.ts";
import { concatenated } from "../base/byte_string.ts";
import { WINDOW_BYTES } from "./memory.ts";

/** A piece costs some 200 bytes, however short: a window of single bytes would take 25 MB. */
const PIECES_MAX = 64;
/** From this length on, bytes are copied to a pooled buffer. */
const POOLED_BYTES_MIN = 8 * 1024;
const POOLED_KEPT = 96;

/** Each thread has its own. */
const pool = new BufferPool(WINDOW_BYTES, POOLED_KEPT);

interface Pooled {
  readonly buffer: Uint8Array<ArrayBuffer>;
  length: number;
}

/** A queue of bytes: first short pieces, and from the first long one on, pooled buffers. */
export class Pieces {
  #short: Uint8Array[] = [];
  readonly #pooled: Pooled[] = [];
  /** The pooled buffer of the last `take`. */
  #lent: Uint8Array<ArrayBuffer> | undefined = undefined;

  get isEmpty(): boolean {
    return this.#short.length === 0 && this.#pooled.length === 0;
  }

  /** Keeps a copy of `count` bytes from `start` on. */
  add(source: Uint8Array, start: number, count: number): void {
    if (count >= POOLED_BYTES_MIN || this.#pooled.length !== 0) {
      return this.#addPooled(source.subarray(start, start + count));
    }
    const piece = source.slice(start, start + count);
    if (this.#short.push(piece) === PIECES_MAX) {
      this.#short = [concatenated(this.#short)];
    }
  }

  #addPooled(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length;) {
      let last = this.#pooled.at(-1);
      if (last === undefined || last.length === WINDOW_BYTES) {
        this.#pooled.push(last = { buffer: pool.take(), length: 0 });
      }
      const part = bytes.subarray(at, at + WINDOW_BYTES - last.length);
      last.buffer.set(part, last.length);
      last.length += part.length;
      at += part.length;
    }
  }

  /** Removes the first bytes. They are valid until `release` or the next `take`. */
  take(): Uint8Array {
    this.release();
    const short = this.#short;
    if (short.length === 0 && this.#pooled.length !== 0) {
      const { buffer, length } = this.#pooled.shift()!;
      this.#lent = buffer;
      return buffer.subarray(0, length);
    }
    this.#short = [];
    return short.length === 1 ? short[0] : concatenated(short);
  }

  /** Nothing reads the bytes of the last `take` any more. */
  release(): void {
    if (this.#lent === undefined) return;
    pool.give(this.#lent);
    this.#lent = undefined;
  }
}
