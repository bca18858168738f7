/** Times at which fields expire, as arguments give them. */

import { needRounded } from "../../../framework/integers.ts";
import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";

/** No field expires later than this (Redis: HFE_MAX_ABS_TIME_MSEC). */
const TIME_MS_MAX = 2 ** 46 - 1;

/**
 * The time at an argument, which counts `unitMs` milliseconds each from `baseMs`
 * on, in milliseconds of Unix time; replies with an error and returns undefined if
 * it is none, or out of range.
 */
export function readFieldTime(
  call: Call,
  index: number,
  baseMs: number,
  unitMs: number,
): number | undefined {
  const value = needRounded(call, index);
  if (value === undefined) return undefined;
  if (value < 0) return call.refuse("ERR invalid expire time, must be >= 0");
  const whenMs = value * unitMs + baseMs;
  if (whenMs > TIME_MS_MAX) {
    return call.refuse(errors.invalidExpire(call.entry.fullName));
  }
  return whenMs;
}
