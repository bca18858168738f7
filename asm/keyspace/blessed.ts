/**
 * Blessed keys (BLESS SET): those that eviction passes over. A database has their
 * names in a dict of its own, made when the first one is blessed. So a key stays
 * blessed whatever it is overwritten with, and also where only the LSM store has its
 * value; it is blessed no longer once it is removed.
 *
 * Names go wherever their database goes, and are freed with its keys (flush.ts).
 */
import { memoryUseReserve, reserveOpen } from "../base/memory";
import { siphash } from "../base/siphash";
import {
  databaseBlessed,
  databasesCount,
  databaseSetBlessed,
} from "./database";
import {
  dictCount,
  dictFind,
  dictMove,
  dictNew,
  dictResizing,
  dictShrinkIfSparse,
  elementAdd,
  elementRemoveFound,
} from "../structures/dict/dict";
import { dictScanSome, emittedReset } from "../structures/dict/dict_scan";
import { KIND_MEMBER, memberHeaderBytes, memberWrite } from "../structures/dict/element";
import { entryKey, entryKeyLength } from "./entry";
import { touched } from "./touched";
import { undoAlloc, undoFree, undoReserve } from "./undo";

/** Records of adding or removing a name. */
const RECORDS: u32 = 2;

/** Blessed keys of a database. */
// @ts-ignore: decorator
@inline
export function blessedCount(db: u32): u32 {
  const names = databaseBlessed(db);
  return names == 0 ? 0 : dictCount(names);
}

/** Blessed keys of all databases. */
export function blessedTotal(): f64 {
  let total: f64 = 0;
  for (let db: u32 = 0; db < databasesCount(); db++) {
    total += <f64>blessedCount(db);
  }
  return total;
}

function find(db: u32, key: u32, length: u32): u32 {
  return dictFind(databaseBlessed(db), key, length, siphash(key, length));
}

export function isBlessed(db: u32, key: u32, length: u32): bool {
  return blessedCount(db) != 0 && find(db, key, length) != 0;
}

// @ts-ignore: decorator
@inline
export function isBlessedEntry(db: u32, entry: u32): bool {
  return blessedCount(db) != 0 &&
    find(db, entryKey(entry), entryKeyLength(entry)) != 0;
}

/** Blesses a key that is there: 1, 0 if it is blessed already, -1 when out of memory. */
export function bless(db: u32, key: u32, length: u32): i32 {
  if (!undoReserve(RECORDS)) return -1;
  let names = databaseBlessed(db);
  if (names == 0) {
    names = dictNew(KIND_MEMBER);
    if (names == 0) return -1;
    databaseSetBlessed(db, names);
  }
  const hash = siphash(key, length);
  if (dictFind(names, key, length, hash) != 0) return 0;
  const name = undoAlloc(memberHeaderBytes(length) + length);
  if (name == 0) return -1;
  memberWrite(name, key, length);
  if (elementAdd(names, name, hash)) return 1;
  undoFree(name);
  return -1;
}

/** A key is blessed no longer; false if it was not. */
export function unbless(db: u32, key: u32, length: u32): bool {
  if (!isBlessed(db, key, length)) return false;
  // Removing must not fail for lack of memory.
  const wasOpen = reserveOpen;
  memoryUseReserve(true);
  const hasRoom = undoReserve(RECORDS);
  memoryUseReserve(wasOpen);
  if (!hasRoom) return false;
  const names = databaseBlessed(db);
  const name = find(db, key, length);
  elementRemoveFound(names);
  undoFree(name);
  if (dictResizing(names)) dictMove(names, 1);
  else dictShrinkIfSparse(names);
  return true;
}

/** `bless` as a change of the key. */
export function blessEntry(db: u32, entry: u32): i32 {
  const result = bless(db, entryKey(entry), entryKeyLength(entry));
  if (result == 1) touched(db, entry, 1);
  return result;
}

/** `unbless` as a change of the key. */
export function unblessEntry(db: u32, entry: u32): bool {
  if (!unbless(db, entryKey(entry), entryKeyLength(entry))) return false;
  touched(db, entry, 1);
  return true;
}

/** `unbless` of an entry that leaves its database for good. */
// @ts-ignore: decorator
@inline
export function blessedLeave(db: u32, entry: u32): void {
  if (blessedCount(db) != 0) unbless(db, entryKey(entry), entryKeyLength(entry));
}

/** A key that has taken another's value is blessed if that was. */
export function blessAs(value: bool, db: u32, key: u32, length: u32): void {
  if (!value) {
    unbless(db, key, length);
    return;
  }
  const wasOpen = reserveOpen;
  memoryUseReserve(true);
  bless(db, key, length);
  memoryUseReserve(wasOpen);
}

/**
 * Emits names from `cursor` on, at least `count` of them unless these are the last;
 * the next cursor, 0 at the end.
 */
export function blessedScan(db: u32, cursor: u32, count: f64): u32 {
  emittedReset();
  if (blessedCount(db) == 0) return 0;
  const names = databaseBlessed(db);
  return dictScanSome(names, cursor, count);
}
