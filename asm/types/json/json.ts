/** Documents under keys. The value of an entry that is not paged is its text (rope.ts). */
import { collectionStore } from "../../keyspace/collection";
import { ENCODING_RAW, valuePtr } from "../../keyspace/entry";
import { replaceValue, setValue } from "../../keyspace/entry_value";
import { touched } from "../../keyspace/touched";
import { undoOpen, undoReserve } from "../../keyspace/undo";
import { jsonTextRelease, jsonTextRetain, jsonTextSplice, textSettle } from "./rope";
import { TYPE_JSON } from "./tag";

/** Undo records that `replaceValue` takes. */
const REPLACE_RECORDS: u32 = 4;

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

/** The key holds a text, whatever it held before. Returns its entry; 0 when out of memory. The caller keeps its reference. */
export function jsonStore(db: u32, key: u32, keyLength: u32, text: u32): u32 {
  const entry = collectionStore(db, key, keyLength, TYPE_JSON, ENCODING_RAW, documentOf(jsonTextRetain(text)));
  if (entry == 0) documentFree(text);
  return entry;
}

/** A text takes the place of an entry's document: one change. False when out of memory. The caller keeps its reference. */
export function jsonReplace(db: u32, entry: u32, text: u32): bool {
  if (!undoReserve(REPLACE_RECORDS)) return false;
  replaceValue(entry, ENCODING_RAW, documentOf(jsonTextRetain(text)));
  touched(db, entry, 1);
  return true;
}

/** Replaces a range of an entry's text with bytes: one change. False when out of memory. */
export function jsonSplice(db: u32, entry: u32, start: u32, end: u32, ptr: u32, length: u32): bool {
  const old = jsonText(entry);
  // The undo log keeps the old version, which shares all other pieces.
  if (undoOpen) jsonTextRetain(old);
  const text = jsonTextSplice(old, start, end, ptr, length);
  if (undoOpen) {
    const isReplaced = text != 0 && jsonReplace(db, entry, text);
    jsonTextRelease(text != 0 ? text : old);
    return isReplaced;
  }
  if (text == 0) return false;
  textSettle(text);
  setValue(entry, text);
  touched(db, entry, 1);
  return true;
}
