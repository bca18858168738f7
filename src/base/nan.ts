/**
 * The sign of a NaN, which C prints. JavaScript does not define it, but V8
 * moves the bits of a number unchanged; only which NaN its own arithmetic makes
 * depends on how far it has compiled the code. So what makes one asks here.
 */

const bits = new Uint32Array(2);
const double = new Float64Array(bits.buffer);
const HIGH = new Uint8Array(new Uint16Array([1]).buffer)[0] === 1 ? 1 : 0;

function nanOfHighWord(high: number): number {
  bits[HIGH] = high;
  bits[1 - HIGH] = 0;
  return double[0];
}

/** The NaN of x86 for an operation without a result, such as `0/0`. */
export const NEGATIVE_NAN: number = nanOfHighWord(0xfff80000);
export const POSITIVE_NAN: number = nanOfHighWord(0x7ff80000);

export function isNegativeNan(value: number): boolean {
  double[0] = value;
  return bits[HIGH] >= 0x80000000;
}

/** The NaN that an operation on these gives: that of an operand, or a new one. */
export function nanFrom(left: number, right: number): number {
  return left !== left ? left : right !== right ? right : NEGATIVE_NAN;
}

/** `-value`, a NaN's sign included. */
export function negated(value: number): number {
  if (value === value) return -value;
  return isNegativeNan(value) ? POSITIVE_NAN : NEGATIVE_NAN;
}
