/** Puts values that have been read from RDB (decode.ts) under keys. */
import { collectionStore } from "../keyspace/collection";
import { STRING_TAG } from "../keyspace/entry";
import { setExpiry } from "../keyspace/expiry";
import {
  fieldExpiresReserve,
  fieldExpiresSchedule,
  valueFieldExpiry,
} from "../keyspace/field_expires";
import { stringSet, stringSetExpiring } from "../types/string/string";
import {
  decodedDrop,
  decodedEncoding,
  decodedForget,
  decodedIsDocument,
  decodedPtr,
  decodedType,
} from "./decode";
import { textLength, textPtr } from "./input";
import { longTextDrop } from "./long_text";
import { PROBLEM_MEMORY, problemNote } from "./problem";

/**
 * The key holds the value last decoded, whatever it held before, and expires at
 * `whenMs` (0: never). Returns the entry, or 0 when out of memory.
 */
export function decodedStore(
  db: u32,
  key: u32,
  keyLength: u32,
  whenMs: i64,
): u32 {
  const entry = storeValue(db, key, keyLength, whenMs);
  longTextDrop();
  if (entry == 0) problemNote(PROBLEM_MEMORY);
  return entry;
}

function storeValue(db: u32, key: u32, keyLength: u32, whenMs: i64): u32 {
  if (INVARIANTS) if (decodedIsDocument()) unreachable();
  if (decodedType == STRING_TAG && decodedPtr == 0) {
    return whenMs == 0
      ? stringSet(db, key, keyLength, textPtr, textLength, false)
      : stringSetExpiring(db, key, keyLength, textPtr, textLength, whenMs);
  }
  const value = decodedPtr;
  const fieldMs = valueFieldExpiry(decodedType, decodedEncoding, value);
  if (fieldMs != 0 && !fieldExpiresReserve(db)) {
    decodedDrop();
    return 0;
  }
  const entry = collectionStore(
    db,
    key,
    keyLength,
    decodedType,
    decodedEncoding,
    value,
  );
  if (entry == 0) {
    decodedDrop();
    return 0;
  }
  decodedForget();
  if (fieldMs != 0) fieldExpiresSchedule(db, entry, fieldMs);
  return whenMs == 0 ? entry : setExpiry(db, entry, whenMs);
}
