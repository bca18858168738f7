/** Commands that store a sorted set, at argument 1 unless told otherwise. */

import type { Call } from "../../../framework/call.ts";

/** The result is empty: the key is deleted, and 0 replied. */
export function storedNothing(call: Call, index = 1): void {
  const { x } = call;
  call.keyspace.delete(call.db, x.argPtr(index), x.argLength(index));
  call.reply.integer(0);
}

/**
 * The key holds the result in place of a value of type `old`: tells of it, and replies
 * how many members it has.
 */
export function storedSome(
  call: Call,
  old: number,
  event: string,
  length: number,
): void {
  call.notifyPut(old, 1);
  call.notify("zset", event, 1);
  call.reply.integer(length);
}
