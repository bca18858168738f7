/**
 * Messages of a link as they arrive: arrays of bulk strings, as RESP has them. The
 * reader holds one message at most, and refuses one that is too long before its
 * bytes have come.
 */

/** Parts of a message; valid until more is read. */
export type Frame = readonly Uint8Array[];

/** The other side does not keep to the format. The message is for people. */
export class FrameError extends Error {
  override readonly name = "FrameError";
}

/** Room that is kept while messages are short. */
const BUFFER_BYTES = 64 * 1024;
const PARTS_MAX = 16;
/** Digits of a length: more would be too long anyway. */
const DIGITS_MAX = 9;

const ARRAY = 0x2a;
const BULK = 0x24;
const ZERO = 0x30;
const RETURN = 13;
const NEW_LINE = 10;

/** Not all of a message has come. */
const INCOMPLETE = -1;

/** See the top of the file. */
export class FrameReader {
  #bytesMax: number;
  #buffer: Uint8Array;
  /** Unread bytes of the buffer. */
  #start = 0;
  #end = 0;
  /** So many unread bytes there must be before it is worth to look at them again. */
  #needed = 1;
  /** Place behind the number that was read last. */
  #at = 0;

  /** @param bytesMax a longer message is an error */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
    this.#buffer = new Uint8Array(Math.min(bytesMax, BUFFER_BYTES));
  }

  /** Allows longer messages from now on. */
  allow(bytesMax: number): void {
    this.#bytesMax = bytesMax;
  }

  /** Place for the next bytes, not empty. Messages read before are gone. */
  get room(): Uint8Array {
    const usualBytes = Math.min(this.#bytesMax, BUFFER_BYTES);
    if (this.#start === this.#end) {
      this.#start = this.#end = 0;
      // A long message has left it behind.
      if (this.#buffer.length > usualBytes) {
        this.#buffer = new Uint8Array(usualBytes);
      }
    }
    const { length } = this.#buffer;
    const isShort = length - this.#end < usualBytes / 2;
    if (isShort || this.#needed > length - this.#start) {
      this.#moveToFront(Math.max(this.#needed, usualBytes));
    }
    return this.#buffer.subarray(this.#end);
  }

  /** Moves what is unread to the front, of a larger buffer if this one is too small. */
  #moveToFront(bytes: number): void {
    const unread = this.#buffer.subarray(this.#start, this.#end);
    if (bytes > this.#buffer.length) this.#buffer = new Uint8Array(bytes);
    this.#buffer.set(unread);
    this.#start = 0;
    this.#end = unread.length;
  }

  /** So many bytes have been put into `room`. */
  add(count: number): void {
    this.#end += count;
  }

  /** The next message, or undefined if it has not come. Throws {@linkcode FrameError}. */
  next(): Frame | undefined {
    if (this.#end - this.#start < this.#needed) return undefined;
    const count = this.#number(this.#start, ARRAY);
    if (count === INCOMPLETE) return undefined;
    if (count === 0 || count > PARTS_MAX) {
      throw new FrameError(`invalid number of message parts: ${count}`);
    }
    const frame: Uint8Array[] = [];
    while (frame.length < count) {
      const length = this.#number(this.#at, BULK);
      if (length === INCOMPLETE) return undefined;
      const end = this.#at + length;
      if (!this.#has(end + 2)) return undefined;
      this.#expectLineEnd(end);
      frame.push(this.#buffer.subarray(this.#at, end));
      this.#at = end + 2;
    }
    this.#start = this.#at;
    this.#needed = 1;
    return frame;
  }

  /** Whether all bytes up to a place have come; refuses what would be too long. */
  #has(end: number): boolean {
    const needed = end - this.#start;
    if (needed > this.#bytesMax) {
      throw new FrameError(`message exceeds ${this.#bytesMax} bytes`);
    }
    if (end <= this.#end) return true;
    this.#needed = needed;
    return false;
  }

  /** The number of a line that begins with `kind`, or INCOMPLETE. */
  #number(start: number, kind: number): number {
    const buffer = this.#buffer;
    if (!this.#has(start + 1)) return INCOMPLETE;
    if (buffer[start] !== kind) throw new FrameError("invalid message header");
    let value = 0;
    let at = start + 1;
    for (;; at++) {
      if (!this.#has(at + 1)) return INCOMPLETE;
      const digit = buffer[at] - ZERO;
      if (digit < 0 || digit > 9) break;
      if (at - start > DIGITS_MAX) throw new FrameError("length too long");
      value = value * 10 + digit;
    }
    if (at === start + 1) throw new FrameError("invalid length");
    if (!this.#has(at + 2)) return INCOMPLETE;
    this.#expectLineEnd(at);
    this.#at = at + 2;
    return value;
  }

  #expectLineEnd(at: number): void {
    if (this.#buffer[at] !== RETURN || this.#buffer[at + 1] !== NEW_LINE) {
      throw new FrameError("missing line terminator");
    }
  }
}
