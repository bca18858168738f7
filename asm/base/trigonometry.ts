/**
 * Sine, cosine and arc sine, rounded correctly but for a case in thousands: what
 * C libraries of today do, to the last digit. The runtime's own may be off by one
 * unit there.
 *
 * Values are carried as sums of two doubles, about 106 bits (T. J. Dekker, "A
 * floating-point technique for extending the available precision", 1971), where
 * they matter: the first terms of the Taylor series. Arguments are at most a few
 * half turns.
 */

/** The sum that an operation results in. */
let high: f64 = 0;
let low: f64 = 0;

const SPLITTER: f64 = 134217729;

/** A quarter turn, in three parts. */
const QUARTER_1: f64 = 1.5707963267948966;
const QUARTER_2: f64 = 6.123233995736766e-17;
const QUARTER_3: f64 = -1.4973849048591833e-33;

/** Just under an eighth turn: smaller arguments need no range reduction. */
const UNREDUCED_MAX: f64 = 0.785;

/** The part of a product that rounding loses. */
function productError(a: f64, b: f64, product: f64): f64 {
  const aSplit = SPLITTER * a;
  const aHigh = aSplit - (aSplit - a);
  const aLow = a - aHigh;
  const bSplit = SPLITTER * b;
  const bHigh = bSplit - (bSplit - b);
  const bLow = b - bHigh;
  return aHigh * bHigh - product + aHigh * bLow + aLow * bHigh + aLow * bLow;
}

function multiply(aHigh: f64, aLow: f64, bHigh: f64, bLow: f64): void {
  const product = aHigh * bHigh;
  const rest = productError(aHigh, bHigh, product) +
    (aHigh * bLow + aLow * bHigh);
  high = product + rest;
  low = rest - (high - product);
}

function add(aHigh: f64, aLow: f64, bHigh: f64, bLow: f64): void {
  const sum = aHigh + bHigh;
  const part = sum - aHigh;
  const rest = aHigh - (sum - part) + (bHigh - part) + (aLow + bLow);
  high = sum + rest;
  low = rest - (high - sum);
}

/** Sine of a sum of at most an eighth turn; the result is in `high` and `low`. */
function sineOf(xHigh: f64, xLow: f64): void {
  multiply(xHigh, xLow, xHigh, xLow);
  const s = high;
  const sLow = low;
  let tail = s * (1 / 355687428096000.0 - s / 121645100408832000.0);
  tail = s * (1 / 6227020800.0 + s * (-1 / 1307674368000.0) + s * tail);
  tail = s * (1 / 362880.0 + s * (-1 / 39916800.0) + s * tail);
  tail = s * (-1 / 5040.0 + tail);
  add(0.008333333333333333, 1.1564823173178714e-19, tail, 0);
  multiply(high, low, s, sLow);
  add(high, low, -0.16666666666666666, -9.25185853854297e-18);
  multiply(high, low, s, sLow);
  multiply(high, low, xHigh, xLow);
  add(xHigh, xLow, high, low);
}

/** Cosine, as `sineOf`. */
function cosineOf(xHigh: f64, xLow: f64): void {
  multiply(xHigh, xLow, xHigh, xLow);
  const s = high;
  const sLow = low;
  let tail = s * (1 / 20922789888000.0 - s / 6402373705728000.0);
  tail = s * (1 / 479001600.0 + s * (-1 / 87178291200.0) + s * tail);
  tail = s * (1 / 40320.0 + s * (-1 / 3628800.0) + s * tail);
  add(-0.001388888888888889, 5.300543954373577e-20, tail, 0);
  multiply(high, low, s, sLow);
  add(high, low, 0.041666666666666664, 2.3129646346357427e-18);
  multiply(high, low, s, sLow);
  add(high, low, -0.5, 0);
  multiply(high, low, s, sLow);
  add(1, 0, high, low);
}

/** Sine of `x` and 0 or 1 quarter turns; the result is in `high` and `low`. */
function turnedSine(x: f64, quarters: i32): void {
  if (x != 0 && abs<f64>(x) < UNREDUCED_MAX) {
    if (quarters == 0) sineOf(x, 0);
    else cosineOf(x, 0);
    return;
  }
  const nearest = Math.round(x / QUARTER_1);
  const whole = nearest * QUARTER_1;
  add(x, 0, -whole, 0);
  add(high, low, -nearest * QUARTER_2, -nearest * QUARTER_3);
  const turn = <i32>nearest + quarters;
  if (turn & 1) cosineOf(high, low);
  else sineOf(high, low);
  if (turn & 2) {
    high = -high;
    low = -low;
  }
}

