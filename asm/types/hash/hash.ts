/**
 * Hashes, whatever their encoding: a listpack (pack.ts) while they are small, a
 * table (structures/field_table) from then on, for good, or pages (paged.ts) above an
 * LSM store. A hash of which a field has had an expiry is listed in its database's
 * index of them (field_expires.ts).
 *
 * Policy is not here: a field past its time is found, and the caller is told so
 * (FIELD_EXPIRED); what to do with it is his business.
 */
import { parsedI64, parseI64, writeI64 } from "../../base/number";
import { expiryMs } from "../../keyspace/clock";
import { collectionAdopt } from "../../keyspace/collection";
import { replaceValue, setValue } from "../../keyspace/entry_value";
import { memberKey, memberKeyLength } from "../../structures/dict/element";
import {
  ENCODING_HASHTABLE,
  ENCODING_LISTPACK,
  ENCODING_PAGED,
  entryEncoding,
  valuePtr,
} from "../../keyspace/entry";
import { fieldExpiresLeave, fieldExpiresReserve, fieldExpiresSchedule, fieldExpiresWhen } from "../../keyspace/field_expires";
import { dropEntry } from "../../keyspace/keyspace";
import { snapshotKeep, snapshotOn } from "../../keyspace/snapshot";
import { touched } from "../../keyspace/touched";
import {
  UNDO_FIELD_EXPIRY,
  undoMark,
  undoOpen,
  undoRecord,
  undoReserve,
  undoResume,
  undoSuspend,
} from "../../keyspace/undo";
import { undoRollback } from "../../keyspace/undo_apply";
import { lpBytes, lpCount, lpLength, lpNew, lpNext, lpPtr, lpView } from "../../structures/listpack";
import { fieldValue } from "../../structures/dict/field";
import { conversionDisturb } from "../../tier/state";
import { hashEntriesMax, hashValueBytesMax, isLargeEncoding, isTable } from "./limits";
import {
  EXPIRY_STEP,
  PACK_RECORDS,
  packCreated,
  packExpire,
  packFind,
  packPut,
  packRemove,
  packToTable,
  packWhen,
  packWithExpiries,
  PLAIN_STEP,
} from "./pack";
import {
  PUT_CREATED,
  PUT_OUT_OF_MEMORY,
  PUT_UPDATED,
  TABLE_RECORDS,
  tableExpireFound,
  tableFind,
  tableLength,
  tableNew,
  tablePersistFound,
  tablePut,
  tableRemoveFound,
  tableWhen,
} from "../../structures/field_table/table";
import { ENCODING_LISTPACK_EX, TYPE_HASH } from "./tag";
import { cursorValue } from "../../paged/cursor";
import {
  foundCursor,
  pagedCount,
  pagedExpire,
  pagedFind,
  pagedInsert,
  pagedRemove,
  pagedReplace,
  pagedValueLength,
  pagedWhen,
} from "./paged";

/** Undo records one change of one field may take. */
const RECORDS: u32 = PACK_RECORDS + TABLE_RECORDS;

/** Listpacks that would become larger are made tables (Redis: lpSafeToAdd). */
const PACK_BYTES_MAX: u64 = 1 << 30;

/** A field was found whose time has passed. */
export const FIELD_EXPIRED: i32 = -1;
export const FIELD_ABSENT: i32 = 0;
export const FIELD_FOUND: i32 = 1;

/** The field that `hashFind` found last: its place, and when it expires (0: never). */
let found: u32 = 0;
export let foundWhen: i64 = 0;
/** The value it has, after `hashFind` or `hashNext` and `hashValueView`. */
export let valueText: u32 = 0;
export let valueLength: u32 = 0;

/** The elements of a listpack per field. */
// @ts-ignore: decorator
@inline
export function stepOf(encoding: u32): u32 {
  return encoding == ENCODING_LISTPACK ? PLAIN_STEP : EXPIRY_STEP;
}

/** Fields of a hash, those past their time included. */
export function hashCount(entry: u32): u32 {
  const encoding = entryEncoding(entry);
  const value = valuePtr(entry);
  if (isTable(encoding)) return tableLength(value);
  return encoding == ENCODING_PAGED ? pagedCount(value) : lpCount(value) / stepOf(encoding);
}

