/** Encodes commands, and finds RESP2 replies in a connection's input. */

import { Buffer } from "node:buffer";

/** The words of a command, or one text with spaces between them. */
export type Command = string | readonly (string | number)[];

/** Bytes that can be passed to libc. */
export type Bytes = Uint8Array<ArrayBuffer>;

const CR = 0x0d;
const BULK = 0x24;
const ARRAY = 0x2a;
const MINUS = 0x2d;
const ZERO = 0x30;
/** The value of a digit. It is never negative, so a corrupt size cannot lead backwards. */
const DIGIT_MASK = 0x0f;
const LINE_END_BYTES = 2;
const BYTES_SHOWN = 200;

/** The bytes of a text with one character per byte. */
export function bytesOf(text: string): Bytes {
  return new Uint8Array(Buffer.from(text, "latin1"));
}

/** The words of a command. */
export function wordsOf(command: Command): string[] {
  return typeof command === "string" ? command.split(" ") : command.map(String);
}

/** Commands in RESP, with one character per byte. */
export function textOf(...commands: readonly Command[]): string {
  const texts = commands.map(wordsOf).map((words) =>
    `*${words.length}\r\n` +
    words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")
  );
  return texts.join("");
}

/** Commands in RESP. */
export function encode(...commands: readonly Command[]): Bytes {
  return bytesOf(textOf(...commands));
}

/** The place of one reply in a buffer. One object is reused for all replies. */
export class Reply {
  bytes: Bytes = new Uint8Array(0);
  start = 0;
  end = 0;
  /** Whether the reply or one of its elements is null. */
  hasNull = false;
  /** Whether the reply or one of its elements is an error, as in the reply to `EXEC`. */
  hasError = false;

  /** Finds the end of the reply at `start`; false if it does not end before `length`. */
  scan(bytes: Bytes, start: number, length: number): boolean {
    let at = start;
    let hasNull = false;
    let hasError = false;
    for (let awaited = 1; awaited > 0; awaited--) {
      if (at >= length) return false;
      const type = bytes[at++];
      let size = 0;
      if (type !== BULK && type !== ARRAY) hasError ||= type === MINUS;
      else if (at < length && bytes[at] === MINUS) hasNull = true;
      else {
        for (; at < length && bytes[at] !== CR; at++) {
          size = size * 10 + (bytes[at] & DIGIT_MASK);
        }
        if (type === BULK) size += LINE_END_BYTES;
      }
      while (at < length && bytes[at] !== CR) at++;
      at += LINE_END_BYTES;
      if (type === BULK) at += size;
      else awaited += size;
    }
    this.bytes = bytes;
    this.start = start;
    this.end = at;
    this.hasNull = hasNull;
    this.hasError = hasError;
    return at <= length;
  }

  /** The number in the first line: an integer, or the size of an array or a string. */
  get number(): number {
    let number = 0;
    for (let at = this.start + 1; this.bytes[at] !== CR; at++) {
      number = number * 10 + this.bytes[at] - ZERO;
    }
    return number;
  }

  /** The offset behind the first line, where the first element of an array begins. */
  get contentStart(): number {
    let at = this.start;
    while (this.bytes[at] !== CR) at++;
    return at + LINE_END_BYTES;
  }

  startsWith(prefix: Uint8Array): boolean {
    for (let at = 0; at < prefix.length; at++) {
      if (this.bytes[this.start + at] !== prefix[at]) return false;
    }
    return true;
  }

  /** The beginning of the reply. */
  get text(): string {
    const end = Math.min(this.end, this.start + BYTES_SHOWN);
    return new TextDecoder("latin1").decode(
      this.bytes.subarray(this.start, end),
    );
  }

  /** The error for a reply that is not as expected. */
  unexpected(request: string): Error {
    const name = request.slice(0, BYTES_SHOWN);
    return new Error(`${name} was answered with ${JSON.stringify(this.text)}`);
  }
}
