/** Storing several strings, or none. */

import { allOrNone } from "../../../framework/all_or_none.ts";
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
  const { keyspace } = call;
  const oldTypes: number[] | undefined = keyspace.hasListeners ? [] : undefined;
  allOrNone(call, () => {
    for (let index = start; index < end; index += 2) {
      const entry = call.lookupWrite(index);
      oldTypes?.push(keyspace.typeOf(entry));
      keyspace.need(storePair(call, index, bits, whenMs));
    }
    return 0;
  });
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