// ------------------------------------------------------------------- finding

/** Looks a field up: FIELD_*, and sets `foundWhen`. */
export function hashFind(entry: u32, name: u32, length: u32): i32 {
  const encoding = entryEncoding(entry);
  const value = valuePtr(entry);
  if (isTable(encoding)) {
    found = tableFind(value, name, length);
    if (found == 0) return FIELD_ABSENT;
    foundWhen = tableWhen(value, found);
  } else if (encoding == ENCODING_PAGED) {
    if (!pagedFind(value, name, length)) return FIELD_ABSENT;
    found = foundCursor;
    foundWhen = pagedWhen(found);
  } else {
    const step = stepOf(encoding);
    found = packFind(value, name, length, step);
    if (found == 0) return FIELD_ABSENT;
    foundWhen = packWhen(value, found, step);
  }
  return foundWhen != 0 && foundWhen < expiryMs ? FIELD_EXPIRED : FIELD_FOUND;
}

/** Sets `valueText` and `valueLength` to the value of the field found last. */
export function hashFoundView(entry: u32): void {
  viewValue(entryEncoding(entry), valuePtr(entry), found);
}

/** The value of the field at an element, a place in a listpack or a cursor. */
export function viewValue(encoding: u32, value: u32, at: u32): void {
  if (isTable(encoding)) {
    const header = fieldValue(at);
    valueText = memberKey(header);
    valueLength = memberKeyLength(header);
  } else if (encoding == ENCODING_PAGED) {
    valueText = cursorValue(at);
    valueLength = pagedValueLength(at);
  } else {
    lpView(lpNext(value, at));
    valueText = lpPtr;
    valueLength = lpLength;
  }
}

// ----------------------------------------------------------------- changing

/** A key that is not there holds an empty hash, to be filled at once; 0 when out of memory. */
function create(db: u32, key: u32, keyLength: u32, isLarge: bool): u32 {
  const wasOpen = undoSuspend();
  const value = isLarge ? tableNew() : lpNew();
  undoResume(wasOpen);
  return collectionAdopt(db, key, keyLength, TYPE_HASH, isLarge ? ENCODING_HASHTABLE : ENCODING_LISTPACK, value);
}

/** The hash becomes a table; false when out of memory, nothing changed. */
function enlarge(entry: u32): bool {
  const wasOpen = undoSuspend();
  const table = packToTable(valuePtr(entry), stepOf(entryEncoding(entry)));
  undoResume(wasOpen);
  if (table == 0) return false;
  replaceValue(entry, ENCODING_HASHTABLE, table);
  return true;
}

/** The mark for `takeBack`; 0 if no undo log is open, and for a paged hash, whose changes throw instead. */
// @ts-ignore: decorator
@inline
function markHere(entry: u32): u32 {
  return undoOpen && entryEncoding(entry) != ENCODING_PAGED ? undoMark() : 0;
}

/**
 * Memory ran out in the middle: what was done since the mark is taken back.
 * Without a log nothing can have been done.
 */
function takeBack(mark: u32): void {
  if (mark != 0) undoRollback(mark);
}

/** An expiry goes or comes later: if that is taken back, the index must know of it. */
// @ts-ignore: decorator
@inline
function noteExpiry(db: u32, entry: u32, whenMs: i64): void {
  if (undoOpen && whenMs != 0) {
    undoRecord(UNDO_FIELD_EXPIRY, db, entry, 0, whenMs);
  }
}

/** Whether a field of this shape makes a listpack a table. */
function isTooLong(lp: u32, nameLength: u32, length: u32): bool {
  if (nameLength > hashValueBytesMax || length > hashValueBytesMax) return true;
  return <u64>lpBytes(lp) + <u64>nameLength + <u64>length > PACK_BYTES_MAX;
}

