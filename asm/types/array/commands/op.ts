/**
 * AROP: one number of the values in a range. Values that are no numbers do not
 * count. What may be a number that is written in an unusual way, the host is asked
 * about.
 */
import {
  EXTENDED_BYTES,
  extendedAdd,
  extendedFromDouble,
  extendedFromInteger,
  extendedIsLess,
  extendedParse,
  extendedSet,
  exponentOf,
  isNegative,
  mantissaOf,
  NO_NUMBER,
  PARSED,
} from "../../../base/extended";
import { argLength, argPtr } from "../../../resp/frame";
import {
  walkBegin,
  walkNext,
  walkWord,
} from "../array";
import { arrayOf } from "../layout";
import {
  textLength,
  textPtr,
  wordDouble,
  wordEquals,
  wordInteger,
  wordIsDouble,
  wordIsInteger,
  wordView,
  wordWithin,
} from "../word";
import { indexAt } from "./indexes";

export const OP_SUM: u32 = 0;
export const OP_MIN: u32 = 1;
export const OP_MAX: u32 = 2;
export const OP_AND: u32 = 3;
export const OP_OR: u32 = 4;
export const OP_XOR: u32 = 5;

/** Results of `arrayOpRun`: at the end without any number, with some, at one to ask about. */
export const OP_NOTHING: u32 = 0;
export const OP_DONE: u32 = 1;
export const OP_ASK: u32 = 2;

let operation: u32 = 0;
let isFirst: bool = true;
/** The result so far, of the first three, and of the others. */
const total: u32 = <u32>memory.data(EXTENDED_BYTES, 16);
let bits: i64 = 0;
const value: u32 = <u32>memory.data(EXTENDED_BYTES, 16);

/** Begins a walk over the values from the index in one argument to that in another. */
function walkArguments(entry: u32, from: u32, to: u32): void {
  walkBegin(arrayOf(entry), indexAt(from), indexAt(to));
}

/** How many values there are from the index in argument 2 to that in argument 3. */
export function arrayCountValues(entry: u32): f64 {
  let count: f64 = 0;
  walkArguments(entry, 2, 3);
  while (walkNext()) count++;
  return count;
}

/** How many of those values are the text in an argument. */
export function arrayCountEqual(entry: u32, argument: u32): f64 {
  const ptr = argPtr(argument);
  const length = argLength(argument);
  const within = wordWithin(ptr, length);
  let count: f64 = 0;
  walkArguments(entry, 2, 3);
  while (walkNext()) if (wordEquals(walkWord, within, ptr, length)) count++;
  return count;
}

/** Begins an operation (OP_*) on those values. */
export function arrayOpBegin(entry: u32, kind: u32): void {
  operation = kind;
  isFirst = true;
  walkArguments(entry, 2, 3);
}

/** Goes on with the operation. */
export function arrayOpRun(): u32 {
  while (walkNext()) {
    const word = walkWord;
    if (wordIsInteger(word)) {
      takeInteger(wordInteger(word));
      continue;
    }
    if (wordIsDouble(word)) extendedFromDouble(value, wordDouble(word));
    else {
      wordView(word);
      const result = extendedParse(value, textPtr, textLength);
      if (result == NO_NUMBER) continue;
      if (result != PARSED) return OP_ASK;
    }
    take();
  }
  return isFirst ? OP_NOTHING : OP_DONE;
}

/** The text to ask about. */
export function arrayOpTextPtr(): u32 {
  return textPtr;
}

export function arrayOpTextLength(): u32 {
  return textLength;
}

/** The text asked about is the number `mantissa` * 2^`exponent`. */
export function arrayOpTake(
  mantissa: i64,
  exponent: i32,
  negative: bool,
): void {
  extendedSet(value, <u64>mantissa, exponent, negative);
  take();
}

function takeInteger(integer: i64): void {
  if (operation >= OP_AND) return combine(integer);
  extendedFromInteger(value, integer);
  take();
}

/** Takes `value` into the result. */
function take(): void {
  if (operation >= OP_AND) {
    if (truncate()) combine(truncated);
  } else if (isFirst) memory.copy(total, value, EXTENDED_BYTES);
  else if (operation == OP_SUM) extendedAdd(total, value);
  else {
    const isLess = operation == OP_MIN
      ? extendedIsLess(value, total)
      : extendedIsLess(total, value);
    if (isLess) memory.copy(total, value, EXTENDED_BYTES);
  }
  if (operation < OP_AND) isFirst = false;
}

function combine(integer: i64): void {
  if (isFirst) bits = integer;
  else if (operation == OP_AND) bits &= integer;
  else if (operation == OP_OR) bits |= integer;
  else bits ^= integer;
  isFirst = false;
}

let truncated: i64 = 0;

/** `truncated` is `value` without its fraction; false if that is above or below all integers. */
function truncate(): bool {
  const mantissa = mantissaOf(value);
  const exponent = exponentOf(value);
  truncated = 0;
  if (mantissa == 0 || exponent <= -64) return true;
  if (exponent > 0) return false;
  const whole = mantissa >> <u64>-exponent;
  const hasFraction = whole << <u64>-exponent != mantissa;
  const most = <u64>i64.MAX_VALUE;
  if (isNegative(value)) {
    if (whole > most + 1) return false;
  } else if (whole > most || whole == most && hasFraction) return false;
  truncated = isNegative(value) ? <i64>(0 - whole) : <i64>whole;
  return true;
}

/** The result of AND, OR and XOR. */
export function arrayOpBits(): i64 {
  return bits;
}

/** The result of the others is this * 2^`arrayOpExponent()`. */
export function arrayOpMantissa(): i64 {
  return <i64>mantissaOf(total);
}

export function arrayOpExponent(): i32 {
  return exponentOf(total);
}

export function arrayOpIsNegative(): bool {
  return isNegative(total);
}
