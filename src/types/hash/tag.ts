/** Recognises hashes, for code outside this folder. */

import { type Exports, TYPE_HASH } from "../../core/mod.ts";

/** Whether the value of an entry is a hash. */
export function isHash(x: Exports, entry: number): boolean {
  return x.entryType(entry) === TYPE_HASH;
}