/** `hashSet` of a hash that is there, not counted as a change; PUT_*. `isNew` spares a listpack's search. */
export function hashPut(
  db: u32,
  entry: u32,
  name: u32,
  nameLength: u32,
  value: u32,
  length: u32,
  keepExpiry: bool,
  isNew: bool = false,
): i32 {
  if (!undoReserve(RECORDS)) return PUT_OUT_OF_MEMORY;
  if (entryEncoding(entry) == ENCODING_PAGED) {
    return putPaged(db, entry, name, nameLength, value, length, keepExpiry);
  }
  const mark = markHere(entry);
  const result = put(db, entry, name, nameLength, value, length, keepExpiry, isNew);
  if (result == PUT_OUT_OF_MEMORY) takeBack(mark);
  return result;
}

function putPaged(db: u32, entry: u32, name: u32, nameLength: u32, value: u32, length: u32, keepExpiry: bool): i32 {
  const paged = valuePtr(entry);
  if (!pagedFind(paged, name, nameLength)) {
    pagedInsert(paged, name, nameLength, value, length, 0);
    return PUT_CREATED;
  }
  if (undoOpen && !keepExpiry) noteExpiry(db, entry, pagedWhen(foundCursor));
  pagedReplace(paged, value, length, keepExpiry);
  return PUT_UPDATED;
}

function put(
  db: u32,
  entry: u32,
  name: u32,
  nameLength: u32,
  value: u32,
  length: u32,
  keepExpiry: bool,
  isNew: bool,
): i32 {
  if (
    undoOpen && !keepExpiry && !isNew && entryEncoding(entry) != ENCODING_LISTPACK &&
    hashFind(entry, name, nameLength) != FIELD_ABSENT
  ) noteExpiry(db, entry, foundWhen);
  if (
    !isTable(entryEncoding(entry)) &&
    isTooLong(valuePtr(entry), nameLength, length) && !enlarge(entry)
  ) return PUT_OUT_OF_MEMORY;
  const encoding = entryEncoding(entry);
  const ptr = valuePtr(entry);
  if (isTable(encoding)) {
    return tablePut(ptr, name, nameLength, value, length, keepExpiry);
  }
  const step = stepOf(encoding);
  const lp = packPut(ptr, name, nameLength, value, length, step, keepExpiry, isNew);
  if (lp == 0) return PUT_OUT_OF_MEMORY;
  setValue(entry, lp);
  const result = packCreated ? PUT_CREATED : PUT_UPDATED;
  // Without memory for a table it stays a listpack, if a long one.
  if (lpCount(lp) / step > hashEntriesMax) enlarge(entry);
  return result;
}

/**
 * The hash itself, or a new one where there is none (`entry` 0), with room for so
 * many fields more, the first of which is like this; 0 when out of memory. As in
 * Redis, they are taken for new ones.
 */
export function hashEnsure(
  db: u32,
  key: u32,
  keyLength: u32,
  entry: u32,
  nameLength: u32,
  length: u32,
  count: u32,
): u32 {
  const isMany = count > hashEntriesMax;
  if (entry != 0) {
    const isRoomy = !isMany || isLargeEncoding(entryEncoding(entry));
    return isRoomy || undoReserve(RECORDS) && enlarge(entry) ? entry : 0;
  }
  const isLarge = isMany || nameLength > hashValueBytesMax ||
    length > hashValueBytesMax;
  return create(db, key, keyLength, isLarge);
}

/**
 * The field of the hash at a key holds the value: PUT_CREATED, PUT_UPDATED, or
 * PUT_OUT_OF_MEMORY, nothing changed. `entry` is the hash, 0 if there is none.
 */
export function hashSet(
  db: u32,
  key: u32,
  keyLength: u32,
  old: u32,
  name: u32,
  nameLength: u32,
  value: u32,
  length: u32,
  keepExpiry: bool,
): i32 {
  const entry = hashEnsure(db, key, keyLength, old, nameLength, length, 1);
  if (entry == 0) return PUT_OUT_OF_MEMORY;
  const result = hashPut(db, entry, name, nameLength, value, length, keepExpiry);
  if (result != PUT_OUT_OF_MEMORY) touched(db, entry, 1);
  else if (old == 0) dropEntry(db, entry);
  return result;
}

