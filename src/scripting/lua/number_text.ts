/** Numbers to text and back, as Lua 5.1 does it with glibc. */

import { NEGATIVE_NAN, POSITIVE_NAN } from "../../base/nan.ts";
import { announceText } from "./meter.ts";
import { formatG } from "../../base/printf.ts";
import { untilNul } from "../../base/byte_string.ts";

const SPACES = " \\t\\n\\v\\f\\r";
const DECIMAL = new RegExp(
  `^[${SPACES}]*([+-]?(?:\\d+(?:\\.\\d*)?|\\.\\d+)(?:[eE][+-]?\\d+)?)[${SPACES}]*$`,
);
const HEXADECIMAL = new RegExp(
  `^[${SPACES}]*([+-]?)0[xX]([\\da-fA-F]*)(?:\\.([\\da-fA-F]*))?(?:[pP]([+-]?\\d+))?[${SPACES}]*$`,
);
const SPECIAL = new RegExp(
  `^[${SPACES}]*([+-]?)(?:(inf(?:inity)?)|nan(?:\\(\\w*\\))?)[${SPACES}]*$`,
  "i",
);

/** The text of `tostring`: `%.14g`. */
export function numberToText(value: number): string {
  if (Number.isInteger(value) && value < 1e14 && value > -1e14) {
    return value === 0 && Object.is(value, -0) ? "-0" : String(value);
  }
  return decimalText(value) ?? formatG(value, 14);
}

/**
 * The same by V8's shortest text that stands for a number, if it is easily told that C
 * gives the same digits: it has no more than 14 of them, or is surely no half when rounded.
 */
function decimalText(value: number): string | undefined {
  const magnitude = Math.abs(value);
  if (!(magnitude >= 0.1 && magnitude < 1e13)) return undefined;
  const text = String(value);
  const digits = text.length - (magnitude < 1 ? 2 : 1) - (value < 0 ? 1 : 0);
  if (digits <= 14) return text;
  return digits > 15 ? String(Number(value.toPrecision(14))) : undefined;
}

/**
 * The number that a text stands for, as `strtod` reads it when spaces may
 * surround it, or `undefined`. What follows a NUL does not count.
 */
export function textToNumber(text: string): number | undefined {
  announceText(text);
  const first = text.charCodeAt(0);
  // Most texts are short non-negative integers.
  if (text.length <= 9 && first >= 48 && first <= 57) {
    const value = smallInteger(text);
    if (value >= 0) return value;
  }
  if (text.includes("\0")) text = untilNul(text);
  const decimal = DECIMAL.exec(text);
  if (decimal !== null) return Number(decimal[1]);
  return hexadecimal(text) ?? special(text);
}

/** The value of a text of digits alone, or -1. */
function smallInteger(text: string): number {
  let value = 0;
  for (let index = 0; index < text.length; index++) {
    const digit = text.charCodeAt(index) - 48;
    if (digit < 0 || digit > 9) return -1;
    value = value * 10 + digit;
  }
  return value;
}

function hexadecimal(text: string): number | undefined {
  const parts = HEXADECIMAL.exec(text);
  if (parts === null) return undefined;
  const [, sign, whole, fraction = "", exponent = "0"] = parts;
  const digits = whole + fraction;
  if (digits === "") return undefined;
  const scale = Number(exponent) - 4 * fraction.length;
  const value = scaled(BigInt(`0x${digits}`), scale);
  return sign === "-" ? -value : value;
}

/** `mantissa * 2 ** exponent`, rounded once. */
function scaled(mantissa: bigint, exponent: number): number {
  const value = Number(mantissa);
  if (Number.isSafeInteger(value) || exponent === 0) {
    if (exponent > -1000 && exponent < 900) return value * 2 ** exponent;
  }
  if (mantissa === 0n) return 0;
  const bits = mantissa.toString(2).length;
  if (bits + exponent > 1024) return Infinity;
  if (bits + exponent < -1080) return 0;
  return exponent >= 0
    ? Number(mantissa << BigInt(exponent))
    : divided(mantissa, -exponent, bits);
}

/** `mantissa / 2 ** shift`, rounded half to even to what a double holds there. */
function divided(mantissa: bigint, shift: number, bits: number): number {
  // The lowest bit that the result can hold has this weight.
  const lowest = Math.max(bits - shift - 53, -1074);
  const drop = BigInt(lowest + shift);
  if (drop <= 0n) return Number(mantissa) / 2 ** shift;
  const half = 1n << (drop - 1n);
  const rest = mantissa & ((1n << drop) - 1n);
  let kept = mantissa >> drop;
  if (rest > half || (rest === half && (kept & 1n) === 1n)) kept += 1n;
  return Number(kept) * 2 ** Math.max(lowest, -1022) *
    2 ** Math.min(lowest + 1022, 0);
}

function special(text: string): number | undefined {
  const parts = SPECIAL.exec(text);
  if (parts === null) return undefined;
  const [, sign, infinity] = parts;
  if (infinity === undefined) return sign === "-" ? NEGATIVE_NAN : POSITIVE_NAN;
  return sign === "-" ? -Infinity : Infinity;
}
