/** Arithmetic where JavaScript's differs from Lua's or C's. */

import { isNegativeNan, nanFrom, POSITIVE_NAN } from "../../base/nan.ts";

/** `left - floor(left / right) * right`, as Lua 5.1 calculates it. */
export function modulo(left: number, right: number): number {
  const quotient = left / right;
  const result = left - Math.floor(quotient) * right;
  return result === result ? result : nanFrom(left, right);
}

/** C's `pow`: unlike in JavaScript, 1 to any power and -1 to an infinite one are 1. */
export function power(base: number, exponent: number): number {
  if (base === 1) return 1;
  if (base === -1 && (exponent === Infinity || exponent === -Infinity)) {
    return 1;
  }
  const result = base ** exponent;
  if (result === result) return result;
  // To an odd power glibc changes the sign of whatever is negative, a NaN, too.
  return base !== base && Math.abs(exponent % 2) === 1 && isNegativeNan(base)
    ? POSITIVE_NAN
    : nanFrom(base, exponent);
}
