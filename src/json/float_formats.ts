/**
 * The floating-point formats in which RedisJSON keeps arrays of numbers. Here every such
 * number is the double of the same value.
 */

import { fromDouble, toDouble } from "./number.ts";
import type { JsonWriter } from "./serialize.ts";
import { isContainer, isNumber, JsonObject, type JsonValue } from "./value.ts";
import { elementsOf, forReadingWhole } from "./view.ts";

/** Rounds to the nearest value of a format, ties to even; infinite if it is out of range. */
export type Rounding = (value: number) => number;

const FLOAT_16_MAX = 65504;
const BFLOAT_16_MAX = (2 - 2 ** -7) * 2 ** 127;

/** Formats by their names in `JSON.SET … FPHA`. */
export const FLOAT_FORMATS: ReadonlyMap<string, Rounding> = new Map([
  ["fp16", (value: number) => narrow(value, 10, -14, FLOAT_16_MAX)],
  ["bf16", (value: number) => narrow(value, 7, -126, BFLOAT_16_MAX)],
  ["fp32", Math.fround],
  ["fp64", (value: number) => value],
]);

const scratch = new DataView(new ArrayBuffer(4));

/** The value of the bits of an IEEE 754 half-precision number. */
export function fromFloat16(bits: number): number {
  const sign = bits & 0x8000 ? -1 : 1;
  const exponent = bits >> 10 & 31;
  const fraction = bits & 1023;
  if (exponent === 31) return fraction === 0 ? sign * Infinity : NaN;
  if (exponent === 0) return sign * fraction * 2 ** -24;
  return sign * (1024 + fraction) * 2 ** (exponent - 25);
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

/** Rounds to single precision, as RedisJSON does first, and then to fewer bits. */
function narrow(
  value: number,
  fractionBits: number,
  exponentMin: number,
  max: number,
): number {
  scratch.setFloat32(0, value);
  const single = scratch.getFloat32(0);
  const exponent = (scratch.getUint32(0) >>> 23 & 255) - 127;
  const unit = 2 ** (Math.max(exponent, exponentMin) - fractionBits);
  // Doubles of this size are a unit apart, so that the addition rounds.
  const bias = unit * 2 ** 52;
  const size = Math.abs(single) + bias - bias;
  return Math.sign(single) * (size > max ? Infinity : size);
}

/**
 * Writes a value, and rounds the numbers that each array within it begins with, as RedisJSON
 * does for `FPHA`. The rounding throws if one is out of range.
 */
export function writeRounded(
  writer: JsonWriter,
  value: JsonValue,
  round: Rounding,
): void {
  if (!isContainer(value)) return writer.value(value);
  const container = forReadingWhole(value);
  if (container instanceof JsonObject) {
    let count = 0;
    writer.syntax("{");
    container.forEach((key, member) => {
      if (count++ > 0) writer.syntax(",");
      writer.value(key);
      writer.syntax(":");
      writeRounded(writer, member, round);
    });
    return writer.syntax("}");
  }
  const elementAt = elementsOf(container);
  let isLeading = true;
  writer.syntax("[");
  for (let i = 0, { length } = container; i < length; i++) {
    if (i > 0) writer.syntax(",");
    const element = elementAt(i);
    if (isLeading && isNumber(element)) {
      writer.value(fromDouble(round(toDouble(element))));
    } else {
      isLeading = false;
      writeRounded(writer, element, round);
    }
  }
  writer.syntax("]");
}
