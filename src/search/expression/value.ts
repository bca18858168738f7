/** The values of expressions and of rows, with their conversions and their order. */

import { formatG } from "../../base/printf.ts";
import { SearchError } from "../model/errors.ts";
import { DECIMAL } from "../model/arguments.ts";

/** Strings are byte strings. */
export type Value = string | number | null | readonly Value[];

/** A list of names and values in turn, which RESP3 returns as a map. */
export class Pairs extends Array<Value> {}

const NOT_FINITE = /^([+-]?)(?:(inf(?:inity)?)|nan)$/i;
/** Significant digits of a number that is not an integer. */
const DIGITS = 12;
/** A longer string is not a number. */
const NUMBER_BYTES_MAX = 1024;

/** The number that a value is or spells. Overflow gives an infinity. */
export function toNumber(value: Value | undefined): number | undefined {
  if (typeof value === "number") return value;
  if (typeof value !== "string" || value.length > NUMBER_BYTES_MAX) {
    return undefined;
  }
  if (DECIMAL.test(value)) return Number(value);
  const match = NOT_FINITE.exec(value);
  if (match === null) return undefined;
  if (match[2] === undefined) return NaN;
  return match[1] === "-" ? -Infinity : Infinity;
}

/** A number as replies show it. */
export function numberText(value: number): string {
  if (Number.isSafeInteger(value)) return String(value);
  if (Number.isNaN(value)) return "nan";
  return Number.isInteger(value) && value >= -(2 ** 63) && value < 2 ** 63
    ? String(BigInt(value))
    : formatG(value, DIGITS);
}

/** The text of a string or number. Other values have none. */
export function textOf(value: Value): string {
  if (typeof value === "number") return numberText(value);
  return typeof value === "string" ? value : "";
}

/** False for a missing value, null, zero, the empty string and the empty list. */
export function isTrue(value: Value | undefined): boolean {
  if (typeof value === "number") return value !== 0;
  return (value?.length ?? 0) > 0;
}

/** Compared with a scalar, a list counts as its first element. */
function scalarOf(value: Value): string | number | null {
  return typeof value === "object" && value !== null
    ? scalarOf(value[0] ?? null)
    : value;
}

/**
 * Negative, zero or positive. Null is the least value, and NaN equals every number. A
 * string is converted to be compared with a number; undefined if that fails.
 */
export function tryCompare(left: Value, right: Value): number | undefined {
  if (Array.isArray(left) && Array.isArray(right)) {
    for (let i = 0; i < left.length && i < right.length; i++) {
      const order = compare(left[i], right[i]);
      if (order !== 0) return order;
    }
    return left.length - right.length;
  }
  let a = scalarOf(left);
  let b = scalarOf(right);
  if (a === null || b === null) return Number(b === null) - Number(a === null);
  if (typeof a !== typeof b) {
    const [first, second] = [toNumber(a), toNumber(b)];
    if (first === undefined || second === undefined) return undefined;
    [a, b] = [first, second];
  }
  return a < b ? -1 : a > b ? 1 : 0;
}

/** The order of `<` and related operators. Throws `SearchError`. */
export function compareStrictly(left: Value, right: Value): number {
  const order = tryCompare(left, right);
  if (order !== undefined) return order;
  const text = [left, right].map(scalarOf).find((v) => typeof v === "string");
  throw new SearchError(
    `Error converting string '${excerpt(text!)}' to number`,
    "EXPR",
  );
}

/** The order of sorting, which compares as text what it cannot compare as numbers. */
export function compare(left: Value, right: Value): number {
  return tryCompare(left, right) ??
    tryCompare(textOf(scalarOf(left)), textOf(scalarOf(right)))!;
}

/** As much of a client's text as an error repeats. */
export function excerpt(text: string): string {
  return text.slice(0, 128);
}

/** An estimate of the heap that a value takes. */
export function valueBytes(value: Value): number {
  if (typeof value === "string") return 24 + value.length;
  if (typeof value === "number" || value === null) return 16;
  return value.reduce<number>((sum, each) => sum + valueBytes(each), 48);
}
