/** Reads lists, for code outside this folder. */

import type { Call } from "../../framework/call.ts";
import { TYPE_LIST } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";

/** Whether an entry is a list; if not, replies an error. */
export function checkList(call: Call, entry: number): boolean {
  return call.checkType(entry, TYPE_LIST);
}

/** Passes each element of a list to `visit`, in order. Throws `OutOfMemory`. */
export function eachElement(
  { x }: Call,
  entry: number,
  visit: (ptr: number, length: number) => void,
): void {
  x.listWalk(entry, 0);
  for (let result; (result = x.listWalkNext()) !== 0;) {
    if (result < 0) throw new OutOfMemory();
    visit(x.listWalkPtr(), x.listWalkLength() >>> 0);
  }
}
