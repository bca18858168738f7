/**
 * The shortest decimal digits that read back as a double, and of those the closest: what
 * JavaScript, Python and Ryu print. They are found by Schubfach (Raffaello Giulietti, "The
 * Schubfach way to render doubles", 2020). Replies in Redis's manner need float_print.ts instead.
 */
import { BIG_BYTES, bigBitLength, bigCompare, bigMulPow5, bigSet, bigShiftLeft, bigSubtract } from "./_bignum";
import { mulWide, mulWideHigh } from "./_wide";

/** The leading 128 bits of a power of ten, rounded up. */
@unmanaged
export class Power {
  high: u64;
  low: u64;
}

const EXPONENT_MIN: i32 = -292;
const EXPONENT_MAX: i32 = 324;
const POWER_BYTES: u32 = 16;
const FRACTION_BITS: u64 = 52;
const HIDDEN_BIT: u64 = <u64>1 << FRACTION_BITS;
const EXPONENT_BIAS: i32 = 1075;
/** The error that `isShortest` allows for, in units of the last digit. */
const MARGIN: f64 = 1e-5;

/** Each is computed when it is first needed. */
const powers: u32 = <u32>memory.data((EXPONENT_MAX - EXPONENT_MIN + 1) * POWER_BYTES, 16);
const numerator: u32 = <u32>memory.data(BIG_BYTES, 16);
const denominator: u32 = <u32>memory.data(BIG_BYTES, 16);

/** The power of ten of the last digit that `shortestDigits` has returned. */
export let shortestExponent: i32 = 0;

function nextQuotientBits(): u64 {
  let bits: u64 = 0;
  for (let i = 0; i < 64; i++) {
    const isSet = bigCompare(numerator, denominator) >= 0;
    if (isSet) bigSubtract(numerator, denominator);
    bits = bits << 1 | <u64>isSet;
    bigShiftLeft(numerator, 1);
  }
  return bits;
}

function computePower(power: Power, exponent: i32): void {
  bigSet(numerator, 1);
  bigSet(denominator, 1);
  bigMulPow5(exponent < 0 ? denominator : numerator, <u32>abs(exponent));
  if (exponent < 0) bigShiftLeft(numerator, bigBitLength(denominator));
  else bigShiftLeft(denominator, bigBitLength(numerator) - 1);
  power.high = nextQuotientBits();
  power.low = nextQuotientBits() + <u64>(bigBitLength(numerator) != 0);
}

// @ts-ignore: decorator
@inline
function powerOfTen(exponent: i32): Power {
  if (INVARIANTS) if (exponent < EXPONENT_MIN || exponent > EXPONENT_MAX) unreachable();
  const power = changetype<Power>(powers + <u32>(exponent - EXPONENT_MIN) * POWER_BYTES);
  if (power.high == 0) computePower(power, exponent);
  return power;
}

/** The upper 64 bits of a product of 192, rounded to odd. */
function scale(power: Power, factor: u64): u64 {
  mulWide(power.low, factor);
  const carried = mulWideHigh();
  const middle = mulWide(power.high, factor) + carried;
  return mulWideHigh() + <u64>(middle < carried) | <u64>(middle > 1);
}

/** The digits of a positive, finite double, without zeros at their end. It sets `shortestExponent`. */
export function shortestDigits(value: f64): u64 {
  const fraction = reinterpret<u64>(value) & HIDDEN_BIT - 1;
  const biased = <i32>(reinterpret<u64>(value) >> FRACTION_BITS);
  const quadruple = (biased == 0 ? fraction : fraction | HIDDEN_BIT) << 2;
  const binary = max(biased, 1) - EXPONENT_BIAS;
  const isLowerCloser = fraction == 0 && biased > 1;
  // The factors are log10(2), log10(4/3) and log2(10) in fixed point.
  const exponent = binary * 1262611 - (isLowerCloser ? 524031 : 0) >> 22;
  const shift = <u64>(binary + (-exponent * 1741647 >> 19) + 1);
  const power = powerOfTen(-exponent);
  // The ends of the interval belong to an even significand.
  const lower = scale(power, quadruple - 2 + <u64>isLowerCloser << shift) + (fraction & 1);
  const upper = scale(power, quadruple + 2 << shift) - (fraction & 1);
  let digits = closestWithin(scale(power, quadruple << shift), lower, upper);
  for (shortestExponent = exponent; digits % 10 == 0; digits /= 10) shortestExponent++;
  return digits;
}

/** The multiple of ten within an interval, or else the closest integer. The arguments are in quarters. */
function closestWithin(quarters: u64, lower: u64, upper: u64): u64 {
  const floor = quarters >> 2;
  const tens = floor / 10 * 10;
  if (floor >= 10 && (lower <= 4 * tens) != (4 * tens + 40 <= upper)) return lower <= 4 * tens ? tens : tens + 10;
  if ((lower <= 4 * floor) != (4 * floor + 4 <= upper)) return lower <= 4 * floor ? floor : floor + 1;
  return floor + <u64>((quarters & 3) + (floor & 1) > 2);
}

/**
 * Whether `shortestDigits` of the double nearest to digits * 10^exponent certainly returns
 * the same digits, of which there are 16 or 17. It takes one multiplication, and no conversion.
 */
export function isShortest(digits: u64, exponent: i32): bool {
  const power = powerOfTen(exponent);
  const factor = digits << clz(digits);
  const carried = (factor >> 32) * (power.low >> 32);
  let low = mulWide(factor, power.high) + carried;
  let high = mulWideHigh() + <u64>(low < carried);
  const shift = high >> 63 ^ 1;
  high = high << shift | low >> 63 & shift;
  low <<= shift;
  const significand = high >> 11;
  // Next to a power of two, the doubles are not evenly spaced.
  if (significand - HIDDEN_BIT - 1 >= HIDDEN_BIT - 2) return false;
  // Both are in units of the last digit: the spacing of the doubles, and the way to the nearest.
  const spacing = <f64><i64>digits / <f64><i64>significand;
  const offset = <f64><i64>(high << 53 | low >> 11) * (-1.0 / 18446744073709551616.0) * spacing;
  const aboveTen = <f64><i32>(digits % 10) + offset;
  const reach = spacing * 0.5;
  return <bool>(<i32>(abs(offset) < min(reach, 0.5) - MARGIN) & <i32>(abs(aboveTen - 5) < 5 - reach - MARGIN));
}
