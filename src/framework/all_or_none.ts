/** Changes of which all are made or, when memory runs out, none. */

import { OutOfMemory } from "../keyspace/mod.ts";
import type { Call } from "./call.ts";

/**
 * Makes changes that count as one. When memory runs out, `change` returns a negative
 * number; all that it has done is rolled back then, and OutOfMemory is thrown. What it
 * throws is thrown after a rollback too. Any other number is returned.
 */
export function allOrNone(call: Call, change: () => number): number {
  const { x } = call;
  const isNested = x.undoIsOpen() !== 0;
  const mark = isNested ? x.undoMark() : 0;
  const dirty = x.dirtyCount();
  if (!isNested) x.undoBegin();
  let result = -1;
  let failure: unknown = undefined;
  try {
    result = change();
  } catch (error) {
    // After a trap, the undo log cannot be trusted.
    if (error instanceof WebAssembly.RuntimeError) throw error;
    failure = error;
  }
  if (result < 0) {
    if (!x.undoRollback(mark)) {
      throw new Error(`no memory to undo ${call.entry.fullName}`, {
        cause: failure,
      });
    }
    // Nothing has changed, so nothing is propagated.
    x.dirtyAdd(dirty - x.dirtyCount());
    throw failure ?? new OutOfMemory();
  }
  if (!isNested) x.undoCommit();
  return result;
}

/**
 * Like `allOrNone`, but without the cost of an undo log while there is ample memory
 * for the command's arguments and for converting `convertedBytes` to another encoding.
 */
export function allOrNoneIfScarce(
  call: Call,
  change: () => number,
  convertedBytes: number = 0,
): number {
  if (call.x.writeMayFail(convertedBytes) !== 0) return allOrNone(call, change);
  const result = change();
  if (result < 0) throw new OutOfMemory();
  return result;
}
