/** The 32-bit xxHash with the seed 0, which is the checksum of LZ4 frames. */

import { concatenated } from "../../base/byte_string.ts";

const PRIME_1 = 0x9e3779b1;
const PRIME_2 = 0x85ebca77;
const PRIME_3 = 0xc2b2ae3d;
const PRIME_4 = 0x27d4eb2f;
const PRIME_5 = 0x165667b1;
/** A stripe has one 32-bit word for each lane. */
const STRIPE_BYTES = 16;

const { imul } = Math;

function rotate(word: number, bits: number): number {
  return word << bits | word >>> 32 - bits;
}

/** A hash of bytes that arrive in pieces. */
export class Xxh32 {
  readonly #lanes = Int32Array.of(PRIME_1 + PRIME_2, PRIME_2, 0, -PRIME_1);
  /** The bytes after the last whole stripe. */
  #tail = new Uint8Array(0);
  #totalBytes = 0;

  add(piece: Uint8Array): this {
    const bytes = this.#tail.length === 0
      ? piece
      : concatenated([this.#tail, piece]);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const lanes = this.#lanes;
    const end = bytes.length - bytes.length % STRIPE_BYTES;
    for (let at = 0; at < end; at += 4) {
      const lane = at >> 2 & 3;
      const sum = lanes[lane] + imul(view.getInt32(at, true), PRIME_2);
      lanes[lane] = imul(rotate(sum, 13), PRIME_1);
    }
    this.#tail = bytes.slice(end);
    this.#totalBytes += piece.length;
    return this;
  }

  digest(): number {
    const [a, b, c, d] = this.#lanes;
    const tail = new DataView(this.#tail.buffer);
    let hash = this.#totalBytes < STRIPE_BYTES
      ? PRIME_5
      : rotate(a, 1) + rotate(b, 7) + rotate(c, 12) + rotate(d, 18);
    hash += this.#totalBytes;
    let at = 0;
    for (; at + 4 <= tail.byteLength; at += 4) {
      hash += imul(tail.getInt32(at, true), PRIME_3);
      hash = imul(rotate(hash, 17), PRIME_4);
    }
    for (const byte of this.#tail.subarray(at)) {
      hash = imul(rotate(hash + imul(byte, PRIME_5), 11), PRIME_1);
    }
    hash = imul(hash ^ hash >>> 15, PRIME_2);
    hash = imul(hash ^ hash >>> 13, PRIME_3);
    return (hash ^ hash >>> 16) >>> 0;
  }
}
