/** Lengths, strings and modules' values as RDB has them, for the records that the core does not read. */

import { toBytes } from "./byte_string.ts";

const LENGTH_32 = 0x80;
const LENGTH_64 = 0x81;
/** A string's first byte from here on names an encoding: an integer of 1, 2 or 4 bytes, or LZF. */
const ENCODED = 0xc0;
export const ENCODED_LZF = 0xc3;
/** The opcodes before the values of a module. All others stand before a length. */
export const MODULE_OPCODE = { end: 0, float: 3, double: 4, string: 5 };

/** A length as RDB has it. */
export function lengthBytes(value: number): number[] {
  if (value < 64) return [value];
  if (value < 16384) return [0x40 | value >> 8, value & 255];
  const high = Math.floor(value / 2 ** 32);
  const word = (word: number) => [
    word >>> 24,
    word >>> 16 & 255,
    word >>> 8 & 255,
    word & 255,
  ];
  if (high === 0) return [LENGTH_32, ...word(value)];
  return [LENGTH_64, ...word(high), ...word(value % 2 ** 32)];
}

/** Expands an LZF string to `length` bytes, or throws `RangeError`. */
export type Expand = (packed: Uint8Array, length: number) => Uint8Array;

/** Reads one field after another. Throws `RangeError` for one that is cut off or corrupt. */
export class RdbReader {
  /** The offset of the next field. */
  at = 0;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  readonly #expand: Expand;

  constructor(bytes: Uint8Array, expand: Expand) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#expand = expand;
  }

  /** The offset of the next `count` bytes, which are consumed. */
  #take(count: number): number {
    if (count > this.#bytes.length - this.at) throw new RangeError("cut off");
    return (this.at += count) - count;
  }

  #slice(count: number): Uint8Array {
    return this.#bytes.subarray(this.#take(count), this.at);
  }

  byte(): number {
    return this.#bytes[this.#take(1)];
  }

  length(): number {
    const first = this.byte();
    if (first < 0x40) return first;
    if (first < LENGTH_32) return (first & 0x3f) << 8 | this.byte();
    if (first === LENGTH_32) return this.#view.getUint32(this.#take(4));
    if (first !== LENGTH_64) throw new RangeError("not a length");
    return Number(this.#view.getBigUint64(this.#take(8)));
  }

  /** The ID of a module's type, which is a length of up to 64 bits. */
  id(): bigint {
    if (this.#bytes[this.at] !== LENGTH_64) return BigInt(this.length());
    return this.#view.getBigUint64(this.#take(9) + 1);
  }

  /** A string that is stored plainly is a view of the reader's bytes. */
  string(): Uint8Array {
    if (this.#bytes[this.at] < ENCODED) return this.#slice(this.length());
    const encoding = this.byte();
    if (encoding !== ENCODED_LZF) return toBytes(`${this.#integer(encoding)}`);
    const [packedBytes, length] = [this.length(), this.length()];
    return this.#expand(this.#slice(packedBytes), length);
  }

  #integer(encoding: number): number {
    const view = this.#view;
    if (encoding === ENCODED) return view.getInt8(this.#take(1));
    if (encoding === ENCODED + 1) return view.getInt16(this.#take(2), true);
    if (encoding === ENCODED + 2) return view.getInt32(this.#take(4), true);
    throw new RangeError("not a string");
  }

  /** The value of a module behind its opcode. */
  moduleValue(opcode: number): number | Uint8Array {
    switch (opcode) {
      case MODULE_OPCODE.float:
        return this.#view.getFloat32(this.#take(4), true);
      case MODULE_OPCODE.double:
        return this.#view.getFloat64(this.#take(8), true);
    }
    return opcode === MODULE_OPCODE.string ? this.string() : this.length();
  }
}
