/**
 * A copy of the core's bytes for a write that takes its time: the core's memory
 * may move meanwhile. One block serves all writes of a file, one after the other;
 * a new one each time would be as much garbage as the file is long.
 */

/** A reusable buffer for bytes that must outlive a view of the core. */
export class CopyBuffer {
  #block = new Uint8Array(0);

  /** Valid until the next call. */
  of(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
    if (this.#block.length < bytes.length) {
      this.#block = new Uint8Array(2 * bytes.length);
    }
    this.#block.set(bytes);
    return this.#block.subarray(0, bytes.length);
  }
}
