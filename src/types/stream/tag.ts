/** Recognises streams, for code outside this folder. */

import { type Exports, TYPE_STREAM } from "../../core/mod.ts";

/** Whether the value of an entry is a stream. */
export function isStream(x: Exports, entry: number): boolean {
  return x.entryType(entry) === TYPE_STREAM;
}
