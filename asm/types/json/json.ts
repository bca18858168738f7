/** Documents under keys. The value of an entry that is not paged is its text (rope.ts). */
import { valuePtr } from "../../keyspace/entry";
import { jsonTextRelease, textSettle } from "./rope";

let count: u32 = 0;

/** The texts that entries or the undo log hold. */
export function jsonCount(): u32 {
  return count;
}

/** The text of an entry that is not paged. */
export function jsonText(entry: u32): u32 {
  return valuePtr(entry);
}

/** Makes the caller's reference to a text, or 0, the value of an entry. */
export function documentOf(text: u32): u32 {
  if (text == 0) return 0;
  textSettle(text);
  count++;
  return text;
}

export function documentFree(text: u32): void {
  count--;
  jsonTextRelease(text);
}
