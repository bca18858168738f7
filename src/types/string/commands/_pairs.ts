/** Storing several strings, or none. */

import type { Call } from "../../../framework/call.ts";
import { KEEPTTL } from "./_expiry_options.ts";

/**
 * Stores the values of the arguments from `start` to `end`, each behind its key, or
 * none when memory runs out, and then throws.
 *
 * @param bits KEEPTTL, or 0: keys lose their expiry
 * @param whenMs the expiry of all of them, if they are given one
 */
export function storePairs(
  call: Call,
  start: number,
  end: number,
  bits: number,
  whenMs?: bigint,
): void {
  const { x } = call;
  const { keyspace } = call;
  const oldTypes: number[] | undefined = keyspace.hasListeners ? [] : undefined;
  const dirty = x.dirtyCount();
  const isNested = x.undoIsOpen() !== 0;
  const mark = isNested ? x.undoMark() : 0;
  if (!isNested) x.undoBegin();
  try {
    for (let index = start; index < end; index += 2) {
      const entry = call.lookupWrite(index);
      oldTypes?.push(keyspace.typeOf(entry));
      keyspace.need(storePair(call, index, bits, whenMs));
    }
  } catch (error) {
    const isUndone = x.undoRollback(mark) !== 0;
    x.dirtyAdd(dirty - x.dirtyCount());
    if (!isUndone) throw new Error("no memory to undo MSET");
    throw error;
  }
  if (!isNested) x.undoCommit();
  if (oldTypes === undefined) return;
  for (let index = start; index < end; index += 2) {
    call.notifyPut(oldTypes[(index - start) / 2], index);
    if (whenMs !== undefined) call.notify("generic", "expire", index);
    call.notify("string", "set", index);
  }
}

function storePair(
  { db, x }: Call,
  index: number,
  bits: number,
  whenMs: bigint | undefined,
): number {
  const key = x.argPtr(index);
  const keyLength = x.argLength(index);
  const value = x.argPtr(index + 1);
  const length = x.argLength(index + 1);
  const keepsExpiry = (bits & KEEPTTL) !== 0;
  return whenMs === undefined
    ? x.stringSet(db, key, keyLength, value, length, keepsExpiry)
    : x.stringSetExpiring(db, key, keyLength, value, length, whenMs);
}
