/**
 * The floating-point formats in which RedisJSON keeps arrays of numbers. Here every such
 * number is the double of the same value.
 */

import { toBytes } from "../base/byte_string.ts";
import { formatNumber, fromDouble, toDouble } from "./number.ts";
import {
  CLOSE_BRACKET,
  COMMA,
  MINUS,
  OPEN_BRACKET,
  QUOTE,
  ZERO,
} from "./syntax.ts";
import type { TextDocument } from "./text/document.ts";
import type { JsonNumber } from "./value.ts";

/** Rounds to the nearest value of a format, ties to even; infinite if it is out of range. */
export type Rounding = (value: number) => number;

/** Formats by their names in `JSON.SET … FPHA`. RedisJSON rounds to single precision first. */
export const FLOAT_FORMATS: ReadonlyMap<string, Rounding> = new Map([
  ["fp16", (value: number) => Math.f16round(Math.fround(value))],
  ["bf16", (value: number) => fromBfloat16(toBfloat16(value))],
  ["fp32", Math.fround],
  ["fp64", (value: number) => value],
]);

const scratch = new DataView(new ArrayBuffer(4));

/** The bits of the nearest bfloat16 to the nearest single-precision number, ties to even. */
export function toBfloat16(value: number): number {
  scratch.setFloat32(0, value);
  const bits = scratch.getUint32(0);
  return bits + 0x7fff + (bits >>> 16 & 1) >>> 16;
}

/** The value of the bits of a bfloat16: the high half of a single-precision number. */
export function fromBfloat16(bits: number): number {
  scratch.setUint32(0, bits << 16);
  return scratch.getFloat32(0);
}

/** Significant digits that tell any two single-precision numbers apart. */
const FLOAT_32_DIGITS = 9;

/**
 * A rounding whose result is the shortest decimal that stands for the rounded value, which is
 * what RedisJSON prints: 0.1 in half precision stays 0.1.
 */
export function asPrinted(round: Rounding): Rounding {
  return (value: number): number => {
    const rounded = round(value);
    if (rounded === 0 || !Number.isFinite(rounded)) return rounded;
    for (let digits = 1; digits <= FLOAT_32_DIGITS; digits++) {
      const decimal = Number(rounded.toPrecision(digits));
      if (round(decimal) === rounded) return decimal;
    }
    return rounded;
  };
}

/** Numbers that are replaced by one edit. */
const EDITED_NUMBERS_MAX = 1024;

/**
 * Rounds the numbers that each array begins with, as RedisJSON does for `FPHA`. It reads one
 * view of a text and edits another. The rounding throws if a number is out of range.
 */
export function roundArrays(
  source: TextDocument,
  target: TextDocument,
  round: Rounding,
): void {
  const { length } = source;
  let isLeading = false;
  for (let at = 0; at < length;) {
    const start = at;
    const texts: string[] = [];
    while (isLeading && texts.length < EDITED_NUMBERS_MAX) {
      const end = elementNumberEnd(source, at);
      isLeading = end > at && source.byteAt(end) === COMMA;
      if (end === at) break;
      const value = toDouble(source.parse(at, end) as JsonNumber);
      texts.push(formatNumber(fromDouble(round(value))));
      at = end + 1;
    }
    if (texts.length > 0) {
      const shift = target.length - length;
      target.splice(start + shift, at - 1 + shift, toBytes(texts.join()));
      continue;
    }
    const byte = source.byteAt(at);
    isLeading = byte === OPEN_BRACKET;
    at = byte === QUOTE ? source.stringEnd(at) : at + 1;
  }
}

/** The end of the number at an offset in an array, or the offset if none is there. */
function elementNumberEnd(text: TextDocument, start: number): number {
  let byte = text.byteAt(start);
  if (byte !== MINUS && (byte < ZERO || byte > ZERO + 9)) return start;
  let at = start;
  while (byte !== COMMA && byte !== CLOSE_BRACKET) byte = text.byteAt(++at);
  return at;
}
