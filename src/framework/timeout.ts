/** How long a command waits, as its arguments say. */

import { roundedInteger } from "./integers.ts";
import type { Call } from "./call.ts";

/**
 * A timeout in seconds, fractions allowed, as milliseconds rounded up; 0 waits
 * for ever. Replies and returns undefined if the argument is no timeout.
 */
export function readTimeout(call: Call, index: number): number | undefined {
  const seconds = call.argDouble(index);
  if (seconds === undefined) {
    return call.refuse("ERR timeout is not a float or out of range");
  }
  return checked(call, Math.ceil(seconds * 1000));
}

/** As `readTimeout`, of an argument in whole milliseconds (XREAD BLOCK). */
export function readTimeoutMs(call: Call, index: number): number | undefined {
  const value = roundedInteger(call, index);
  if (value === undefined) {
    return call.refuse("ERR timeout is not an integer or out of range");
  }
  return checked(call, value);
}

function checked(call: Call, timeoutMs: number): number | undefined {
  if (timeoutMs < 0) return call.refuse("ERR timeout is negative");
  if (timeoutMs + call.nowMs > 2 ** 63) {
    return call.refuse("ERR timeout is out of range");
  }
  return timeoutMs;
}
