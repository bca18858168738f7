/** Commands of a master's stream as they stand there: arrays of bulk strings. */

import { fromBytes, lowerCase, toBytes } from "../../../../base/byte_string.ts";

const ARRAY = 0x2a;
const BULK = 0x24;
const RETURN = 13;
const NEW_LINE = 10;
const ZERO = 0x30;
const LINE_END_BYTES = 2;

/** The stream holds something that is no command; nobody can tell what follows. */
export class StreamError extends Error {
  override readonly name = "StreamError";
}

/** A command with its arguments; 0 is its name. */
export class StreamCommand {
  /** RESP of all of it. */
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** Where each argument starts and ends in `bytes`, one after the other. */
  readonly #places: readonly number[];

  constructor(bytes: Uint8Array<ArrayBuffer>, places: readonly number[]) {
    this.bytes = bytes;
    this.#places = places;
  }

  get length(): number {
    return this.#places.length / 2;
  }

  argument(index: number): Uint8Array<ArrayBuffer> {
    const places = this.#places;
    return this.bytes.subarray(places[2 * index], places[2 * index + 1]);
  }

  /** An argument as a byte string. */
  text(index: number): string {
    return fromBytes(this.argument(index));
  }

  /** Whether an argument is `text` (lower-case ASCII), without regard to case. */
  equals(index: number, text: string): boolean {
    const places = this.#places;
    return places[2 * index + 1] - places[2 * index] === text.length &&
      lowerCase(this.text(index)) === text;
  }

  /** An argument as a decimal integer, or undefined if it is none. */
  integer(index: number): number | undefined {
    const text = this.text(index);
    return /^(0|-?[1-9]\d*)$/.test(text) ? Number(text) : undefined;
  }

  /** A command of the same name with some consecutive arguments of this one. */
  withOnly(first: number, count: number): StreamCommand {
    let text = `*${1 + count}\r\n`;
    const places: number[] = [];
    for (let at = 0; at <= count; at++) {
      const word = this.text(at === 0 ? 0 : first + at - 1);
      text += `$${word.length}\r\n`;
      places.push(text.length, text.length + word.length);
      text += `${word}\r\n`;
    }
    return new StreamCommand(toBytes(text), places);
  }

  /** The same, on memory of its own. */
  copy(): StreamCommand {
    return new StreamCommand(this.bytes.slice(), this.#places);
  }
}

/** Splits a stream into its commands, in whatever pieces it comes. */
export class CommandSplitter {
  #buffer = new Uint8Array(0);
  /** The buffer is this object's own. */
  #isOwn = false;
  #start = 0;
  #end = 0;
  /** A whole command takes at least so many bytes from `#start` on. */
  #needed = 0;
  /** Bytes of the stream that were commands, or between them. */
  takenBytes = 0;

  /** Adds what has come. The bytes must stay until `next` has returned undefined. */
  add(bytes: Uint8Array<ArrayBuffer>): void {
    const left = this.#end - this.#start;
    if (left === 0) {
      this.#buffer = bytes;
      this.#isOwn = false;
      this.#start = 0;
      this.#end = bytes.length;
      return;
    }
    const length = left + bytes.length;
    if (!this.#isOwn || length > this.#buffer.length) {
      this.#move(new Uint8Array(Math.max(2 * length, this.#needed)));
    } else if (this.#end + bytes.length > this.#buffer.length) {
      this.#move(this.#buffer);
    }
    this.#buffer.set(bytes, this.#end);
    this.#end += bytes.length;
  }

  /** The rest stands at the front of a buffer from now on. */
  #move(buffer: Uint8Array<ArrayBuffer>): void {
    const left = this.#buffer.subarray(this.#start, this.#end);
    buffer.set(left);
    this.#buffer = buffer;
    this.#isOwn = true;
    this.#start = 0;
    this.#end = left.length;
  }

  /**
   * The next command, if all of it is there; on memory that the next `add` may
   * reuse. Throws {@linkcode StreamError}.
   */
  next(): StreamCommand | undefined {
    // Masters send empty lines as signs of life.
    while (this.#start < this.#end && this.#isLineEnd(this.#start)) {
      this.#start++;
      this.takenBytes++;
    }
    if (this.#end - this.#start < Math.max(1, this.#needed)) {
      return this.#keep();
    }
    const start = this.#start;
    let at = start;
    const count = this.#number(at, ARRAY);
    if (count === undefined) return this.#keep();
    at = this.#lineEnd;
    const places: number[] = [];
    for (let i = 0; i < count; i++) {
      const length = this.#number(at, BULK);
      if (length === undefined) return this.#keep();
      const begin = this.#lineEnd;
      at = begin + length + LINE_END_BYTES;
      if (at > this.#end) {
        this.#needed = at - start;
        return this.#keep();
      }
      places.push(begin - start, begin - start + length);
    }
    this.#needed = 0;
    this.#start = at;
    this.takenBytes += at - start;
    return new StreamCommand(this.#buffer.subarray(start, at), places);
  }

  #isLineEnd(at: number): boolean {
    const byte = this.#buffer[at];
    return byte === NEW_LINE || byte === RETURN;
  }

  /** The rest is the beginning of a command: it must outlast the caller's buffer. */
  #keep(): undefined {
    const left = this.#end - this.#start;
    if (left > 0 && !this.#isOwn) {
      this.#move(new Uint8Array(Math.max(2 * left, this.#needed)));
    }
    return undefined;
  }

  /** End of the line that `#number` has read. */
  #lineEnd = 0;

  /** The number of a line that begins with `first`; undefined if its end is not there. */
  #number(start: number, first: number): number | undefined {
    if (start >= this.#end) return undefined;
    const buffer = this.#buffer;
    if (buffer[start] !== first) {
      throw new StreamError(
        "protocol error in the replication stream: expected a command",
      );
    }
    let value = 0;
    for (let at = start + 1; at < this.#end; at++) {
      const digit = buffer[at] - ZERO;
      if (digit >= 0 && digit <= 9) value = 10 * value + digit;
      else if (buffer[at] === NEW_LINE) {
        this.#lineEnd = at + 1;
        return value;
      } else if (buffer[at] !== RETURN) {
        throw new StreamError(
          "protocol error in the replication stream: invalid length",
        );
      }
    }
    return undefined;
  }
}
