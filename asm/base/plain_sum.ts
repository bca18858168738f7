/**
 * The fast path of INCRBYFLOAT and HINCRBYFLOAT: the `long double` sum of two plain
 * decimal numbers, as text. A plain number is one that `extendedParse` reads.
 * src/base/long_double.ts gives the same digits, and handles all other numbers.
 */
import { mulWide, mulWideHigh } from "./_wide";
import {
  exponentOf,
  EXTENDED_BYTES,
  extendedAdd,
  extendedParse,
  isNegative,
  mantissaOf,
  PARSED,
} from "./extended";
import { writeDigits, writeU64 } from "./number";

/** Longest plain number. Redis refuses very long texts, even of leading zeros. */
export const PLAIN_BYTES_MAX: u32 = 64;

/** Decimals of `%.17Lf`, and ten to that power. */
const PLACES: u32 = 17;
const PLACES_SCALE: u64 = 100000000000000000;
const HALF: u64 = 1 << 63;

const sum: u32 = <u32>memory.data(EXTENDED_BYTES, 8);
const addend: u32 = <u32>memory.data(EXTENDED_BYTES, 8);
/** A sign, 20 digits, a point and PLACES decimals. */
const text: u32 = <u32>memory.data(40, 8);

function read(number: u32, ptr: u32, length: u32): bool {
  return length <= PLAIN_BYTES_MAX && extendedParse(number, ptr, length) == PARSED;
}

/** Whether a text is a plain number. */
export function isPlainNumber(ptr: u32, length: u32): bool {
  return read(addend, ptr, length);
}

/**
 * Writes the sum of two texts at `plainSumPtr` and returns its length; 0 if one of them
 * is not a plain number, or the sum's magnitude is 2^64 or more.
 */
export function plainSum(a: u32, aLength: u32, b: u32, bLength: u32): u32 {
  if (!read(sum, a, aLength) || !read(addend, b, bLength)) return 0;
  extendedAdd(sum, addend);
  const mantissa = mantissaOf(sum);
  if (mantissa == 0) return writeFixed(false, 0, 0);
  if (exponentOf(sum) > 0) return 0;
  const bits = <u64>-exponentOf(sum);
  if (bits == 0) return writeFixed(isNegative(sum), mantissa, 0);
  return bits < 64
    ? writeFixed(isNegative(sum), mantissa >> bits, decimalsOf(mantissa << 64 - bits, 0))
    : writeFixed(isNegative(sum), 0, decimalsOf(mantissa, bits - 64));
}

/** The text of the last `plainSum`. */
export function plainSumPtr(): u32 {
  return text;
}

/** `fraction` / 2^(64 + `shift`) * PLACES_SCALE, rounded to nearest, ties to even. */
function decimalsOf(fraction: u64, shift: u64): u64 {
  if (shift >= 64) return 0;
  let low = mulWide(fraction, PLACES_SCALE);
  let high = mulWideHigh();
  if (shift != 0) {
    low = high << 64 - shift | low >> shift | <u64>(low << 64 - shift != 0);
    high >>= shift;
  }
  return high + <u64>(low > HALF || low == HALF && (high & 1) != 0);
}

/** Writes a number without trailing zeros or a negative zero; `decimals` is at most PLACES_SCALE. */
function writeFixed(negative: bool, whole: u64, decimals: u64): u32 {
  if (decimals == PLACES_SCALE) return writeFixed(negative, whole + 1, 0);
  let end = text;
  if (negative && (whole | decimals) != 0) store<u8>(end++, 0x2d);
  end += writeU64(end, whole);
  if (decimals == 0) return end - text;
  store<u8>(end++, 0x2e);
  writeDigits(end, decimals, PLACES);
  end += PLACES;
  while (load<u8>(end - 1) == 0x30) end--;
  return end - text;
}