/** Results of `hashAdd` besides 1 for success. */
export const ADD_OUT_OF_MEMORY: i32 = 0;
export const ADD_NOT_AN_INTEGER: i32 = -1;
export const ADD_OVERFLOW: i32 = -2;

/** Sum of the last successful `hashAdd`. */
export let hashSum: i64 = 0;

const digits: u32 = <u32>memory.data(24);

/**
 * Adds to the integer a field holds, which counts as 0 if it is not there or past
 * its time; its expiry stays. `old` is the hash, 0 if there is
 * none. Returns 1 or ADD_*, nothing changed.
 */
export function hashAdd(
  db: u32,
  key: u32,
  keyLength: u32,
  old: u32,
  name: u32,
  nameLength: u32,
  delta: i64,
): i32 {
  let value: i64 = 0;
  if (old != 0 && hashFind(old, name, nameLength) == FIELD_FOUND) {
    hashFoundView(old);
    if (!parseI64(valueText, valueLength)) return ADD_NOT_AN_INTEGER;
    value = parsedI64();
  }
  const sum = value + delta;
  if (((value ^ sum) & (delta ^ sum)) < 0) return ADD_OVERFLOW;
  hashSum = sum;
  const length = writeI64(digits, sum);
  const result = hashSet(
    db,
    key,
    keyLength,
    old,
    name,
    nameLength,
    digits,
    length,
    true,
  );
  return result == PUT_OUT_OF_MEMORY ? ADD_OUT_OF_MEMORY : 1;
}

/**
 * Takes a field out, past its time or not: 1, 0 if it was not there, -1 when out
 * of memory (only while an undo log is open). Not counted as a change. A hash
 * that becomes empty is the caller's to delete.
 */
export function hashTake(db: u32, entry: u32, name: u32, length: u32): i32 {
  if (!undoReserve(RECORDS)) return -1;
  if (hashFind(entry, name, length) == FIELD_ABSENT) return 0;
  noteExpiry(db, entry, foundWhen);
  const encoding = entryEncoding(entry);
  const value = valuePtr(entry);
  const hadExpiry = foundWhen != 0;
  if (encoding == ENCODING_PAGED) {
    pagedRemove(value);
    return 1;
  }
  if (isTable(encoding)) tableRemoveFound(value, found);
  else {
    const lp = packRemove(value, found, stepOf(encoding));
    if (lp == 0) return -1;
    setValue(entry, lp);
  }
  // INFO counts the hashes in the index.
  if (hadExpiry && fieldExpiresWhen(entry) == 0) fieldExpiresLeave(db, entry);
  return 1;
}

/**
 * `hashTake` of a field that has expired, which is no change that a client made;
 * false when out of memory for the undo record.
 */
export function hashDropField(
  db: u32,
  entry: u32,
  name: u32,
  length: u32,
): bool {
  if (snapshotOn) snapshotKeep(db, entry);
  conversionDisturb(entry);
  if (hashTake(db, entry, name, length) < 0) return false;
  touched(db, entry, 0);
  return true;
}

// ------------------------------------------------------------------- expiry

/** Conditions of `hashExpireField`, as bits. */
export const EXPIRE_IF_NONE: u32 = 1;
export const EXPIRE_IF_ANY: u32 = 2;
export const EXPIRE_IF_LATER: u32 = 4;
export const EXPIRE_IF_SOONER: u32 = 8;

/** Results of `hashExpireField` and `hashPersistField`. */
export const EXPIRE_DONE: i32 = 1;
export const EXPIRE_NO_FIELD: i32 = -2;
export const EXPIRE_REFUSED: i32 = 0;
export const EXPIRE_DELETED: i32 = 2;
export const EXPIRE_OUT_OF_MEMORY: i32 = -3;
export const PERSIST_NO_EXPIRY: i32 = -1;

/** The hash's fields may have expiries from now on; false when out of memory. */
export function hashAllowExpiry(entry: u32): bool {
  if (entryEncoding(entry) != ENCODING_LISTPACK) return true;
  if (!undoReserve(RECORDS)) return false;
  const lp = packWithExpiries(valuePtr(entry));
  if (lp == 0) return false;
  replaceValue(entry, ENCODING_LISTPACK_EX, lp);
  return true;
}

