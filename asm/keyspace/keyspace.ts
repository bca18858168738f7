/**
 * Keys: look-up, removal, expiry, renaming, moving and copying. The primitives
 * know nothing of policy: what to do with a key that has expired is the
 * caller's business, who is told by EXPIRED.
 *
 * Every primitive that changes data reserves its undo records first, changes
 * second, and so either happens whole or returns an out-of-memory code with
 * nothing changed.
 */
import { free } from "../base/memory";
import { blessAs, blessedLeave, isBlessedEntry } from "./blessed";
import { accessNew, expiryMs, touch } from "./clock";
import {
  bury,
  coldOn,
  isBuried,
  isStored,
  MARK_NEW,
  markChanged,
  unbury,
} from "./cold";
import { coldHasWhole, fetch, FETCH_ABSENT, FETCH_MAY_WAIT, FETCH_PRESENT } from "./cold_fetch";
import { surplusBeforeFetch } from "./cold_surplus_drop";
import { databaseCold, databaseDict, databaseExpires } from "./database";
import { detach } from "./attach";
import {
  keysAdd,
  keysFind,
  keysLocate,
  keysRemoveFound,
} from "./database_keys";
import { dictPutFound } from "../structures/dict/dict";
import {
  ENTRY_EXPIRES,
  ENTRY_INLINE,
  entryBody,
  entryBodyBytes,
  entryEpoch,
  entryExpires,
  entryFlags,
  entryKey,
  entryKeyLength,
  entryMarks,
  entryNew,
  entryPlace,
  entrySetMarks,
  entrySetPlace,
  entrySetWhen,
  entryWhen,
  newEpoch,
} from "./entry";
import { entryCopyValue, entryFree } from "./entry_value";
import {
  expiresAdd,
  expiresAt,
  expiresCount,
  expiresRelocate,
  expiresRemove,
  expiresReserve,
  expiresUpdate,
  expiresUpdateAt,
  expiresWhenAt,
} from "./expires";
import { isExpired } from "./expiry";
import {
  fieldExpiresArrive,
  fieldExpiresForget,
  fieldExpiresLeave,
  fieldExpiresRoom,
} from "./field_expires";
import { keyHash } from "./key_hash";
import { expiryGiven } from "./local_expiries";
import { isStill, STILL_AT_ONCE, STILL_MS } from "./slot_states";
import { snapshotBreak, snapshotKeep, snapshotOn } from "./snapshot";
import { isReadingOnly } from "./snapshot_reading";
import { touched, touchedForObservers, touchedOver } from "./touched";
import {
  UNDO_ADDED,
  UNDO_MOVED,
  UNDO_REMOVED,
  UNDO_REPLACED,
  undoOpen,
  undoRecord,
  undoReserve,
} from "./undo";
import { PROMOTION_FAILED, tierFind, tierIsDue, tierPromoteDue, tierPromoteRecord } from "../tier/promote";
import { isRecord } from "../tier/record";
import { tierDelete } from "../tier/remove";
import { conversionDisturb, MARK_REFERENCED, tierOn } from "../tier/state";

/** A look-up found a key whose time has passed. */
export const EXPIRED: u32 = 0xffffffff;

/** Flags of `lookup`. */
export const LOOKUP_STATS: u32 = 1;
export const LOOKUP_TOUCH: u32 = 2;

/** Look-ups of reading commands that found a key, or did not. */
export let hits: f64 = 0;
export let misses: f64 = 0;

/** Hash of the key of the last `find`. */
export let lastHash: u64 = 0;

export function statsReset(): void {
  hits = 0;
  misses = 0;
}

/** Forgets what has been looked up since there were so many. */
export function lookupsSet(hitCount: f64, missCount: f64): void {
  hits = hitCount;
  misses = missCount;
}

export function hitsCount(): f64 {
  return hits;
}

export function missesCount(): f64 {
  return misses;
}

export function countLookup(found: bool): void {
  if (found) hits++;
  else misses++;
}

/** The entry of this key, expired or not, untouched; 0 if there is none. */
// @ts-ignore: decorator
@inline
export function find(db: u32, key: u32, length: u32): u32 {
  return findHashed(db, key, length, keyHash(key, length));
}

