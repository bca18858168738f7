/** Numbers with a fraction, as INCRBYFLOAT and HINCRBYFLOAT count. */

import {
  addLongDouble,
  formatLongDoubleHuman,
  type LongDouble,
  parseLongDouble,
} from "../base/long_double.ts";
import type { Call } from "./call.ts";

/** No longer text is a number; it is not even looked at. */
export const NUMBER_TEXT_BYTES_MAX = 5 * 1024;

/** The number that bytes of the core's memory say, or null if they say none. */
export function longDoubleAt(
  call: Call,
  ptr: number,
  length: number,
): LongDouble | null {
  if (length > NUMBER_TEXT_BYTES_MAX) return null;
  return parseLongDouble(call.core.text(ptr, length));
}

/**
 * The text of the sum of an argument and the number at `ptr`. If there is none, replies
 * an error and returns undefined; the error is `notANumber` if an operand is no number.
 */
export function needSum(
  call: Call,
  ptr: number,
  length: number,
  index: number,
  notANumber: string,
): string | undefined {
  const { core, x } = call;
  const addendPtr = call.argPtr(index);
  const addendLength = call.argLength(index);
  const sumLength = x.plainSum(ptr, length, addendPtr, addendLength);
  if (sumLength !== 0) return core.text(x.plainSumPtr(), sumLength);
  const value = longDoubleAt(call, ptr, length);
  const addend = longDoubleAt(call, addendPtr, addendLength);
  if (value === null || addend === null) return call.refuse(notANumber);
  const sum = addLongDouble(value, addend);
  if (sum.kind === "finite") return formatLongDoubleHuman(sum);
  return call.refuse("ERR increment would produce NaN or Infinity");
}
