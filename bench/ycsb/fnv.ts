/** The hash with which YCSB scatters popular records and names keys. */

const TWO_TO_32 = 2 ** 32;
const OFFSET_BASIS_HIGH = 0xcbf29ce4;
const OFFSET_BASIS_LOW = 0x84222325;
/** The FNV prime is 2 ** 40 plus this. */
const PRIME_LOW = 0x1b3;

/**
 * The magnitude of the 64-bit FNV-1a hash of a number's eight bytes, read as a signed
 * integer. It is kept in two words, because a `bigint` would be allocated per request.
 */
export class FnvHash {
  #high = 0;
  #low = 0;
  /** The quotient of the last {@linkcode divide}; exact if it is below 2 ** 53. */
  quotient = 0;

  /** Replaces the hash with that of a non-negative safe integer. */
  of(number: number): this {
    const upper = Math.floor(number / TWO_TO_32);
    let high = OFFSET_BASIS_HIGH | 0;
    let low = OFFSET_BASIS_LOW | 0;
    for (let byte = 0; byte < 8; byte++) {
      low ^= (byte < 4 ? number : upper) >>> (byte & 3) * 8 & 0xff;
      const carry = (low >>> 16) * PRIME_LOW +
          ((low & 0xffff) * PRIME_LOW >>> 16) >>> 16;
      high = Math.imul(high, PRIME_LOW) + (low << 8) + carry | 0;
      low = Math.imul(low, PRIME_LOW);
    }
    const isNegative = high < 0;
    this.#high = (isNegative ? ~high + (low === 0 ? 1 : 0) : high) >>> 0;
    this.#low = (isNegative ? -low : low) >>> 0;
    return this;
  }

  /** Divides by at most 2 ** 32, 16 bits at a time, and returns the remainder. */
  divide(divisor: number): number {
    let quotient = Math.floor(this.#high / divisor);
    let rest = this.#high - quotient * divisor;
    for (let shift = 16; shift >= 0; shift -= 16) {
      rest = rest * 0x10000 + (this.#low >>> shift & 0xffff);
      const digit = Math.floor(rest / divisor);
      quotient = quotient * 0x10000 + digit;
      rest -= digit * divisor;
    }
    this.quotient = quotient;
    return rest;
  }
}