/** `find` of a key whose hash is known. With FETCH_* flags, it may also give KEY_PRESENT or KEY_AWAITED. */
// @ts-ignore: decorator
@inline
export function findHashed(
  db: u32,
  key: u32,
  length: u32,
  hash: u64,
  flags: u32 = 0,
): u32 {
  lastHash = hash;
  let entry = keysFind(databaseDict(db), key, length, hash);
  if (coldOn) {
    isNew = false;
    if (entry == 0) entry = findCold(db, key, length, hash, flags);
  } else if (tierOn) {
    if (entry == 0) entry = findInTier(db, key, length, hash);
    else entrySetMarks(entry, MARK_REFERENCED);
    conversionDisturb(entry);
  }
  if (snapshotOn && entry > KEY_AWAITED && !isReadingOnly) snapshotKeep(db, entry);
  return entry;
}

/** A key that is not in the first tier: promoted, if the second has it. */
function findInTier(db: u32, key: u32, length: u32, hash: u64): u32 {
  surplusBeforeFetch();
  const entry = tierFind(db, key, length, hash);
  lastHash = hash;
  return entry == 0 ? 0 : keysFind(databaseDict(db), key, length, hash);
}

/** Whether the last `find` that found nothing knows that the store has no such key, either. */
let isNew: bool = false;

/** Results of `findUnlessAwaited`, as for FETCH_PRESENT and FETCH_AWAITED. No entry has such an address. */
export const KEY_PRESENT: u32 = 1;
export const KEY_AWAITED: u32 = 2;

/** `findHashed` above the LSM store, for a caller that can give up. That costs far less than a throw. */
export function findUnlessAwaited(db: u32, key: u32, length: u32, hash: u64, flags: u32): u32 {
  return findHashed(db, key, length, hash, flags | FETCH_MAY_WAIT);
}

/** A key that is not in memory: fetched, if the store has it. */
function findCold(db: u32, key: u32, length: u32, hash: u64, flags: u32): u32 {
  const cold = databaseCold(db);
  if (isStored(cold)) {
    if (isBuried(cold, key, length, hash)) return 0;
    surplusBeforeFetch();
    const result = fetch(db, key, length, flags);
    lastHash = hash;
    if (result == 0) return keysFind(databaseDict(db), key, length, hash);
    if (result != FETCH_ABSENT) return result == FETCH_PRESENT ? KEY_PRESENT : KEY_AWAITED;
  }
  isNew = true;
  return 0;
}

/** The entry of this key, 0 if there is none, EXPIRED if its time has passed. */
export function lookup(db: u32, key: u32, length: u32, flags: u32): u32 {
  const entry = find(db, key, length);
  if (entry == 0) {
    if (flags & LOOKUP_STATS) misses++;
    return 0;
  }
  if (isExpired(entry)) return EXPIRED;
  if (flags & LOOKUP_TOUCH) touch(entry);
  if (flags & LOOKUP_STATS) hits++;
  return entry;
}

// -------------------------------------------------- putting entries in and out

/**
 * Adds a new entry whose key is not in the database. `lastHash` must be its
 * hash. On failure the entry is freed.
 */
export function insert(db: u32, entry: u32): bool {
  if (!insertUntouched(db, entry)) return false;
  touched(db, entry, 1);
  return true;
}

/** `insert` whose caller calls `touched`. */
export function insertUntouched(db: u32, entry: u32): bool {
  if (INVARIANTS) {
    const key = entryKey(entry);
    const length = entryKeyLength(entry);
    if (keysFind(databaseDict(db), key, length, lastHash) != 0) unreachable();
  }
  const expires = entryExpires(entry);
  const heap = databaseExpires(db);
  if (
    !undoReserve(1) || (expires && !expiresReserve(heap)) ||
    !fieldExpiresRoom(db, entry) ||
    !keysAdd(databaseDict(db), entry, lastHash)
  ) {
    entryFree(entry);
    return false;
  }
  if (expires) {
    expiresAdd(heap, entry);
    expiryGiven(db, entry);
  }
  fieldExpiresArrive(db, entry);
  if (coldOn) {
    if (isNew) entrySetMarks(entry, entryMarks(entry) | MARK_NEW);
    else unbury(db, entry);
  }
  if (undoOpen) undoRecord(UNDO_ADDED, db, entry, 0, 0);
  return true;
}

/**
 * Puts `entry` where `old`, which the last look-up found, stands; `old` is
 * freed with its value. `undoReserve(1)` must have succeeded, and room for the
 * expiry been reserved.
 */
