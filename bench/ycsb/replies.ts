/** Checks each reply against its request. */

import { Key, KEY_BYTES_MAX } from "./key.ts";
import { FIELD_HEADS, STAMP_BYTES, stampByte } from "./requests.ts";
import { FIELD_BYTES, FIELD_COUNT, SCAN_LENGTH_MAX } from "./workloads.ts";

/** A reply is as expected, an error reply, empty, or something else than was stored. */
export type Outcome = "ok" | "error" | "miss" | "wrong";

const CR = 0x0d;
const BULK = 0x24;
const ARRAY = 0x2a;
const MINUS = 0x2d;
const ZERO = 0x30;
const LINE_END_BYTES = 2;

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);
export const OK_REPLY = encode("+OK\r\n");
export const ADDED_REPLY = encode(":1\r\n");
const EMPTY_REPLY = encode("*0\r\n");
const RECORD_HEAD = encode(`*${2 * FIELD_COUNT}\r\n`);
const FIELD_DIGIT_OFFSET = "$6\r\nfield".length;

function hasAt(bytes: Uint8Array, start: number, part: Uint8Array): boolean {
  for (let at = 0; at < part.length; at++) {
    if (bytes[start + at] !== part[at]) return false;
  }
  return true;
}

/** The kind of failure of a reply that is not as expected. */
function failureOf(bytes: Uint8Array, start: number): Outcome {
  if (bytes[start] === MINUS) return "error";
  return hasAt(bytes, start, EMPTY_REPLY) ? "miss" : "wrong";
}

/** Checks a complete reply that can have only one form. */
export function checkExact(
  bytes: Uint8Array,
  start: number,
  expected: Uint8Array,
): Outcome {
  return hasAt(bytes, start, expected) ? "ok" : failureOf(bytes, start);
}

/** Checks that a complete reply has every field once, with its length and its stamp. */
export function checkRecord(
  bytes: Uint8Array,
  start: number,
  key: Key,
): Outcome {
  if (!hasAt(bytes, start, RECORD_HEAD)) return failureOf(bytes, start);
  let at = start + RECORD_HEAD.length;
  let seen = 0;
  for (let count = 0; count < FIELD_COUNT; count++) {
    const field = bytes[at + FIELD_DIGIT_OFFSET] - ZERO;
    const head = FIELD_HEADS[field];
    if (head === undefined || !hasAt(bytes, at, head)) return "wrong";
    at += head.length;
    for (let index = 0; index < STAMP_BYTES; index++) {
      if (bytes[at + index] !== stampByte(key, field, index)) return "wrong";
    }
    at += FIELD_BYTES + LINE_END_BYTES;
    seen |= 1 << field;
  }
  return seen === (1 << FIELD_COUNT) - 1 ? "ok" : "wrong";
}

/** The keys that a scan of the index returned. */
export class ScannedKeys {
  readonly keys: Key[] = [];
  count = 0;
  #at = 0;

  /**
   * Takes the keys from a complete reply. They must begin at `firstScore` and ascend, and
   * may be fewer than `wanted` only if they reach `lastScore`, the end of the index.
   */
  take(
    bytes: Uint8Array,
    start: number,
    firstScore: number,
    wanted: number,
    lastScore: number,
  ): Outcome {
    this.#at = start;
    this.count = this.#readSize(bytes, ARRAY, SCAN_LENGTH_MAX);
    if (this.count < 1 || this.count > wanted) return failureOf(bytes, start);
    let score = firstScore;
    for (let index = 0; index < this.count; index++) {
      const length = this.#readSize(bytes, BULK, KEY_BYTES_MAX);
      if (length < 1) return "wrong";
      const key = (this.keys[index] ??= new Key())
        .setToBytes(bytes, this.#at, length);
      this.#at += length + LINE_END_BYTES;
      if (index === 0 ? key.score !== score : key.score < score) return "wrong";
      score = key.score;
    }
    return this.count === wanted || score >= lastScore ? "ok" : "wrong";
  }

  /** Reads the line that opens an array or a bulk string; -1 for any other line. */
  #readSize(bytes: Uint8Array, type: number, sizeMax: number): number {
    if (bytes[this.#at++] !== type) return -1;
    let size = 0;
    while (bytes[this.#at] !== CR) {
      const digit = bytes[this.#at++] - ZERO;
      size = size * 10 + digit;
      if (!(digit >= 0 && digit <= 9 && size <= sizeMax)) return -1;
    }
    this.#at += LINE_END_BYTES;
    return size;
  }
}
