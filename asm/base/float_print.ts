/**
 * Doubles to decimal text, digit for digit as Redis 7.2 and later send them: the
 * shortest digits that read back as the same number, found by Grisu2 (Florian
 * Loitsch, "Printing Floating-Point Numbers Quickly and Accurately with
 * Integers", 2010). Grisu2 misses the very shortest in one case of a thousand;
 * clients compare texts, so Redis's choice counts, not the better one.
 */
import { POWER_FIRST, POWER_STEP, powerExponent, powerMantissa } from "./_powers_of_ten";
import { bytesCopy } from "./bytes";
import { writeDigits, writeI64, writeU64 } from "./number";
import { mulWide, mulWideHigh, pow5 } from "./_wide";

/** Longest text, "-123456789012345670000000". */
export const F64_TEXT_BYTES_MAX: u32 = 25;

/** Whole numbers up to half of 2^63 are printed as integers. */
export const F64_INTEGER_MAX: f64 = 4611686018427387904.0;

/** 2^52, the bit that a normal number's mantissa does not store. */
const HIDDEN: u64 = 0x0010000000000000;

/** The digits found last, at most 17; and the power of ten of the last of them. */
const TEXT: u32 = <u32> memory.data(24, 16);
let power: i32 = 0;

/** The upper half of a product, rounded. */
// @ts-ignore: decorator
@inline
function times(left: u64, right: u64): u64 {
  const low = mulWide(left, right);
  return mulWideHigh() + (low >> 63);
}

/**
 * Index of the power of ten that brings a 64-bit mantissa with this exponent to
 * an exponent of -60 to -32, so that its whole part fits 32 bits.
 */
function powerIndex(exponent: i32): i32 {
  const estimate = <i32> (<f64> -(exponent + 87) * 0.30102999566398114);
  let index = (estimate - POWER_FIRST) / POWER_STEP;
  while (true) {
    const scaled = exponent + powerExponent(index) + 64;
    if (scaled < -60) index++;
    else if (scaled > -32) index--;
    else return index;
  }
}

/**
 * Lowers the last digit while that brings the text nearer to the number.
 * `rest` is how far the digits are below the upper bound, `unit` the last
 * digit's value, `wanted` how far the number is below that bound.
 */
function roundLast(count: u32, gap: u64, rest: u64, unit: u64, wanted: u64): void {
  const last = TEXT + count - 1;
  while (
    rest < wanted && gap - rest >= unit &&
    (rest + unit < wanted || wanted - rest > rest + unit - wanted)
  ) {
    store<u8>(last, load<u8>(last) - 1);
    rest += unit;
  }
}

/**
 * Writes digits of `upper` to TEXT until what is left is less than `gap`, the
 * room between the bounds. All are fixed-point numbers with `bits` bits behind
 * the point. Returns how many digits.
 */
function digitsWithin(upper: u64, wanted: u64, gap: u64, bits: u64): u32 {
  const one: u64 = 1 << bits;
  let whole = <u32> (upper >> bits);
  let part = upper & one - 1;
  if (part <= gap) {
    // The last digits of the whole part are dropped while they fit into the gap.
    let rest = part;
    let unit = one;
    while (rest + <u64> (whole % 10) * unit <= gap) {
      rest += <u64> (whole % 10) * unit;
      whole /= 10;
      unit *= 10;
      power++;
    }
    const kept = writeU64(TEXT, whole);
    roundLast(kept, gap, rest, unit, wanted);
    return kept;
  }
  let count = writeU64(TEXT, whole);
  while (true) {
    part *= 10;
    gap *= 10;
    wanted *= 10;
    power--;
    store<u8>(TEXT + count++, <u8> (48 + <u32> (part >> bits)));
    part &= one - 1;
    if (part < gap) {
      roundLast(count, gap, part, one, wanted);
      return count;
    }
  }
}

/** Finds the digits of a positive number; returns how many. */
function findDigits(bits: u64): u32 {
  const biased = <i32> (bits >> 52 & 0x7ff);
  const fraction = bits & HIDDEN - 1;
  const mantissa = biased == 0 ? fraction : fraction | HIDDEN;
  const shift = clz(mantissa);
  const exponent = max(biased, 1) - 1075 - <i32> shift;
  const index = powerIndex(exponent);
  const factor = powerMantissa(index);
  const value = mantissa << shift;
  // Half way to the neighbours; the one below a power of two is nearer.
  const above = times(value + (<u64> 1 << shift - 1), factor) - 1;
  const below = times(
    value - (<u64> 1 << shift - (mantissa == HIDDEN ? 2 : 1)),
    factor,
  ) + 1;
  power = -(POWER_FIRST + POWER_STEP * index);
  return digitsWithin(
    above,
    above - times(value, factor),
    above - below,
    <u64> -(exponent + powerExponent(index) + 64),
  );
}

