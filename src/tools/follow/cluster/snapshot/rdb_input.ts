/** Reading RDB from bytes that may end anywhere. */

import { toBytes } from "../../../../base/byte_string.ts";

/** The bytes end before what is being read does. */
export class Short extends Error {
  override readonly name = "Short";
}

/** The bytes are no RDB that this program knows. */
export class RdbProblem extends Error {
  override readonly name = "RdbProblem";
}

const SHORT = new Short();
/** Encodings of strings that are none: integers of 1, 2 and 4 bytes, compressed text. */
const COMPRESSED = 3;
const LITERALS_MAX = 32;
/** Copying fewer bytes one by one is quicker. */
const COPY_BYTES_MIN = 32;

/** See the top of the file. Whoever catches `Short` begins anew from an earlier place. */
export class RdbInput {
  bytes: Uint8Array = new Uint8Array();
  at = 0;
  end = 0;
  /** `length` has read the encoding of a string. */
  #isEncoding = false;

  get left(): number {
    return this.end - this.at;
  }

  /** Passes over bytes; returns where they begin. */
  skip(length: number): number {
    const start = this.at;
    if (length > this.end - start) throw SHORT;
    this.at = start + length;
    return start;
  }

  byte(): number {
    if (this.at === this.end) throw SHORT;
    return this.bytes[this.at++];
  }

  /** A number of up to 8 bytes, the lowest first. */
  number(length: number): number {
    const start = this.skip(length);
    let value = 0;
    for (let i = length - 1; i >= 0; i--) {
      value = 256 * value + this.bytes[start + i];
    }
    return value;
  }

  #lengthOrEncoding(): number {
    const first = this.byte();
    this.#isEncoding = first >= 0xc0;
    if (first < 0x40) return first;
    if (first < 0x80) return (first & 63) << 8 | this.byte();
    if (this.#isEncoding) return first & 63;
    const bytes = first === 0x81 ? 8 : 4;
    const start = this.skip(bytes);
    let value = 0;
    for (let i = 0; i < bytes; i++) value = 256 * value + this.bytes[start + i];
    return value;
  }

  /** A length or count. */
  length(): number {
    const value = this.#lengthOrEncoding();
    if (this.#isEncoding) throw new RdbProblem("invalid length encoding");
    return value;
  }

  skipString(): void {
    const value = this.#lengthOrEncoding();
    if (!this.#isEncoding) this.skip(value);
    else if (value === COMPRESSED) {
      const packed = this.length();
      this.length();
      this.skip(packed);
    } else if (value < COMPRESSED) this.skip(1 << value);
    else throw new RdbProblem("unknown string encoding");
  }

  /** A string; in the input where it stands there as it is. */
  string(): Uint8Array {
    const value = this.#lengthOrEncoding();
    if (!this.#isEncoding) {
      const start = this.skip(value);
      return this.bytes.subarray(start, start + value);
    }
    if (value === COMPRESSED) {
      const packed = this.length();
      const length = this.length();
      const start = this.skip(packed);
      return decompress(this.bytes.subarray(start, start + packed), length);
    }
    if (value > COMPRESSED) {
      throw new RdbProblem("unknown string encoding");
    }
    const length = 1 << value;
    const unsigned = this.number(length);
    const range = 2 ** (8 * length);
    return toBytes(String(unsigned < range / 2 ? unsigned : unsigned - range));
  }
}

/** Text that was compressed by LZF: runs of literals, and repetitions of what came before. */
function decompress(packed: Uint8Array, length: number): Uint8Array {
  const text = new Uint8Array(length);
  let written = 0;
  for (let at = 0; at < packed.length;) {
    const control = packed[at++];
    if (control < LITERALS_MAX) {
      text.set(packed.subarray(at, at + control + 1), written);
      at += control + 1;
      written += control + 1;
      continue;
    }
    let run = (control >> 5) + 2;
    if (run === 9) run += packed[at++];
    let from = written - ((control & 31) << 8 | packed[at++]) - 1;
    if (from < 0) break;
    if (run > COPY_BYTES_MIN && from + run <= written) {
      text.copyWithin(written, from, from + run);
      written += run;
    } // Bytes that are written may be repeated at once.
    else for (; run > 0; run--) text[written++] = text[from++];
  }
  if (written !== length) {
    throw new RdbProblem("corrupt compressed string");
  }
  return text;
}
