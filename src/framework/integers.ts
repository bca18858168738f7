/**
 * Integer arguments as plain numbers. V8 converts between `bigint` and `number`, and
 * compares one with the other, in its runtime, which costs as much as a short command.
 *
 * These functions accept the same texts as `Call.argInteger`. A value beyond 2^53 is
 * rounded, so they suit counts and positions, but not values that are stored or printed.
 */

import { shortIntegerAt } from "./argument_bytes.ts";
import type { Call } from "./call.ts";
import * as errors from "./errors.ts";

function shortInteger(call: Call, index: number): number | undefined {
  const start = call.argPtr(index) >>> 0;
  return shortIntegerAt(call.core.u8, start, call.argLength(index));
}

function rounded(value: bigint | undefined): number | undefined {
  return value === undefined ? undefined : Number(value);
}

/** `Call.argInteger` as a number. */
export function roundedInteger(call: Call, index: number): number | undefined {
  return shortInteger(call, index) ?? rounded(call.argInteger(index));
}

/** `Call.needInteger` as a number. */
export function needRounded(
  call: Call,
  index: number,
  error: string = errors.NOT_AN_INTEGER,
): number | undefined {
  return shortInteger(call, index) ?? rounded(call.needInteger(index, error));
}

/** `Call.needNegatable` as a number. */
export function needRoundedNegatable(
  call: Call,
  index: number,
): number | undefined {
  return shortInteger(call, index) ?? rounded(call.needNegatable(index));
}

let knownMs = 0;
let knownBigMs = 0n;

/** `Call.nowMs` as a `bigint`, converted once per millisecond. */
export function bigNowMs({ nowMs }: Call): bigint {
  if (nowMs !== knownMs) {
    knownMs = nowMs;
    knownBigMs = BigInt(nowMs);
  }
  return knownBigMs;
}
