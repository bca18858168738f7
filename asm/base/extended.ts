/**
 * Sums of numbers as C's `long double` has them on x86-64: 64 bits of mantissa,
 * rounded to nearest, ties to even. src/base/long_double.ts has all of that type;
 * here is what common numbers are added with. Exponents do not end: no sum of
 * doubles leaves the type's range.
 *
 *   a number  +0 u64 mantissa, its highest bit set, or 0
 *             +8 i32 power of two of its lowest bit   +12 u32 1 if negative
 */
import { divideWide, divideWideRest, pow5 } from "./_wide";

export const EXTENDED_BYTES: u32 = 16;
const TOP: u64 = 1 << 63;
/** Any number of so many decimal digits fits in 64 bits. */
const DIGITS_MAX: u32 = 19;

/** Results of `extendedParse`. */
export const PARSED: u32 = 1;
export const NO_NUMBER: u32 = 0;
/** Perhaps a number: with an exponent, or of more than 19 digits on a side of the point. */
export const UNUSUAL: u32 = 2;

// @ts-ignore: decorator
@inline
export function mantissaOf(number: u32): u64 {
  return load<u64>(number);
}

// @ts-ignore: decorator
@inline
export function exponentOf(number: u32): i32 {
  return load<i32>(number, 8);
}

// @ts-ignore: decorator
@inline
export function isNegative(number: u32): bool {
  return load<u32>(number, 12) != 0;
}

/** Sets a number to `mantissa` * 2^`exponent`. */
export function extendedSet(
  number: u32,
  mantissa: u64,
  exponent: i32,
  negative: bool,
): void {
  const zeros = mantissa == 0 ? 0 : clz(mantissa);
  store<u64>(number, mantissa << zeros);
  store<i32>(number, exponent - <i32>zeros, 8);
  store<u32>(number, <u32>negative, 12);
}

export function extendedFromInteger(number: u32, value: i64): void {
  const magnitude: u64 = value < 0 ? 0 - <u64>value : <u64>value;
  extendedSet(number, magnitude, 0, value < 0);
}

/** Sets a number to a double, which must be finite. */
export function extendedFromDouble(number: u32, value: f64): void {
  const bits = reinterpret<u64>(value);
  const biased = <i32>(bits >> 52 & 0x7ff);
  const fraction = bits & 0xfffffffffffff;
  const mantissa = biased == 0 ? fraction : fraction | 0x10000000000000;
  extendedSet(number, mantissa, max(biased, 1) - 1075, bits >> 63 != 0);
}

/** Sets a number to the upper half of 128 bits, rounded by the lower one. */
function setRounded(
  number: u32,
  high: u64,
  low: u64,
  exponent: i32,
  negative: bool,
): void {
  const isUp = low > TOP || low == TOP && (high & 1) != 0;
  if (isUp && high == u64.MAX_VALUE) extendedSet(number, TOP, exponent + 1, negative);
  else extendedSet(number, high + <u64>isUp, exponent, negative);
}

/** `number += other` */
export function extendedAdd(number: u32, other: u32): void {
  if (mantissaOf(other) == 0 || mantissaOf(number) == 0) {
    if (mantissaOf(other) != 0) memory.copy(number, other, EXTENDED_BYTES);
    // Nothing and nothing is -0 only if both are.
    else if (mantissaOf(number) == 0 && !isNegative(other)) {
      store<u32>(number, 0, 12);
    }
    return;
  }
  const isLarger = exponentOf(number) > exponentOf(other) ||
    exponentOf(number) == exponentOf(other) &&
      mantissaOf(number) >= mantissaOf(other);
  const large = isLarger ? number : other;
  const small = isLarger ? other : number;
  const shift = <u64>(exponentOf(large) - exponentOf(small));
  const bits = mantissaOf(small);
  let high: u64 = shift < 64 ? bits >> shift : 0;
  let low: u64 = 0;
  if (shift > 0 && shift < 64) low = bits << 64 - shift;
  else if (shift >= 64 && shift < 128) low = bits >> shift - 64;
  // Bits that are lost count as one.
  const isCut = shift > 64 && (shift >= 128 || bits << 128 - shift != 0);
  if (isCut) low |= 1;
  const exponent = exponentOf(large);
  const negative = isNegative(large);
  if (isNegative(small) == negative) {
    const sum = mantissaOf(large) + high;
    if (sum >= high) return setRounded(number, sum, low, exponent, negative);
    const rest = low >> 1 | low & 1 | sum << 63;
    return setRounded(number, sum >> 1 | TOP, rest, exponent + 1, negative);
  }
  high = mantissaOf(large) - high - <u64>(low != 0);
  low = 0 - low;
  if ((high | low) == 0) return extendedSet(number, 0, 0, false);
  if (high == 0) return extendedSet(number, low, exponent - 64, negative);
  const zeros = clz(high);
  if (zeros != 0) {
    high = high << zeros | low >> 64 - zeros;
    low <<= zeros;
  }
  setRounded(number, high, low, exponent - <i32>zeros, negative);
}

