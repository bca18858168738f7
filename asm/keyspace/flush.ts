/**
 * Emptying databases. What a database held is retired: it is freed a slice at a
 * time, once no snapshot needs it.
 */
import { alloc, free } from "../base/memory";
import { retiredValuesCount, retiredValuesFree } from "../types/value";
import { coldFree, coldNext, coldOn } from "./cold";
import { databaseBlessed, databaseCold, databaseDict, databaseExpires, databaseSet, databasesCount, databaseSetBlessed, databaseSetCold, sparesForget } from "./database";
import { keysDrain, keysFree, keysNew } from "./database_keys";
import { dictCount } from "../structures/dict/dict";
import { emittedAt, emittedCount } from "../structures/dict/dict_scan";
import { entryFree } from "./entry_value";
import { expiresFree, expiresNew } from "./expires";
import { keysInAllTiers } from "./key_counts";
import { snapshotHolds, snapshotLose } from "./snapshot";
import { slotVersionsTouchAll } from "./slot_versions";
import { RESET_EMPTIED, subscriptionsReset } from "./subscriptions";
import { UNDO_FLUSHED, undoOpen, undoRecord, undoReserve } from "./undo";
import { memberDictDrop } from "../types/set/mod";
import { budgetFlushed } from "../tier/budget";
import { tierDrain, tierOf } from "../tier/keys";

/** Detached dicts waiting to be freed: a list of 16-byte nodes. */
let retired: u32 = 0;
let retiredEntries: f64 = 0;

/** Hands a detached dict and index over to be freed a slice at a time. */
export function databaseRetire(dict: u32, expires: u32): void {
  expiresFree(expires);
  const node = alloc(16);
  if (node == 0) {
    drainAll(dict);
    return;
  }
  retiredEntries += <f64>dictCount(dict) + <f64>tierOf(dict).count;
  store<u32>(node, dict);
  store<u32>(node, 0, 4);
  store<u32>(node, retired, 8);
  retired = node;
}

/** Frees the names of blessed keys that a database had, or 0. */
export function blessedDrop(names: u32): void {
  if (names != 0) memberDictDrop(names);
}

/** Retires what the spare databases hold, and the databases with it. */
export function sparesEnd(): void {
  const count = databasesCount();
  for (let db = count; db < 2 * count; db++) {
    const dict = databaseDict(db);
    const expires = databaseExpires(db);
    blessedDrop(databaseBlessed(db));
    if (dict != 0 && expires != 0) databaseRetire(dict, expires);
    else if (dict != 0) keysFree(dict);
    else free(expires);
  }
  sparesForget();
}

function freeEmitted(): void {
  for (let i: u32 = 0; i < emittedCount; i++) entryFree(emittedAt(i));
}

function drainAll(dict: u32): void {
  snapshotLose(dict);
  while (tierDrain(dict, 1024));
  let position: i32 = 0;
  do {
    position = keysDrain(dict, <u32>position, 1024);
    freeEmitted();
  } while (position >= 0);
  keysFree(dict);
}

/**
 * Frees about `limit` entries of retired dicts, or elements of retired
 * collections; true while some remain.
 */
export function retiredFree(limit: u32): bool {
  if (retiredValuesFree(limit)) return true;
  if (retired == 0) return false;
  const dict = load<u32>(retired);
  if (snapshotHolds(dict)) return false;
  retiredEntries -= <f64>tierOf(dict).count;
  const hasRecords = tierDrain(dict, limit);
  retiredEntries += <f64>tierOf(dict).count;
  if (hasRecords) return true;
  const position = keysDrain(dict, load<u32>(retired, 4), limit);
  retiredEntries -= <f64>emittedCount;
  freeEmitted();
  if (position >= 0) {
    store<u32>(retired, <u32>position, 4);
    return true;
  }
  keysFree(dict);
  const node = retired;
  retired = load<u32>(node, 8);
  free(node);
  return retired != 0 || retiredValuesCount() != 0;
}

/** Entries of retired dicts, and retired collections, not freed yet. */
export function retiredCount(): f64 {
  return retiredEntries + <f64>retiredValuesCount();
}

/**
 * Empties a database in O(1): its contents are retired. Returns the number of
 * keys it had, or -1 when out of memory (only while an undo log is open).
 */
export function databaseFlush(db: u32): f64 {
  slotVersionsTouchAll();
  budgetFlushed();
  const count = keysInAllTiers(db);
  if (count == 0) {
    // The second tier may still have empty tables.
    while (tierDrain(databaseDict(db), 1024));
    return 0;
  }
  if (!undoReserve(1)) return -1;
  const oldCold = databaseCold(db);
  const cold = coldOn ? coldNext() : 0;
  if (coldOn && cold == 0) return -1;
  const oldDict = databaseDict(db);
  const oldExpires = databaseExpires(db);
  const oldBlessed = databaseBlessed(db);
  const dict = keysNew();
  const expires = expiresNew();
  if (dict != 0 && expires != 0) {
    if (undoOpen) {
      const others = <i64>oldBlessed << 32 | <i64>oldCold;
      undoRecord(UNDO_FLUSHED, db, oldDict, oldExpires, others);
    } else {
      databaseRetire(oldDict, oldExpires);
      coldFree(oldCold);
      blessedDrop(oldBlessed);
    }
    databaseSet(db, dict, expires);
    databaseSetCold(db, cold);
    databaseSetBlessed(db, 0);
    subscriptionsReset(db, RESET_EMPTIED);
    return count;
  }
  if (dict != 0) keysFree(dict);
  free(expires);
  if (undoOpen) {
    coldFree(cold);
    return -1;
  }
  // Emptying a database is what helps when memory is full, so it must work
  // then: the old structures go first and leave room for the new ones.
  drainAll(oldDict);
  expiresFree(oldExpires);
  blessedDrop(oldBlessed);
  databaseSetBlessed(db, 0);
  databaseSet(db, keysNew(), expiresNew());
  coldFree(oldCold);
  databaseSetCold(db, cold);
  subscriptionsReset(db, RESET_EMPTIED);
  return count;
}
