/**
 * The buffer that a socket is read into: small while little comes, larger for
 * whoever sends much.
 */

import { READ_BYTES_MAX, READ_BYTES_MIN, SMALL_READS_MAX } from "./limits.ts";

const NO_BYTES = new Uint8Array(0);

/** A read buffer whose size follows that of the reads. */
export class ReadBuffer {
  bytes: Uint8Array<ArrayBuffer> = new Uint8Array(READ_BYTES_MIN);
  /** Reads in a row that a much smaller buffer would have done for. */
  #smallReads = 0;

  /**
   * Grows the buffer when it was full, shrinks it when it long was not.
   *
   * @param read bytes of the last read
   * @param missing bytes that are known to be still to come
   */
  fit(read: number, missing: number): void {
    const { length } = this.bytes;
    if (read > length / 8) {
      this.#smallReads = 0;
      if (read < length || length === READ_BYTES_MAX) return;
      this.bytes = new Uint8Array(
        Math.min(READ_BYTES_MAX, Math.max(length * 4, missing)),
      );
    } else if (
      length > READ_BYTES_MIN && ++this.#smallReads >= SMALL_READS_MAX
    ) {
      this.#smallReads = 0;
      this.bytes = new Uint8Array(Math.max(READ_BYTES_MIN, length / 4));
    }
  }

  free(): void {
    this.bytes = NO_BYTES;
  }
}