/** Below this, the terms of a series behind the first need no more than a double. */
const SMALL_MAX: f64 = 0.03125;

/**
 * Whether `x + tail` is rounded correctly although the tail, below 2^-12 of `x`, has lost a few
 * of its last bits: Ziv's rounding test.
 */
// @ts-ignore: decorator
@inline
function roundsSafely(x: f64, tail: f64): bool {
  const sum = x + tail;
  return sum + (x - sum + tail) * 1.02 == sum;
}

/** Sine of radians. */
export function sine(x: f64): f64 {
  if (abs<f64>(x) < SMALL_MAX) {
    const s = x * x;
    const tail = x * s * (-1 / 6.0 + s * (1 / 120.0 + s * (-1 / 5040.0 + s * (1 / 362880.0))));
    if (roundsSafely(x, tail)) return x + tail;
  }
  if (!(abs<f64>(x) < 100)) return Math.sin(x);
  turnedSine(x, 0);
  return high;
}

/** The table has an entry for each multiple of 1/64 up to this. Nearer to a quarter turn, the terms cancel. */
const TABLED_MAX: f64 = 1.5;
const ENTRIES_PER_RADIAN: f64 = 64;

/** The cosine and the sine of one such multiple; zeros until it is first needed. */
@unmanaged
class TableEntry {
  cosineHigh: f64;
  cosineLow: f64;
  sineHigh: f64;
  sineLow: f64;
}

const table: u32 = <u32>memory.data(97 * offsetof<TableEntry>(), 16);

function tableEntry(index: f64): TableEntry {
  const entry = changetype<TableEntry>(table + <u32>index * offsetof<TableEntry>());
  if (entry.cosineHigh != 0) return entry;
  turnedSine(index / ENTRIES_PER_RADIAN, 1);
  entry.cosineHigh = high;
  entry.cosineLow = low;
  turnedSine(index / ENTRIES_PER_RADIAN, 0);
  entry.sineHigh = high;
  entry.sineLow = low;
  return entry;
}

/** Cosine of radians. */
export function cosine(x: f64): f64 {
  if (abs<f64>(x) < TABLED_MAX) {
    // The addition theorem, for the nearest entry and the rest `d`, which is exact.
    const index = nearest<f64>(abs<f64>(x) * ENTRIES_PER_RADIAN);
    const entry = tableEntry(index);
    const d = abs<f64>(x) - index * (1 / ENTRIES_PER_RADIAN);
    const s = d * d;
    const cosineTail = s * (-0.5 + s * (1 / 24.0 + s * (-1 / 720.0 + s * (1 / 40320.0))));
    const sineTail = d * s * (-1 / 6.0 + s * (1 / 120.0 + s * (-1 / 5040.0)));
    const product = entry.sineHigh * d;
    const head = entry.cosineHigh - product;
    const lost = entry.cosineHigh - head - product - productError(entry.sineHigh, d, product);
    const tail = lost + entry.cosineLow - entry.sineLow * d - entry.sineHigh * sineTail + entry.cosineHigh * cosineTail;
    if (roundsSafely(head, tail)) return head + tail;
  }
  if (!(abs<f64>(x) < 100)) return Math.cos(x);
  turnedSine(x, 1);
  return high;
}

/** Radians of a sine. */
export function arcSine(x: f64): f64 {
  if (abs<f64>(x) < SMALL_MAX) {
    const s = x * x;
    const rest = 35 / 1152.0 + s * (63 / 2816.0 + s * (231 / 13312.0));
    const tail = x * s * (1 / 6.0 + s * (3 / 40.0 + s * (5 / 112.0 + s * rest)));
    if (roundsSafely(x, tail)) return x + tail;
  }
  const near = Math.asin(x);
  if (!(abs<f64>(x) <= 1) || x == 0) return near;
  // A step of Newton's, with the sine of what is near known exactly.
  turnedSine(near, 0);
  const missing = x - high - low;
  return near + missing / Math.cos(near);
}
