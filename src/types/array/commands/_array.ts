/** Parts that commands of arrays have in common. */

import { OutOfMemory } from "../../../keyspace/mod.ts";
import { allOrNone } from "../../../framework/all_or_none.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import { TYPE_ARRAY } from "../../../core/mod.ts";

export const INVALID_INDEX = "ERR invalid array index";

/** Whether every `step`th argument from one on is an index; if not, replies so. */
export function needIndexes(call: Call, first: number, step = 1): boolean {
  if (call.x.arrayIndexesAreValid(first, step)) return true;
  call.reply.error(INVALID_INDEX);
  return false;
}

/** Whether one or two arguments are indexes; if not, replies so. */
export function needIndexesAt(
  call: Call,
  first: number,
  second?: number,
): boolean {
  const { x } = call;
  const areValid = x.arrayIndexIsValid(first) &&
    (second === undefined || x.arrayIndexIsValid(second));
  if (areValid) return true;
  call.reply.error(INVALID_INDEX);
  return false;
}

/**
 * Changes the array at the key, `found`, which is made if that is 0: all of it, or
 * nothing when memory runs out, as `change` tells by a negative number. Returns any
 * other number that it returns.
 */
export function changeArray(
  call: Call,
  found: number,
  change: (entry: number) => number,
): number {
  const { db, x } = call;
  const result = allOrNone(call, () => {
    const entry = found === 0
      ? x.arrayCreate(db, call.argPtr(1), call.argLength(1))
      : found;
    return entry === 0 ? -1 : change(entry);
  });
  if (found === 0) call.notify("new", "new", 1);
  return result;
}

/**
 * Deletes values of the array at the key, as many as `remove` returns; it replies
 * with that.
 */
export function deleteValues(
  call: Call,
  event: string,
  remove: (entry: number) => number,
): void {
  const { x } = call;
  const entry = call.lookupWriteOf(1, TYPE_ARRAY);
  if (entry === WRONG) return;
  const deleted = entry === 0 ? 0 : remove(entry);
  // Only where what happens can be undone, and no memory is left for that.
  if (deleted < 0) throw new OutOfMemory();
  if (deleted > 0) {
    call.notify("array", event, 1);
    call.removeIfEmpty(entry, 1, x.arrayValues(entry));
  }
  call.reply.integer(deleted);
}
