/** Recognises strings, for code outside this folder. */

import { type Exports, TYPE_STRING } from "../../core/mod.ts";

/** Whether the value of an entry is a string. */
export function isString(x: Exports, entry: number): boolean {
  return x.entryType(entry) === TYPE_STRING;
}
