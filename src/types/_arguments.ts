/** Helpers for describing and reading arguments, which the commands of several types share. */

import { INT64_MAX } from "../base/int64.ts";
import type { Call } from "../framework/call.ts";
import * as errors from "../framework/errors.ts";
import {
  type ArgumentSpec,
  integer,
  type KeyFlag,
  type KeySpec,
  oneOf,
  OPTIONAL,
  token,
  unixTime,
} from "../framework/spec.ts";

/** The most random elements that can be requested with their values, as in Redis. */
const RANDOM_PAIRS_MAX = INT64_MAX / 2n;

/** The key spec of keys that follow their number, which is at `index`. */
export function countedKeys(index: number, ...flags: KeyFlag[]): KeySpec {
  return {
    flags,
    beginSearch: { type: "index", index },
    findKeys: { type: "keynum", keyNumIndex: 0, firstKey: 1, keyStep: 1 },
  };
}

/**
 * Reads `count [WITHVALUES]` of `HRANDFIELD`, or the same with another lower-case `word`.
 * Returns the count, or undefined after an error reply.
 */
export function readRandomCount(call: Call, word: string): bigint | undefined {
  const count = call.needNegatable(2);
  if (count === undefined || call.argc === 3) return count;
  if (call.argc > 4 || !call.argIs(3, word)) return call.refuse(errors.SYNTAX);
  return count < -RANDOM_PAIRS_MAX || count > RANDOM_PAIRS_MAX
    ? call.refuse("ERR value is out of range")
    : count;
}

/** The indexes of so many arguments in a row. `Array.from` would take several times as long. */
export function indexesFrom(first: number, count: number): number[] {
  const indexes = new Array<number>(count);
  for (let i = 0; i < count; i++) indexes[i] = first + i;
  return indexes;
}

/** The choice of a time to expire, or of another lower-case word in its place. */
export function expiryArgument(word: string): ArgumentSpec {
  return oneOf("expiration", [
    integer("seconds", { token: "EX" }),
    integer("milliseconds", { token: "PX" }),
    unixTime("unix-time-seconds", { token: "EXAT" }),
    unixTime("unix-time-milliseconds", { token: "PXAT" }),
    token(word, word.toUpperCase()),
  ], OPTIONAL);
}
