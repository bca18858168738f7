/** Sets that a command makes one answer of. */

import { OutOfMemory } from "../../../keyspace/mod.ts";
import type { Call } from "../../../framework/call.ts";
import { TYPE_SET } from "../../../core/mod.ts";

/** Complexities, as `COMMAND DOCS` tells them. */
export const OF_ALL_MEMBERS = "O(N) for N members of all sets together";
export const OF_THE_SMALLEST = "O(K*N) for K sets, the smallest with N members";

/**
 * Names the sets of the keys from `first` on, before `end`, to the core. Returns
 * how many keys are not there, or undefined after it has replied WRONGTYPE.
 */
export function gather(
  call: Call,
  first: number,
  end: number,
): number | undefined {
  const { x } = call;
  let absent = 0;
  x.setOperandsReset();
  for (let index = first; index < end; index++) {
    const entry = call.lookupRead(index);
    if (entry === 0) absent++;
    else if (!call.checkType(entry, TYPE_SET)) return undefined;
    if (x.setOperand(entry) === 0) throw new OutOfMemory();
  }
  return absent;
}
