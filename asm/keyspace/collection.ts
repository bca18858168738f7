/**
 * Keys that hold collections. A new value is built while the undo log is
 * suspended (`undoSuspend`); the functions here put it in place and record it as
 * a whole.
 */
import { valueFree } from "../types/value";
import { accessNew, usesLfu } from "./clock";
import { ENCODING_INT, entryBody, entryEncoding, entryLru, entryNew, entryType, entryShape } from "./entry";
import { find, insertUntouched, replace } from "./keyspace";
import { touched, touchedOver } from "./touched";
import { undoReserve } from "./undo";

/** Records the functions here may take. */
const RECORDS: u32 = 8;

function newEntry(
  key: u32,
  keyLength: u32,
  type: u32,
  encoding: u32,
  ptr: u32,
  old: u32,
): u32 {
  const access = old != 0 && usesLfu() ? entryLru(old) : accessNew();
  const meta = entryShape(type, encoding) | access << 8;
  const entry = entryNew(key, keyLength, meta, 0, 8);
  if (entry == 0) return 0;
  store<u32>(entryBody(entry), ptr);
  store<u32>(entryBody(entry), 0, 4);
  return entry;
}

/**
 * A key that is not there holds the value, which is not counted as a change
 * yet: what is put into it will be. Returns the entry, or 0 when out of memory:
 * the value is the caller's then.
 */
export function collectionNew(
  db: u32,
  key: u32,
  keyLength: u32,
  type: u32,
  encoding: u32,
  ptr: u32,
): u32 {
  if (!undoReserve(RECORDS)) return 0;
  find(db, key, keyLength);
  const entry = newEntry(key, keyLength, type, encoding, ptr, 0);
  if (entry == 0) return 0;
  return insertOwned(db, entry, 0);
}

/** `insert` that counts as so many changes, and leaves the value alone when it fails. */
function insertOwned(db: u32, entry: u32, changes: u32): u32 {
  const body = entryBody(entry);
  const type = entryType(entry);
  // It frees an entry it has no room for: as one that owns nothing.
  const ptr = load<u32>(body);
  const encoding = entryEncoding(entry);
  store<u8>(entry, <u8>(ENCODING_INT << 4));
  if (!insertUntouched(db, entry)) return 0;
  store<u8>(entry, <u8>entryShape(type, encoding));
  store<u32>(body, ptr);
  touched(db, entry, changes);
  return entry;
}

/**
 * The key holds the value, whatever it held before, and does not expire: one
 * change. Returns the entry, or 0 when out of memory: the value is the caller's
 * then.
 */
export function collectionStore(
  db: u32,
  key: u32,
  keyLength: u32,
  type: u32,
  encoding: u32,
  ptr: u32,
): u32 {
  if (!undoReserve(RECORDS)) return 0;
  const old = find(db, key, keyLength);
  const entry = newEntry(key, keyLength, type, encoding, ptr, old);
  if (entry == 0) return 0;
  if (old == 0) return insertOwned(db, entry, 1);
  touchedOver(db, entry, old);
  replace(db, old, entry);
  return entry;
}

/** `collectionNew` that frees the value when out of memory; a value of 0 stands for that, too. */
export function collectionAdopt(db: u32, key: u32, keyLength: u32, type: u32, encoding: u32, value: u32): u32 {
  if (value == 0) return 0;
  const entry = collectionNew(db, key, keyLength, type, encoding, value);
  if (entry == 0) valueFree(type, encoding, value);
  return entry;
}
