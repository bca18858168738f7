/**
 * The commands that YCSB's Redis binding sends. A record is a hash, and one sorted set
 * indexes all keys for scans.
 */

import { noise } from "../load/template.ts";
import { Key } from "./key.ts";
import { FIELD_BYTES, FIELD_COUNT } from "./workloads.ts";

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);

export const INDEX_NAME = "_indices";
export const INDEX_KEY: Key = new Key()
  .setToBytes(encode(INDEX_NAME), 0, INDEX_NAME.length);

/** The bytes before the value of each field, in a request and in a reply. */
export const FIELD_HEADS: readonly Uint8Array[] = Array.from(
  { length: FIELD_COUNT },
  (_, field) => encode(`$6\r\nfield${field}\r\n$${FIELD_BYTES}\r\n`),
);

/** A value begins with a stamp of its key and field, by which a read is checked. */
export const STAMP_BYTES = 6;

/** One byte of a stamp: six bits of it, as a printable character. */
export function stampByte(key: Key, field: number, at: number): number {
  return 0x30 + ((key.score ^ Math.imul(field, 0x9e3779b9)) >>> at * 6 & 0x3f);
}

/** No request is longer than an insert, which takes about 1,250 bytes. */
const REQUEST_BYTES_MAX = 2048;
const READ = encode("*2\r\n$7\r\nHGETALL\r\n");
const UPDATE = encode("*4\r\n$5\r\nHMSET\r\n");
const INSERT = encode(`*${2 + 2 * FIELD_COUNT}\r\n$5\r\nHMSET\r\n`);
const ADD_TO_INDEX = encode("*4\r\n$4\r\nZADD\r\n");
const SCAN = encode("*7\r\n$13\r\nZRANGEBYSCORE\r\n");
const SCAN_LIMIT = encode("$4\r\n+inf\r\n$5\r\nLIMIT\r\n$1\r\n0\r\n");
const LINE_END = encode("\r\n");
const BULK = 0x24;
const MINUS = 0x2d;
const ZERO = 0x30;

function digitCount(magnitude: number): number {
  let count = 1;
  for (let limit = 10; limit <= magnitude; limit *= 10) count++;
  return count;
}

/** The requests that one connection has yet to send. */
export class RequestBuffer {
  readonly bytes: Uint8Array<ArrayBuffer>;
  length = 0;

  constructor(requestsMax: number) {
    this.bytes = new Uint8Array(requestsMax * REQUEST_BYTES_MAX);
  }

  read(key: Key): void {
    this.#put(READ);
    this.#putKey(key);
  }

  update(key: Key, field: number): void {
    this.#put(UPDATE);
    this.#putKey(key);
    this.#putField(key, field);
  }

  insert(key: Key): void {
    this.#put(INSERT);
    this.#putKey(key);
    for (let field = 0; field < FIELD_COUNT; field++) {
      this.#putField(key, field);
    }
  }

  addToIndex(key: Key): void {
    this.#put(ADD_TO_INDEX);
    this.#putKey(INDEX_KEY);
    this.#putInteger(key.score);
    this.#putKey(key);
  }

  scanIndex(first: Key, count: number): void {
    this.#put(SCAN);
    this.#putKey(INDEX_KEY);
    this.#putInteger(first.score);
    this.#put(SCAN_LIMIT);
    this.#putInteger(count);
  }

  #putField(key: Key, field: number): void {
    this.#put(FIELD_HEADS[field]);
    for (let at = 0; at < STAMP_BYTES; at++) {
      this.bytes[this.length++] = stampByte(key, field, at);
    }
    const letters = noise();
    const from = Math.floor(Math.random() * (letters.length - FIELD_BYTES));
    this.#put(letters, from, from + FIELD_BYTES - STAMP_BYTES);
    this.#put(LINE_END);
  }

  #putKey(key: Key): void {
    this.bytes[this.length++] = BULK;
    this.#putLine(key.length);
    this.#put(key.bytes, 0, key.length);
    this.#put(LINE_END);
  }

  #putInteger(integer: number): void {
    const magnitude = Math.abs(integer);
    this.bytes[this.length++] = BULK;
    this.#putLine(digitCount(magnitude) + (integer < 0 ? 1 : 0));
    if (integer < 0) this.bytes[this.length++] = MINUS;
    this.#putLine(magnitude);
  }

  #putLine(magnitude: number): void {
    const start = this.length;
    this.length += digitCount(magnitude);
    for (let at = this.length - 1; at >= start; at--) {
      const rest = magnitude / 10 | 0;
      this.bytes[at] = ZERO + magnitude - rest * 10;
      magnitude = rest;
    }
    this.#put(LINE_END);
  }

  /** Copies byte by byte, because a subarray would be allocated. */
  #put(source: Uint8Array, start = 0, end = source.length): void {
    const { bytes } = this;
    let { length } = this;
    for (let at = start; at < end; at++) bytes[length++] = source[at];
    this.length = length;
  }
}
