/** Stores and changes the texts of documents under keys. */
import { collectionStore } from "../../keyspace/collection";
import { ENCODING_RAW } from "../../keyspace/entry";
import { replaceValue, setValue } from "../../keyspace/entry_value";
import { touched } from "../../keyspace/touched";
import { undoOpen, undoReserve } from "../../keyspace/undo";
import { documentFree, documentOf, jsonText } from "./json";
import { jsonTextRelease, jsonTextRetain, jsonTextSplice, textSettle } from "./rope";
import { TYPE_JSON } from "./tag";

/** Undo records that `replaceValue` takes. */
const REPLACE_RECORDS: u32 = 4;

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