/** `a < b` */
export function extendedIsLess(a: u32, b: u32): bool {
  const isZero = mantissaOf(a) == 0;
  if (isZero || mantissaOf(b) == 0) {
    return isZero ? mantissaOf(b) != 0 && !isNegative(b) : isNegative(a);
  }
  if (isNegative(a) != isNegative(b)) return isNegative(a);
  if (exponentOf(a) != exponentOf(b)) {
    return exponentOf(a) < exponentOf(b) != isNegative(a);
  }
  if (mantissaOf(a) == mantissaOf(b)) return false;
  return mantissaOf(a) < mantissaOf(b) != isNegative(a);
}

/** Result of a text in which a byte is neither digit nor point: a number only as `1e5`, `0x1f`, `inf`. */
function unusual(byte: u32): u32 {
  const letter = byte | 32;
  return letter == 0x65 || letter == 0x78 || letter == 0x69
    ? UNUSUAL
    : NO_NUMBER;
}

/** Sets a number to the one that a text is, if that is digits with a sign and a point. */
export function extendedParse(number: u32, ptr: u32, length: u32): u32 {
  if (length == 0) return NO_NUMBER;
  const sign = <u32>load<u8>(ptr);
  let digits: u64 = 0;
  let count: u32 = 0;
  let places: i32 = 0;
  let hasPoint = false;
  let isEmpty = true;
  for (let i: u32 = sign == 0x2b || sign == 0x2d ? 1 : 0; i < length; i++) {
    const byte = <u32>load<u8>(ptr + i);
    if (byte == 0x2e && !hasPoint) {
      hasPoint = true;
      continue;
    }
    if (byte - 48 > 9) return unusual(byte);
    if ((count != 0 || byte != 48) && ++count > DIGITS_MAX) return parseLong(number, ptr, length);
    isEmpty = false;
    digits = digits * 10 + <u64>(byte - 48);
    if (hasPoint) places++;
  }
  if (isEmpty) return NO_NUMBER;
  if (digits == 0) places = 0;
  if (places > 27) return UNUSUAL;
  divideByTens(number, digits, places, sign == 0x2d);
  return PARSED;
}

/** `extendedParse` of more than DIGITS_MAX digits: the integer part and the fraction are read apart. */
function parseLong(number: u32, ptr: u32, length: u32): u32 {
  const sign = <u32>load<u8>(ptr);
  let whole: u64 = 0;
  let digits: u64 = 0;
  let count: u32 = 0;
  let hasPoint = false;
  for (let i: u32 = sign == 0x2b || sign == 0x2d ? 1 : 0; i < length; i++) {
    const byte = <u32>load<u8>(ptr + i);
    if (byte == 0x2e && !hasPoint) {
      hasPoint = true;
      whole = digits;
      digits = 0;
      count = 0;
    } else if (byte - 48 > 9 || ++count > DIGITS_MAX) return UNUSUAL;
    else digits = digits * 10 + <u64>(byte - 48);
  }
  // Neither part has all the significant digits, so `whole` is not 0.
  const divisor = pow5(<i32>count) << <u64>count;
  const scale = clz(divisor);
  const fraction = divideWide(digits << scale, 0, divisor << scale);
  const zeros = clz(whole);
  const high = zeros == 0 ? whole : whole << zeros | fraction >> 64 - zeros;
  const low = fraction << zeros | <u64>(divideWideRest() != 0);
  setRounded(number, high, low, -<i32>zeros, sign == 0x2d);
  return PARSED;
}

/** Sets a number to `digits` / 10^`places`. */
function divideByTens(
  number: u32,
  digits: u64,
  places: i32,
  negative: bool,
): void {
  if (places == 0) return extendedSet(number, digits, 0, negative);
  const zeros = clz(digits);
  const divisor = pow5(places);
  const zerosDivisor = clz(divisor);
  const top = digits << zeros;
  const bottom = divisor << zerosDivisor;
  const isBelow = top < bottom;
  const quotient = isBelow
    ? divideWide(top, 0, bottom)
    : divideWide(top >> 1, top << 63, bottom);
  const rest = divideWideRest();
  // The remainder as the lower half: below, at, or above the middle.
  const half = bottom - rest;
  const low: u64 = rest == 0 ? 0 : rest < half ? 1 : rest == half ? TOP : TOP | 1;
  const exponent = <i32>zerosDivisor - <i32>zeros - places -
    (isBelow ? 64 : 63);
  setRounded(number, quotient, low, exponent, negative);
}