/** `d.ddde+X`; the digits stand in TEXT. */
function layOutExponent(target: u32, count: u32, exponent: i32): u32 {
  let at = target;
  store<u8>(at++, load<u8>(TEXT));
  if (count > 1) {
    store<u8>(at++, 0x2e);
    bytesCopy(at, TEXT + 1, count - 1);
    at += count - 1;
  }
  store<u8>(at++, 0x65);
  store<u8>(at++, exponent < 0 ? 0x2d : 0x2b);
  return at + writeU64(at, <u64> abs(exponent)) - target;
}

/** `ddd.ddd` or `0.000ddd`; the digits stand in TEXT, `whole` before the point. */
function layOutPoint(target: u32, count: u32, whole: i32): u32 {
  if (whole <= 0) {
    store<u16>(target, 0x2e30);
    const zeros = <u32> -whole;
    writeDigits(target + 2, 0, zeros);
    bytesCopy(target + 2 + zeros, TEXT, count);
    return 2 + zeros + count;
  }
  bytesCopy(target, TEXT, whole);
  store<u8>(target + whole, 0x2e);
  bytesCopy(target + whole + 1, TEXT + whole, count - whole);
  return count + 1;
}

/** Three or four letters, the lowest byte first; returns the bytes written. */
function writeWord(target: u32, word: u32): u32 {
  const bytes: u32 = word >> 24 == 0 ? 3 : 4;
  for (let i: u32 = 0; i < bytes; i++) {
    store<u8>(target + i, <u8> (word >> (i << 3)));
  }
  return bytes;
}

/**
 * Writes `value` by its shortest digits, also whole numbers: `1e+8`. At most
 * F64_TEXT_BYTES_MAX bytes; returns how many. `inf`, `-inf`, `nan`, `0` and `-0`
 * as they are.
 */
export function writeF64Shortest(target: u32, value: f64): u32 {
  const bits = reinterpret<u64>(value);
  if (value != value) return writeWord(target, 0x6e616e);
  const negative = <u32> (bits >> 63);
  if (negative != 0) store<u8>(target, 0x2d);
  const at = target + negative;
  if (value == 0) {
    store<u8>(at, 0x30);
    return negative + 1;
  }
  if (abs<f64>(value) == Infinity) return negative + writeWord(at, 0x666e69);
  const count = findDigits(bits & 0x7fffffffffffffff);
  const exponent = power + <i32> count - 1;
  if (power >= 0 && power < 8) {
    bytesCopy(at, TEXT, count);
    writeDigits(at + count, 0, power);
    return negative + count + power;
  }
  const hasPoint = power < 0 && (power > -7 || abs(exponent) < 4);
  return negative +
    (hasPoint
      ? layOutPoint(at, count, exponent + 1)
      : layOutExponent(at, count, exponent));
}

/**
 * Writes `value` as replies have it: whole numbers up to F64_INTEGER_MAX as
 * integers, all others by their shortest digits. At most F64_TEXT_BYTES_MAX
 * bytes; returns how many.
 */
export function writeF64(target: u32, value: f64): u32 {
  if (
    abs<f64>(value) <= F64_INTEGER_MAX && trunc<f64>(value) == value &&
    (value != 0 || reinterpret<u64>(value) == 0)
  ) return writeI64(target, <i64> value);
  return writeF64Shortest(target, value);
}

/**
 * Writes a positive, finite number by its shortest digits: as `12.5` if it has a whole part
 * and a fraction, otherwise as `1.25E-1` or `1E21`. At most F64_TEXT_BYTES_MAX bytes.
 */
export function writeF64Scientific(target: u32, value: f64): u32 {
  const count = findDigits(reinterpret<u64>(value));
  const exponent = power + <i32> count - 1;
  if (power < 0 && exponent >= 0) return layOutPoint(target, count, exponent + 1);
  store<u8>(target, load<u8>(TEXT));
  store<u8>(target, 0x2e, 1);
  bytesCopy(target + 2, TEXT + 1, count - 1);
  const length = count == 1 ? 1 : count + 1;
  store<u8>(target + length, 0x45);
  return length + 1 + writeI64(target + length + 1, exponent);
}

/**
 * Writes a number of magnitude below 2^63 with 1 to 17 decimals, rounded exactly and
 * ties away from zero. Returns the bytes written, at most 21 and the decimals.
 */
export function writeF64Fixed(target: u32, value: f64, decimals: u32): u32 {
  let at = target;
  if (value < 0) store<u8>(at++, 0x2d);
  const magnitude = abs<f64>(value);
  const bits = reinterpret<u64>(magnitude - trunc<f64>(magnitude));
  const scale = pow5(decimals) << <u64> decimals;
  const low = mulWide(bits & HIDDEN - 1 | HIDDEN, scale);
  const high = mulWideHigh();
  // The shift keeps one bit behind the last decimal.
  const shift = 1074 - (bits >> 52);
  const halves: u64 = shift >= 128 ? 0 : shift >= 64 ? high >> shift - 64 : high << 64 - shift | low >> shift;
  const fraction = halves + 1 >> 1;
  const carries = fraction == scale;
  at += writeU64(at, <u64> magnitude + <u64> carries);
  store<u8>(at++, 0x2e);
  writeDigits(at, carries ? 0 : fraction, decimals);
  return at + decimals - target;
}
