/** The arguments and the waits that the pops and moves of lists and sorted sets share. */

import type { Call } from "../framework/call.ts";
import * as errors from "../framework/errors.ts";
import { indexesFrom } from "./_arguments.ts";
import type { Reply } from "../core/mod.ts";

function replyNullArray(reply: Reply): void {
  reply.nullArray();
}

/** Consecutive arguments that are keys. */
export interface KeyArguments {
  readonly firstKey: number;
  readonly keyCount: number;
}

/** A pop from the first of several keys that exists. */
export interface MultiPop extends KeyArguments {
  /** Whether it takes from the left of a list, or the lowest scores of a sorted set. */
  readonly isFront: boolean;
  readonly count: number;
}

/** Reads the value of a `COUNT` option, or returns undefined after an error reply. */
export function readCountOption(call: Call, index: number): number | undefined {
  return call.needIntegerIn(
    index,
    1,
    Infinity,
    "ERR count should be greater than 0",
  );
}

/**
 * Reads `numkeys key [key ...] front|back [COUNT count]` from `index` on, where `front` and
 * `back` are lower-case words. Returns undefined after an error reply.
 */
export function readMultiPop(
  call: Call,
  index: number,
  front: string,
  back: string,
): MultiPop | undefined {
  const keyCount = call.needIntegerIn(
    index,
    1,
    Infinity,
    "ERR numkeys should be greater than 0",
  );
  if (keyCount === undefined) return undefined;
  const firstKey = index + 1;
  const where = firstKey + keyCount;
  if (where >= call.argc) return call.refuse(errors.SYNTAX);
  const isFront = call.argIs(where, front);
  if (!isFront && !call.argIs(where, back)) return call.refuse(errors.SYNTAX);
  if (call.argc === where + 1) return { firstKey, keyCount, isFront, count: 1 };
  if (call.argc === where + 2 || !call.argIs(where + 1, "count")) {
    return call.refuse(errors.SYNTAX);
  }
  const count = readCountOption(call, where + 2);
  if (count === undefined) return undefined;
  if (call.argc > where + 3) return call.refuse(errors.SYNTAX);
  return { firstKey, keyCount, isFront, count };
}

/** Blocks until one of the keys has the type. The reply is null if it cannot block or times out. */
export function waitToPop(
  call: Call,
  type: number,
  { firstKey, keyCount }: KeyArguments,
  timeoutMs: number,
): void {
  if (!call.canBlock) return call.reply.nullArray();
  call.services.blocking.block(call, {
    keys: indexesFrom(firstKey, keyCount),
    type,
    timeoutMs,
    onTimeout: replyNullArray,
  });
}

/** Blocks like `waitToPop`, for the source of a move at argument 1. */
export function waitToMove(call: Call, type: number, timeoutMs: number): void {
  waitToPop(call, type, { firstKey: 1, keyCount: 1 }, timeoutMs);
}
