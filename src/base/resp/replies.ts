/**
 * Finds where replies end in a stream that arrives in any pieces, and looks into complete
 * replies without decoding all of them. It takes RESP2 and RESP3 as servers write
 * them, in which lengths are always known in advance.
 */

import { type ByteString, fromBytes } from "../byte_string.ts";
import { BULK, CR, LF, LINE_END_BYTES, ZERO } from "./encoder.ts";

const MINUS = 0x2d;
const BULK_ERROR = 0x21;

/** Bytes that begin a value, by their use here. */
const enum Kind {
  None,
  /** Ends with its line. */
  Line,
  /** So many bytes and the end of a line follow. */
  Bulk,
  /** So many values follow. */
  Array,
  /** So many pairs of values. */
  Map,
  /** So many pairs, and then the value that they are about. */
  Attribute,
}

const KINDS = new Uint8Array(256);
for (
  const [characters, kind] of [
    ["+-:_#,(", Kind.Line],
    ["$!=", Kind.Bulk],
    ["*~>", Kind.Array],
    ["%", Kind.Map],
    ["|", Kind.Attribute],
  ] as const
) {
  for (const character of characters) KINDS[character.charCodeAt(0)] = kind;
}

/** The bytes are no reply: the other node does not speak RESP. */
export class ReplyError extends Error {
  override readonly name = "ReplyError";
}

/** The end of a line or a bulk string that is there whole, as most replies are; else -1. */
function endOfScalar(bytes: Uint8Array, start: number, length: number): number {
  if (start >= length) return -1;
  const kind = KINDS[bytes[start]];
  let at = start + 1;
  if (kind === Kind.Line) {
    while (at < length && bytes[at] !== LF) at++;
    return at < length ? at + 1 : -1;
  }
  if (kind !== Kind.Bulk) return -1;
  let count = 0;
  for (; at < length && bytes[at] >= ZERO && bytes[at] <= ZERO + 9; at++) {
    count = 10 * count + bytes[at] - ZERO;
  }
  const end = at + count + 2 * LINE_END_BYTES;
  return end <= length && bytes[at] === CR && bytes[at + 1] === LF ? end : -1;
}

/** Finds the ends of successive replies without copying or allocating. */
export class ReplyScanner {
  /** Values that are still to come before the reply is complete. */
  #valuesLeft = 1;
  /** Bytes of a bulk string that are still to come, with the end of its line. */
  #bulkLeft = 0;
  /** Of the line that has begun; None between two values. */
  #kind = Kind.None;
  #number = 0;
  #isNegative = false;

  /**
   * Goes on at `start`, up to `length`. Returns the place behind the reply that is under way, after
   * which the next one begins; -1 if more of it is to come.
   */
  scan(
    bytes: Uint8Array,
    start: number,
    length: number = bytes.length,
  ): number {
    const isBetween = this.#kind === Kind.None && this.#bulkLeft === 0;
    if (isBetween && this.#valuesLeft === 1) {
      const end = endOfScalar(bytes, start, length);
      if (end >= 0) return end;
    }
    let at = start;
    while (at < length) {
      if (this.#bulkLeft > 0) {
        const count = Math.min(this.#bulkLeft, length - at);
        this.#bulkLeft -= count;
        at += count;
        if (this.#bulkLeft > 0) return -1;
      } else {
        if (this.#kind === Kind.None) this.#begin(bytes[at++]);
        at = this.#line(bytes, at, length);
        if (this.#kind !== Kind.None || this.#bulkLeft > 0) continue;
      }
      if (this.#valuesLeft > 0) continue;
      this.#valuesLeft = 1;
      return at;
    }
    return -1;
  }

  #begin(first: number): void {
    this.#kind = KINDS[first];
    if (this.#kind === Kind.None) throw new ReplyError("invalid reply type");
    this.#number = 0;
    this.#isNegative = false;
  }

  /** Reads on to the end of the line, if that has come. */
  #line(bytes: Uint8Array, start: number, length: number): number {
    let at = start;
    if (this.#kind === Kind.Line) {
      // Such lines are short, and `indexOf` is a call into V8's runtime.
      while (at < length && bytes[at] !== LF) at++;
      if (at === length) return length;
      this.#endLine();
      return at + 1;
    }
    for (; at < length; at++) {
      const byte = bytes[at];
      const digit = byte - ZERO;
      if (digit >= 0 && digit <= 9) {
        this.#number = this.#number * 10 + digit;
      } else if (byte === LF) {
        this.#endLine();
        return at + 1;
      } else if (byte === MINUS) this.#isNegative = true;
      else if (byte !== CR) {
        throw new ReplyError("invalid length in a reply");
      }
    }
    return at;
  }

  #endLine(): void {
    const kind = this.#kind;
    this.#kind = Kind.None;
    this.#valuesLeft--;
    // Null in RESP2.
    if (this.#isNegative) return;
    const number = this.#number;
    if (kind === Kind.Bulk) this.#bulkLeft = number + 2;
    else if (kind === Kind.Array) this.#valuesLeft += number;
    else if (kind === Kind.Map) this.#valuesLeft += 2 * number;
    else if (kind === Kind.Attribute) this.#valuesLeft += 2 * number + 1;
  }
}

/** The elements of a reply that is an array; undefined if it is none. */
export function elementsOf(reply: Uint8Array): Uint8Array[] | undefined {
  if (KINDS[reply[0]] !== Kind.Array || reply[1] === MINUS) return undefined;
  const scanner = new ReplyScanner();
  const elements: Uint8Array[] = [];
  for (let at = reply.indexOf(LF) + 1; at < reply.length;) {
    const end = scanner.scan(reply, at);
    if (end < 0) throw new ReplyError("unterminated reply");
    elements.push(reply.subarray(at, end));
    at = end;
  }
  return elements;
}

export function isError(reply: Uint8Array): boolean {
  return reply[0] === MINUS || reply[0] === BULK_ERROR;
}

/** The contents of an error, a simple string or a number. */
export function lineOf(reply: Uint8Array): ByteString {
  return fromBytes(reply.subarray(1, -LINE_END_BYTES));
}

/** The contents of a bulk string; undefined if it is null, or another kind of reply. */
export function bulkOf(reply: Uint8Array): Uint8Array | undefined {
  if (reply[0] !== BULK || reply[1] === MINUS) return undefined;
  return reply.subarray(reply.indexOf(LF) + 1, -LINE_END_BYTES);
}
