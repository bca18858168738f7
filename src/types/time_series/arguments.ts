/** Reading the arguments of time series commands, whose options may stand anywhere. */

import type { Call } from "../../framework/call.ts";

/** The index of the first argument from `first` up to `end` that is a lower-case word, or -1. */
export function findWord(
  call: Call,
  word: string,
  first: number,
  end: number = call.argc,
): number {
  for (let i = first; i < end; i++) if (call.argIs(i, word)) return i;
  return -1;
}

/** An argument as an integer; undefined if it is none, or missing. */
export function integerAt(call: Call, index: number): bigint | undefined {
  return index < call.argc ? call.argInteger(index) : undefined;
}

/** An argument as an integer that is not negative. */
export function timeAt(call: Call, index: number): bigint | undefined {
  const time = integerAt(call, index);
  return time !== undefined && time >= 0n ? time : undefined;
}

/** An argument as a number, which may be infinite but not NaN. */
export function doubleAt(call: Call, index: number): number | undefined {
  return index < call.argc ? call.argDouble(index) : undefined;
}
