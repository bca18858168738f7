/** The canonical text of a double, as src/json/number.ts writes it. */
import { shortestDigits, shortestExponent } from "../../base/float_shortest";
import { digitCount, writeDigits, writeI64 } from "../../base/number";
import { LETTER_E, MINUS, POINT, ZERO } from "./syntax";

/** That of -2.2250738585072014e-308. */
export const DOUBLE_BYTES_MAX: u32 = 24;
/** A double has no exponent if it has at most so many digits before its point, and zeros behind it. */
export const WHOLE_DIGITS_MAX: i32 = 16;
export const LEADING_ZEROS_MAX: i32 = 4;

/** Writes digits with a point behind the first `whole` of them, and returns the end. */
function writeWithPoint(target: u32, digits: u64, count: u32, whole: u32): u32 {
  writeDigits(target + 1, digits, count);
  for (let i: u32 = 0; i < whole; i++) store<u8>(target + i, load<u8>(target + i, 1));
  store<u8>(target + whole, <u8>POINT);
  return target + count + <u32>(whole < count);
}

/** Writes a finite double, and returns the end of its text. */
export function writeDouble(target: u32, value: f64): u32 {
  if (reinterpret<i64>(value) < 0) store<u8>(target++, <u8>MINUS);
  if (value == 0) return writeWithPoint(target, 0, 2, 1);
  let digits = shortestDigits(abs(value));
  let count = <i32>digitCount(digits);
  const whole = count + shortestExponent;
  if (whole > WHOLE_DIGITS_MAX || whole < -LEADING_ZEROS_MAX) {
    target = writeWithPoint(target, digits, count, 1);
    store<u8>(target++, <u8>LETTER_E);
    return target + writeI64(target, <i64>(whole - 1));
  }
  if (whole > 0) {
    for (; count <= whole; count++) digits *= 10;
    return writeWithPoint(target, digits, count, whole);
  }
  for (let i = 0; i < 2 - whole; i++) store<u8>(target++, <u8>(i == 1 ? POINT : ZERO));
  writeDigits(target, digits, count);
  return target + count;
}
