/**
 * Buffers of JavaScript's that long replies are sent from.
 *
 * The runtime reads the bytes of a write until it has ended, even if the
 * connection is closed, and a write ends only when the peer reads. A short
 * block is sent from where it is. So is a long one, for that is a tenth quicker,
 * unless a limit on memory is set or the client does not read: then a piece at a
 * time is copied and lent to the runtime, and closing the client frees the rest.
 */

import type { BufferPool } from "../../base/buffer_pool.ts";

/** The bytes of one client's replies for its writes. */
export class SentBytes {
  readonly #buffers: BufferPool;
  #copy: Uint8Array<ArrayBuffer> | undefined = undefined;

  constructor(buffers: BufferPool) {
    this.#buffers = buffers;
  }

  /** Whether the last write reads from a copy, not from the block itself. */
  get areCopied(): boolean {
    return this.#copy !== undefined;
  }

  get copyBytes(): number {
    return this.#copy?.length ?? 0;
  }

  /** `length` bytes of memory, or a copy of the first of them; once copied, always. */
  take(
    memory: Uint8Array<ArrayBuffer>,
    start: number,
    length: number,
    mustCopy: boolean,
  ): Uint8Array<ArrayBuffer> {
    if (this.#copy === undefined && !mustCopy) {
      return memory.subarray(start, start + length);
    }
    const copy = this.#copy ??= this.#buffers.take();
    const count = Math.min(length, copy.length);
    copy.set(memory.subarray(start, start + count));
    return copy.subarray(0, count);
  }

  /** To be called when no write reads from them any more. */
  release(): void {
    if (this.#copy === undefined) return;
    this.#buffers.give(this.#copy);
    this.#copy = undefined;
  }
}
