/** Counts RESP2 replies in a stream of bytes, whatever pieces they come in. */

const CR = 0x0d;
const BULK = 0x24;
const ARRAY = 0x2a;
const ERROR = 0x2d;
const MINUS = 0x2d;
const LINE_END_BYTES = 2;

/** See the top of the file. */
export class ReplyCounter {
  /** Null replies and null elements so far. */
  nulls = 0;
  /** Bytes of a bulk, or of a line end, that are to be passed over. */
  #skip = 0;
  /** Type of the line being read; 0 between lines. */
  #type = 0;
  #number = 0;
  #isNegative = false;
  /** Elements of an array still to come, those of arrays in it included. */
  #elements = 0;

  /**
   * Replies that end in the first `length` bytes.
   * @throws {Error} for an error reply
   */
  count(bytes: Uint8Array, length: number): number {
    let replies = 0;
    let at = 0;
    while (at < length) {
      if (this.#skip > 0) {
        const passed = Math.min(this.#skip, length - at);
        this.#skip -= passed;
        at += passed;
        if (this.#skip > 0) break;
        if (this.#elements === 0) replies++;
        continue;
      }
      const byte = bytes[at++];
      if (this.#type === 0) {
        if (byte === ERROR) {
          throw new Error(new TextDecoder().decode(bytes.subarray(at, length)));
        }
        this.#type = byte;
        this.#number = 0;
        this.#isNegative = false;
      } else if (byte === CR) this.#endLine();
      else if (byte === MINUS) this.#isNegative = true;
      else this.#number = this.#number * 10 + byte - 48;
    }
    return replies;
  }

  /** The line is complete but for its last byte. */
  #endLine(): void {
    const type = this.#type;
    this.#type = 0;
    this.#skip = 1;
    if (this.#elements > 0) this.#elements--;
    if (this.#isNegative) {
      if (type === BULK || type === ARRAY) this.nulls++;
    } else if (type === BULK) this.#skip += this.#number + LINE_END_BYTES;
    else if (type === ARRAY) this.#elements += this.#number;
  }
}
