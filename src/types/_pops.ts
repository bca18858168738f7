/** The arguments and the waits that the pops and moves of lists and sorted sets share. */

import { type Call, WRONG } from "../framework/call.ts";
import * as errors from "../framework/errors.ts";
import { readTimeout } from "../framework/timeout.ts";
import { indexesFrom } from "./_arguments.ts";
import type { Reply } from "../core/mod.ts";

function replyNullArray(reply: Reply): void {
  reply.nullArray();
}

/** The parts of the pops from several keys that depend on the type. */
export interface PoppedType {
  readonly tag: number;
  /** The lower-case words for the two ends. */
  readonly front: string;
  readonly back: string;
  /** Replies with the key and up to `count` elements, or without a count with one, and takes them. */
  pop(
    call: Call,
    entry: number,
    keyIndex: number,
    isFront: boolean,
    count?: number,
  ): void;
}

/** A pop from the first of several keys that exists. */
interface MultiPop {
  readonly keyCount: number;
  /** Whether it takes from the left of a list, or the lowest scores of a sorted set. */
  readonly isFront: boolean;
  readonly count: number;
}

/** Reads a number of elements, from 0 up, or returns undefined after an error reply. */
export function readPopCount(call: Call, index: number): number | undefined {
  return call.needIntegerIn(
    index,
    0,
    Infinity,
    "ERR value is out of range, must be positive",
  );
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
 * Reads `numkeys key [key ...] front|back [COUNT count]` from `index` on.
 * Returns undefined after an error reply.
 */
function readMultiPop(
  call: Call,
  index: number,
  { front, back }: PoppedType,
): MultiPop | undefined {
  const keyCount = call.needIntegerIn(
    index,
    1,
    Infinity,
    "ERR numkeys should be greater than 0",
  );
  if (keyCount === undefined) return undefined;
  const where = index + 1 + keyCount;
  if (where >= call.argc) return call.refuse(errors.SYNTAX);
  const isFront = call.argIs(where, front);
  if (!isFront && !call.argIs(where, back)) return call.refuse(errors.SYNTAX);
  if (call.argc === where + 1) return { keyCount, isFront, count: 1 };
  if (call.argc === where + 2 || !call.argIs(where + 1, "count")) {
    return call.refuse(errors.SYNTAX);
  }
  const count = readCountOption(call, where + 2);
  if (count === undefined) return undefined;
  if (call.argc > where + 3) return call.refuse(errors.SYNTAX);
  return { keyCount, isFront, count };
}

/** Pops from the first of the arguments from `first` up to `end` that exists; false without a reply if none does. */
function popFromFirst(
  call: Call,
  type: PoppedType,
  first: number,
  end: number,
  isFront: boolean,
  count?: number,
): boolean {
  for (let index = first; index < end; index++) {
    const entry = call.lookupWriteOf(index, type.tag);
    if (entry === 0) continue;
    if (entry !== WRONG) type.pop(call, entry, index, isFront, count);
    return true;
  }
  return false;
}

/** `LMPOP` and `ZMPOP`. */
export function multiPop(call: Call, type: PoppedType): void {
  const wanted = readMultiPop(call, 1, type);
  if (wanted === undefined) return;
  const { keyCount, isFront, count } = wanted;
  if (!popFromFirst(call, type, 2, 2 + keyCount, isFront, count)) {
    call.reply.nullArray();
  }
}

/** `BLMPOP` and `BZMPOP`. */
export function blockingMultiPop(call: Call, type: PoppedType): void {
  const wanted = readMultiPop(call, 2, type);
  if (wanted === undefined) return;
  const timeoutMs = readTimeout(call, 1);
  if (timeoutMs === undefined) return;
  const { keyCount, isFront, count } = wanted;
  if (popFromFirst(call, type, 3, 3 + keyCount, isFront, count)) return;
  waitToPop(call, type.tag, indexesFrom(3, keyCount), timeoutMs);
}

/** `BLPOP`, `BRPOP`, `BZPOPMIN` and `BZPOPMAX`. */
export function blockingPop(
  call: Call,
  type: PoppedType,
  isFront: boolean,
): void {
  const last = call.argc - 1;
  const timeoutMs = readTimeout(call, last);
  if (timeoutMs === undefined) return;
  if (popFromFirst(call, type, 1, last, isFront)) return;
  waitToPop(call, type.tag, indexesFrom(1, last - 1), timeoutMs);
}

/** Blocks until one of the keys has the type. The reply is null if it cannot block or times out. */
function waitToPop(
  call: Call,
  type: number,
  keys: number[],
  timeoutMs: number,
): void {
  if (!call.canBlock) return call.reply.nullArray();
  call.services.blocking.block(call, {
    keys,
    type,
    timeoutMs,
    onTimeout: replyNullArray,
  });
}

/** Blocks like `waitToPop`, for the source of a move at argument 1. */
export function waitToMove(call: Call, type: number, timeoutMs: number): void {
  waitToPop(call, type, [1], timeoutMs);
}