export function replace(db: u32, old: u32, entry: u32): void {
  const heap = databaseExpires(db);
  if (entryExpires(old)) {
    if (entryExpires(entry)) {
      if (entryWhen(entry) != entryWhen(old)) expiryGiven(db, entry);
      entrySetPlace(entry, entryPlace(old));
      expiresRelocate(heap, entry);
      expiresUpdate(heap, entry);
    } else expiresRemove(heap, old);
  } else if (entryExpires(entry)) {
    expiresAdd(heap, entry);
    expiryGiven(db, entry);
  }
  fieldExpiresLeave(db, old);
  fieldExpiresArrive(db, entry);
  dictPutFound(entry);
  if (coldOn) markChanged(entry, old);
  if (undoOpen) undoRecord(UNDO_REPLACED, db, old, entry, 0);
  else entryFree(old);
}

/** Removes and frees the entry, of this hash, that was found last; `changes` counts as in `touched`. */
function removeFound(db: u32, entry: u32, hash: u64, changes: u32): void {
  const isInStore = undoOpen && coldOn && coldHasWhole(entry);
  touched(db, entry, changes);
  keysRemoveFound(databaseDict(db), hash);
  if (entryExpires(entry)) expiresRemove(databaseExpires(db), entry);
  fieldExpiresLeave(db, entry);
  if (coldOn) bury(db, entry);
  if (undoOpen) undoRecord(UNDO_REMOVED, db, entry, 0, <i64>isInStore);
  blessedLeave(db, entry);
  if (!undoOpen) entryFree(entry);
}

/**
 * Deletes a key: 1 if it was there, 0 if not, -1 if it is there but expired
 * (nothing done), -2 when out of memory for the undo record.
 */
export function deleteKey(db: u32, key: u32, length: u32): i32 {
  return deleteHashed(db, key, length, keyHash(key, length));
}

/** `deleteKey` of a key whose hash is known. */
export function deleteHashed(
  db: u32,
  key: u32,
  length: u32,
  hash: u64,
): i32 {
  const entry = findHashed(db, key, length, hash);
  if (entry == 0) return 0;
  if (isExpired(entry)) return -1;
  if (!undoReserve(1)) return -2;
  removeFound(db, entry, lastHash, 1);
  return 1;
}

function remove(db: u32, entry: u32, changes: u32): bool {
  if (isRecord(entry)) {
    const isNeeded = undoOpen || snapshotOn && entryEpoch(entry) != newEpoch;
    const promoted = isNeeded ? tierPromoteRecord(db, entry) : 0;
    if (promoted <= PROMOTION_FAILED) {
      if (undoOpen) return false;
      if (isNeeded) snapshotBreak();
      tierDelete(db, entry, changes);
      return true;
    }
    entry = promoted;
  }
  if (!undoReserve(1)) return false;
  if (snapshotOn) snapshotKeep(db, entry);
  const hash = keyHash(entryKey(entry), entryKeyLength(entry));
  if (!keysLocate(databaseDict(db), entry, hash)) {
    if (INVARIANTS) unreachable();
    return true;
  }
  removeFound(db, entry, hash, changes);
  return true;
}

/** Deletes an entry, or the key of a record; false when out of memory for the undo record. */
export function deleteEntry(db: u32, entry: u32): bool {
  return remove(db, entry, 1);
}

/**
 * `deleteEntry` of one that expired or is evicted: not a change that a client
 * made, so it is not counted as one.
 */
export function dropEntry(db: u32, entry: u32): bool {
  return remove(db, entry, 0);
}

// ----------------------------------------------------------------- expiry

/** The next entry whose time has passed, 0 if there is none. Not while an undo log is open. */
export function nextExpired(db: u32): u32 {
  let entry = nextExpiredHere(db);
  for (let segments: u32 = 0; entry == 0 && segments < DUE_SEGMENTS_MAX && tierIsDue(db); segments++) {
    tierPromoteDue(db);
    entry = nextExpiredHere(db);
  }
  return entry;
}

/** Segments of the second tier that `nextExpired` looks through at once. */
const DUE_SEGMENTS_MAX: u32 = 32;

/** `nextExpired` of the first tier. */
function nextExpiredHere(db: u32): u32 {
  const heap = databaseExpires(db);
  for (let passed: u32 = 0; passed < STILL_AT_ONCE; passed++) {
    if (expiresCount(heap) == 0) return 0;
    const entry = expiresAt(heap, 0);
    if (entryWhen(entry) >= expiryMs) return 0;
    if (!isStill(entry)) return entry;
    // It stands further back for a while, and is looked at again.
    if (expiresWhenAt(heap, 0) >= expiryMs) return 0;
    expiresUpdateAt(heap, 0, entry, expiryMs + STILL_MS);
  }
  return 0;
}

