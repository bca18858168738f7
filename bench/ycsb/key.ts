/** The keys of YCSB's records, as bytes that are reused from request to request. */

import { keySlot } from "../../src/base/key_slot.ts";
import { FnvHash } from "./fnv.ts";

const PREFIX = new TextEncoder().encode("user");
/** The prefix and the 19 digits of a 63-bit number. */
export const KEY_BYTES_MAX = 23;
const ZERO = 0x30;

const hash = new FnvHash();
const digits = new Uint8Array(20);

function putTenDigits(number: number, end: number): void {
  for (let at = end - 1; at >= end - 10; at--) {
    const rest = number / 10 | 0;
    digits[at] = ZERO + number - rest * 10;
    number = rest;
  }
}

/** One key: `user` and the hash of its record's number, in decimal. */
export class Key {
  readonly bytes = new Uint8Array(KEY_BYTES_MAX);
  length = 0;
  /** The key's score in the index, which is Java's `String.hashCode`. */
  score = 0;

  setToRecord(record: number): this {
    // The lower nine digits come with a leading zero, which the upper ten overwrite.
    putTenDigits(hash.of(record).divide(1e9), digits.length);
    putTenDigits(hash.quotient, digits.length - 9);
    let first = 1;
    while (first < digits.length - 1 && digits[first] === ZERO) first++;
    let length = 0;
    for (; length < PREFIX.length; length++) {
      this.bytes[length] = PREFIX[length];
    }
    while (first < digits.length) this.bytes[length++] = digits[first++];
    return this.setToBytes(this.bytes, 0, length);
  }

  setToBytes(source: Uint8Array, start: number, length: number): this {
    let score = 0;
    for (let at = 0; at < length; at++) {
      this.bytes[at] = source[start + at];
      score = Math.imul(score, 31) + this.bytes[at] | 0;
    }
    this.length = length;
    this.score = score;
    return this;
  }

  /** The key's slot in a cluster. */
  slot(): number {
    return keySlot(this.bytes.subarray(0, this.length));
  }
}
