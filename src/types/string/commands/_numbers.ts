/** The two kinds of numbers that strings are counted in, for commands that take either. */

import { INT64_MAX, INT64_MIN } from "../../../base/int64.ts";
import {
  addLongDouble,
  formatLongDoubleHuman,
  isInfiniteLongDouble,
  isLessLongDouble,
  LONG_DOUBLE_MAX,
  type LongDouble,
  longDoubleFromInteger,
  negateLongDouble,
} from "../../../base/long_double.ts";
import { longDoubleAt } from "../../../framework/long_double.ts";
import type { Call } from "../../../framework/call.ts";
import { INTEGER_BYTES_MAX, longDoubleIn } from "./_values.ts";

/** One kind of numbers. Sums may leave its range. */
export interface Numbers<N> {
  readonly zero: N;
  readonly one: N;
  readonly least: N;
  readonly greatest: N;
  /** End of an error about text that is no such number. */
  readonly isNone: string;
  /** End of an error about a number out of range. */
  readonly isBeyond: string;
  /** The number in an argument, or null. */
  at(call: Call, index: number): N | null;
  /** The number that a string holds, or null. */
  in(call: Call, entry: number): N | null;
  plus(a: N, b: N): N;
  minus(a: N, b: N): N;
  isLess(a: N, b: N): boolean;
  isInRange(value: N): boolean;
  textOf(value: N): string;
  reply(call: Call, text: string): void;
}

/** Integers of 64 bits. */
export const INTEGERS: Numbers<bigint> = {
  zero: 0n,
  one: 1n,
  least: INT64_MIN,
  greatest: INT64_MAX,
  isNone: "is not an integer or out of range",
  isBeyond: "would overflow",
  at: (call, index) => call.argInteger(index) ?? null,
  in: ({ x }, entry) =>
    x.stringLength(entry) >>> 0 <= INTEGER_BYTES_MAX &&
      x.parseI64(x.stringView(entry), x.stringViewLength())
      ? x.parsedI64()
      : null,
  plus: (a, b) => a + b,
  minus: (a, b) => a - b,
  isLess: (a, b) => a < b,
  isInRange: (value) => value >= INT64_MIN && value <= INT64_MAX,
  textOf: String,
  reply: (call, text) => call.reply.bigInteger(BigInt(text)),
};

/** Long doubles, as INCRBYFLOAT counts. */
export const FLOATS: Numbers<LongDouble> = {
  zero: longDoubleFromInteger(0n),
  one: longDoubleFromInteger(1n),
  least: negateLongDouble(LONG_DOUBLE_MAX),
  greatest: LONG_DOUBLE_MAX,
  isNone: "is not a valid float",
  isBeyond: "would be Infinity",
  at: (call, index) =>
    longDoubleAt(call, call.argPtr(index), call.argLength(index)),
  in: longDoubleIn,
  plus: addLongDouble,
  minus: (a, b) => addLongDouble(a, negateLongDouble(b)),
  isLess: isLessLongDouble,
  isInRange: (value) => !isInfiniteLongDouble(value),
  textOf: formatLongDoubleHuman,
  reply: (call, text) => call.reply.doubleText(text),
};