/** Whether the conditions let an expiry (0: none) become another. A field that never expires expires last. */
function allows(conditions: u32, fromMs: i64, toMs: i64): bool {
  if (fromMs == 0) {
    return (conditions & (EXPIRE_IF_ANY | EXPIRE_IF_LATER)) == 0;
  }
  if (conditions & EXPIRE_IF_NONE) return false;
  if (conditions & EXPIRE_IF_LATER) return toMs > fromMs;
  return (conditions & EXPIRE_IF_SOONER) == 0 || toMs < fromMs;
}

/**
 * Sets when a field expires, if the conditions allow it, after
 * `hashAllowExpiry`; a time that is over takes it out at once. Returns
 * EXPIRE_*.
 */
export function hashExpireField(
  db: u32,
  entry: u32,
  name: u32,
  length: u32,
  timeMs: f64,
  conditions: u32,
): i32 {
  const whenMs = <i64>timeMs;
  if (hashFind(entry, name, length) == FIELD_ABSENT) return EXPIRE_NO_FIELD;
  if (!allows(conditions, foundWhen, whenMs)) return EXPIRE_REFUSED;
  if (whenMs <= expiryMs) {
    if (hashTake(db, entry, name, length) < 0) return EXPIRE_OUT_OF_MEMORY;
    touched(db, entry, 1);
    return EXPIRE_DELETED;
  }
  if (!undoReserve(RECORDS) || !fieldExpiresReserve(db)) {
    return EXPIRE_OUT_OF_MEMORY;
  }
  const mark = markHere(entry);
  noteExpiry(db, entry, foundWhen);
  if (!setFoundExpiry(entry, whenMs)) {
    takeBack(mark);
    return EXPIRE_OUT_OF_MEMORY;
  }
  fieldExpiresSchedule(db, entry, whenMs);
  touched(db, entry, 1);
  return EXPIRE_DONE;
}

function setFoundExpiry(entry: u32, whenMs: i64): bool {
  const value = valuePtr(entry);
  if (isTable(entryEncoding(entry))) {
    return tableExpireFound(value, found, whenMs);
  }
  if (entryEncoding(entry) == ENCODING_PAGED) {
    pagedExpire(value, whenMs);
    return true;
  }
  const lp = packExpire(value, found, whenMs);
  if (lp != 0) setValue(entry, lp);
  return lp != 0;
}

/**
 * Takes a field's expiry away: EXPIRE_DONE, EXPIRE_NO_FIELD (also if it is past
 * its time), PERSIST_NO_EXPIRY or EXPIRE_OUT_OF_MEMORY. Not counted as a change.
 */
export function hashPersistField(
  db: u32,
  entry: u32,
  name: u32,
  length: u32,
): i32 {
  if (hashFind(entry, name, length) != FIELD_FOUND) return EXPIRE_NO_FIELD;
  if (foundWhen == 0) return PERSIST_NO_EXPIRY;
  if (!undoReserve(RECORDS)) return EXPIRE_OUT_OF_MEMORY;
  const mark = markHere(entry);
  noteExpiry(db, entry, foundWhen);
  const isDone = isTable(entryEncoding(entry)) ? tablePersistFound(valuePtr(entry), found) : setFoundExpiry(entry, 0);
  if (!isDone) {
    takeBack(mark);
    return EXPIRE_OUT_OF_MEMORY;
  }
  touched(db, entry, 0);
  return EXPIRE_DONE;
}

/**
 * When a field expires, ms of Unix time: -1 if it does not, -2 if it is not
 * there, or past its time.
 */
export function hashFieldExpiry(entry: u32, name: u32, length: u32): i64 {
  if (hashFind(entry, name, length) != FIELD_FOUND) return -2;
  return foundWhen == 0 ? -1 : foundWhen;
}

/** Address and length of the value under view. */
export function hashValuePtr(): u32 {
  return valueText;
}

export function hashValueLength(): u32 {
  return valueLength;
}
