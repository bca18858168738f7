/** Recognises sets, for code outside this folder. */

import { type Exports, TYPE_SET } from "../../core/mod.ts";

/** Whether the value of an entry is a set. */
export function isSet(x: Exports, entry: number): boolean {
  return x.entryType(entry) === TYPE_SET;
}