/** When the next key of the database expires, 0 if none does. */
export function nextExpiry(db: u32): f64 {
  const heap = databaseExpires(db);
  if (expiresCount(heap) == 0) return 0;
  return <f64>entryWhen(expiresAt(heap, 0));
}

/** Removes up to `limit` entries whose time has passed, without telling anyone. */
export function expireBatch(db: u32, limit: u32): u32 {
  let removed: u32 = 0;
  while (removed < limit) {
    const entry = nextExpired(db);
    if (entry == 0 || !dropEntry(db, entry)) break;
    removed++;
  }
  return removed;
}

// ------------------------------------------------------ renaming, moving, copying

/**
 * Gives the entry another key, another database, or both; it stays blessed. An
 * entry that has that key already is replaced and freed. Returns the entry, which has moved,
 * or 0 when out of memory.
 */
export function moveEntry(
  db: u32,
  entry: u32,
  toDb: u32,
  key: u32,
  keyLength: u32,
): u32 {
  const bodyBytes = entryBodyBytes(entry);
  const expires = entryExpires(entry);
  const heap = databaseExpires(toDb);
  if (!undoReserve(2)) return 0;
  const flags = entryFlags(entry) & (ENTRY_INLINE | ENTRY_EXPIRES);
  const moved = entryNew(key, keyLength, load<u32>(entry), flags, bodyBytes);
  if (moved == 0) return 0;
  memory.copy(entryBody(moved), entryBody(entry), bodyBytes);
  fieldExpiresForget(moved);
  if (expires) entrySetWhen(moved, entryWhen(entry));
  if (
    (expires && !expiresReserve(heap)) || !fieldExpiresRoom(toDb, moved)
  ) {
    free(moved);
    return 0;
  }
  const old = find(toDb, entryKey(moved), keyLength);
  if (old != 0) {
    // Putting it in the old one's slot needs no memory.
    dictPutFound(moved);
    touchedForObservers(toDb, old);
    if (coldOn) markChanged(moved, old);
    if (entryExpires(old)) expiresRemove(heap, old);
    fieldExpiresLeave(toDb, old);
    if (undoOpen) undoRecord(UNDO_REMOVED, toDb, old, 0, 0);
    else entryFree(old);
  } else if (!keysAdd(databaseDict(toDb), moved, lastHash)) {
    free(moved);
    return 0;
  } else if (coldOn) unbury(toDb, moved);
  detach(db, entry);
  if (expires) {
    expiresAdd(heap, moved);
    expiryGiven(toDb, moved);
  }
  fieldExpiresArrive(toDb, moved);
  touched(db, entry, 1);
  touched(toDb, moved, 0);
  if (undoOpen) undoRecord(UNDO_MOVED, db, entry, moved, <i64>toDb);
  const wasBlessed = isBlessedEntry(db, entry);
  blessedLeave(db, entry);
  blessAs(wasBlessed, toDb, entryKey(moved), keyLength);
  if (!undoOpen) free(entry);
  return moved;
}

/** The entry of a copy whose paged value has thrown, which the next copy frees; or 0. */
let unfinishedCopy: u32 = 0;

/**
 * Copies the entry's value and expiry to a key, whatever that key held before;
 * the copy counts as accessed now. Returns the copy, or 0 when out of memory.
 */
export function copyEntry(
  entry: u32,
  toDb: u32,
  key: u32,
  keyLength: u32,
): u32 {
  const bodyBytes = entryBodyBytes(entry);
  const flags = entryFlags(entry) & (ENTRY_INLINE | ENTRY_EXPIRES);
  const meta = load<u32>(entry) & 0xff | accessNew() << 8;
  if (
    !undoReserve(1) || !fieldExpiresRoom(toDb, entry) ||
    (entryExpires(entry) && !expiresReserve(databaseExpires(toDb)))
  ) return 0;
  const copy = entryNew(key, keyLength, meta, flags, bodyBytes);
  if (copy == 0) return 0;
  memory.copy(entryBody(copy), entryBody(entry), bodyBytes);
  fieldExpiresForget(copy);
  if (entryExpires(entry)) entrySetWhen(copy, entryWhen(entry));
  free(unfinishedCopy);
  unfinishedCopy = copy;
  const isCopied = entryCopyValue(entry, copy);
  unfinishedCopy = 0;
  if (!isCopied) {
    free(copy);
    return 0;
  }
  const old = find(toDb, entryKey(copy), keyLength);
  if (old == 0) return insert(toDb, copy) ? copy : 0;
  touchedOver(toDb, copy, old);
  replace(toDb, old, copy);
  return copy;
}
