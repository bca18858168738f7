/** Keys on their way from the store into memory, and out of it. */
import { alloc, free, heapBytes, memoryUsed, usableSize } from "../base/memory";
import { memoryIsOverBudget, pagesBytes, pagesEvictOne } from "../paged/evict";
import { pagedHasFrames, pagedUnload } from "../paged/value";
import { RDB_STRING } from "../rdb/layout";
import { problem } from "../rdb/problem";
import { emittedAt, emittedCount, emittedReset } from "../structures/dict/dict_scan";
import { attach, takeOut } from "./attach";
import { unbless } from "./blessed";
import { changeLogSetListening, listening } from "./change_log";
import { nowMs } from "./clock";
import { buryKey, coldCount, coldSetEstimated, isBuried, isDirty, isStored, spaceOf } from "./cold";
import { accessNote, accessRecall } from "./cold_access";
import { entryOfStored } from "./cold_decode";
import { surplusNote } from "./cold_surplus";
import { keyHead, storedIsDocument } from "./cold_value";
import { KEY_HEAD_BYTES, VALUE_EXPIRES, VALUE_HEAD_BYTES } from "./stored_layout";
import { databaseCold, databaseDict } from "./database";
import { keysFind, keysScan } from "./database_keys";
import {
  entryExpires,
  entryIsPaged,
  entryKey,
  entryKeyLength,
  entryLru,
  entrySetLru,
  entrySetMarks,
  entryWhen,
  valuePtr,
} from "./entry";
import { entryFree } from "./entry_value";
import { EVICT_LRU, evictDb, evictPickAny } from "./evict";
import { setExpiry } from "./expiry";
import { fieldExpiresWhen } from "./field_expires";
import { keyHash } from "./key_hash";
import { probationAdd, probationDb, probationTake } from "./probation";
import { dirtyAdd, touchedKey } from "./touched";
import { UNDO_DISCARDED, undoOpen, undoRecord, undoReserve, undoResume, undoSuspend } from "./undo";
import { nameBytes, nameNew } from "./undo_names";

/** Flags of a fetch: it returns FETCH_AWAITED in place of a throw; FETCH_PRESENT will do for a plain string. */
export const FETCH_MAY_WAIT: u32 = 1;
export const FETCH_TO_REPLACE: u32 = 2;

/** Results of a fetch, beside the length of a value. */
export const FETCH_ABSENT: i32 = -1;
/** The store has a string that does not expire and has no pages. It stays there. */
export const FETCH_PRESENT: i32 = -2;
/** The device is reading, and the command has to run again. */
export const FETCH_AWAITED: i32 = -3;

/**
 * Looks a key of the store up; the length of its value, which is put where
 * `coldRoom` says, or FETCH_*. Throws where the store cannot be read.
 */
// @ts-ignore: declared by the host
@external("host", "fetch")
declare function hostFetch(key: u32, length: u32, flags: u32): i32;

/** Stores a document from its text: its entry. */
// @ts-ignore: declared by the host
@external("host", "fetchDocument")
declare function hostFetchDocument(
  db: u32,
  key: u32,
  keyLength: u32,
  text: u32,
  length: u32,
): u32;

/** There is no memory for a value, or it is not sound (`problem`): throws. */
// @ts-ignore: declared by the host
@external("host", "fetchFailed")
declare function hostFetchFailed(problem: u32): void;

/** Larger blocks are given back. */
const KEEP_BYTES: u32 = 65536;

/** Where a value is put, and a key of the store. */
let room: u32 = 0;
let keyRoom: u32 = 0;
export let isFetching: bool = false;

function roomOf(block: u32, bytes: u32): u32 {
  if (block != 0 && usableSize(block) >= bytes) return block;
  free(block);
  return alloc(max<u32>(bytes, 4096));
}

/** Where the host puts the value that it found; 0 when out of memory. */
export function coldRoom(bytes: u32): u32 {
  room = roomOf(room, bytes);
  return room;
}

function fail(): void {
  isFetching = false;
  hostFetchFailed(problem);
}

/** Puts the key as the store has it at `coldKey`; false when out of memory. */
function putKey(cold: u32, key: u32, length: u32): bool {
  keyRoom = roomOf(keyRoom, KEY_HEAD_BYTES + length);
  if (keyRoom == 0) return false;
  keyHead(keyRoom, spaceOf(cold), key, length);
  memory.copy(keyRoom + KEY_HEAD_BYTES, key, length);
  return true;
}

/** Where the last `coldWants` put the key. */
export function coldKey(): u32 {
  return keyRoom;
}

/**
 * Whether a look-up of the key would ask the store: the bytes of the key there,
 * at `coldKey`, or 0.
 */
export function coldWants(db: u32, key: u32, length: u32): u32 {
  const cold = databaseCold(db);
  const hash = keyHash(key, length);
  if (
    !isStored(cold) || keysFind(databaseDict(db), key, length, hash) != 0 ||
    isBuried(cold, key, length, hash) || !putKey(cold, key, length)
  ) return 0;
  return KEY_HEAD_BYTES + length;
}

/** Brings a key into memory that is not there: 0, or the FETCH_* that tells why not. */
export function fetch(db: u32, key: u32, length: u32, flags: u32): i32 {
  // The host stores a document by looking for its key first.
  if (isFetching) return FETCH_ABSENT;
  const cold = databaseCold(db);
  if (!putKey(cold, key, length)) fail();
  const bytes = hostFetch(keyRoom, KEY_HEAD_BYTES + length, flags);
  if (bytes < 0) return bytes;
  isFetching = true;
  const wasOpen = undoSuspend();
  const before = heapBytes();
  const entry = arrive(db, key, length, <u32>bytes);
  undoResume(wasOpen);
  if (entry == 0) fail();
  isFetching = false;
  coldCount(cold, key, length, -1, entryExpires(entry));
  // A paged value would take its cached pages with it.
  if (!entryIsPaged(entry)) probationAdd(db, entry, keyHash(key, length));
  if (memoryIsOverBudget()) surplusNote(db, entry, keyHash(key, length), heapBytes() - before);
  trimRoom();
  return 0;
}

function trimRoom(): void {
  if (usableSize(room) <= KEEP_BYTES) return;
  free(room);
  room = 0;
}

/** Whether `coldPeek` has found a whole document. It gives its text as a string, because only the host creates documents. */
export let coldPeekedDocument: bool = false;

/** An entry, which belongs to no database, of a key that is only in the store; 0 if there is none. */
export function coldPeek(db: u32, key: u32, length: u32): u32 {
  const cold = databaseCold(db);
  if (!isStored(cold) || isBuried(cold, key, length, keyHash(key, length))) return 0;
  if (!putKey(cold, key, length)) fail();
  const bytes = hostFetch(keyRoom, KEY_HEAD_BYTES + length, 0);
  if (bytes < 0) return 0;
  coldPeekedDocument = storedIsDocument(room);
  if (coldPeekedDocument) store<u8>(room, RDB_STRING);
  const entry = entryOfStored(key, length, room, <u32>bytes);
  if (entry == 0) fail();
  trimRoom();
  return entry;
}

/** Puts a value into the database that stands somewhere, as if it were fetched; 0 if that cannot be. */
export function arriveFrom(
  db: u32,
  key: u32,
  length: u32,
  value: u32,
  bytes: u32,
): u32 {
  if (coldRoom(bytes) == 0) return 0;
  memory.copy(room, value, bytes);
  isFetching = true;
  const wasOpen = undoSuspend();
  const entry = arrive(db, key, length, bytes);
  undoResume(wasOpen);
  isFetching = false;
  return entry;
}

/** Puts the value in `room` into the database; 0 if that cannot be. */
function arrive(db: u32, key: u32, length: u32, bytes: u32): u32 {
  if (storedIsDocument(room)) return document(db, key, length, bytes);
  const entry = entryOfStored(key, length, room, bytes);
  if (entry == 0) return 0;
  entrySetLru(entry, accessRecall(db, key, length, load<u32>(room, 1) >> 8));
  entrySetMarks(entry, 0);
  if (attach(db, entry)) return entry;
  entryFree(entry);
  return 0;
}

/**
 * Has the host store the document in `room` as if it were new, which must not be
 * noticed.
 */
function document(db: u32, key: u32, length: u32, bytes: u32): u32 {
  const access = accessRecall(db, key, length, load<u32>(room, 1) >> 8);
  const expires = (load<u8>(room, 1) & VALUE_EXPIRES) != 0;
  const head = VALUE_HEAD_BYTES + (expires ? 8 : 0);
  const whenMs = expires ? load<i64>(room, VALUE_HEAD_BYTES) : 0;
  const readers = listening;
  changeLogSetListening(0);
  let entry = hostFetchDocument(db, key, length, room + head, bytes - head);
  if (entry != 0 && whenMs != 0) entry = setExpiry(db, entry, whenMs);
  changeLogSetListening(readers);
  if (entry == 0) return 0;
  dirtyAdd(-1);
  entrySetLru(entry, access);
  entrySetMarks(entry, 0);
  return entry;
}

let hasUnreadDeletion: bool = false;

/** Whether `coldDelete` has run since the last call: the key may have left pages behind. */
export function coldTakeUnread(): bool {
  const had = hasUnreadDeletion;
  hasUnreadDeletion = false;
  return had;
}

/**
 * Deletes a key that is in the store only, without reading its value; `expires` says
 * whether it does. It adds no record of its own to the undo log.
 */
export function coldDelete(
  db: u32,
  key: u32,
  length: u32,
  expires: bool,
): void {
  if (INVARIANTS) {
    if (keysFind(databaseDict(db), key, length, keyHash(key, length)) != 0) {
      unreachable();
    }
  }
  const cold = databaseCold(db);
  buryKey(cold, key, length);
  hasUnreadDeletion = true;
  coldCount(cold, key, length, -1, expires);
  unbless(db, key, length);
  touchedKey(db, key, length);
}

/**
 * Deletes a key that the store cannot read; false when out of memory. It is counted
 * as one that existed, which a table's filter makes likely, but not certain.
 */
export function coldDiscard(db: u32, key: u32, length: u32): bool {
  if (undoOpen) {
    if (!undoReserve(1)) return false;
    const name = nameNew(key, length, false);
    if (name == 0) return false;
    undoRecord(UNDO_DISCARDED, db, name, nameBytes(length), 0);
  }
  coldSetEstimated(db);
  coldDelete(db, key, length, false);
  return true;
}

// -------------------------------------------------------------------- eviction

export const COLD_EVICT_NONE: i32 = 0;
export const COLD_EVICT_DONE: i32 = 1;
const COLD_EVICT_DIRTY: i32 = -1;

/** Bytes of pages to evict before the next key, so that both leave in proportion to their memory. */
let pageDebt: f64 = 0;
/** Bytes of pages to evict when no key can leave. */
const PAGE_DEBT_STEP: f64 = 16384;

function evictPage(): bool {
  const before = pagesBytes();
  if (!pagesEvictOne(false)) pageDebt = 0;
  pageDebt -= before - pagesBytes();
  return pagesBytes() != before;
}

/**
 * Takes a clean page out of memory, or a key that the store has, from probation or as `evictPickAny` chooses: 1,
 * -1 if the chosen one must stay for now, 0 if there is none. Keys that expire
 * before `horizonMs` stay: only from memory do they go in time.
 */
export function coldEvict(
  how: u32,
  volatileOnly: bool,
  samples: u32,
  horizonMs: f64,
): i32 {
  if (pageDebt > 0 && evictPage()) return COLD_EVICT_DONE;
  let entry = how == EVICT_LRU ? probationTake() : 0;
  while (entry != 0 && !mayLeave(entry, horizonMs)) entry = probationTake();
  const isOnProbation = entry != 0;
  if (!isOnProbation) entry = evictPickAny(how, volatileOnly, samples);
  if (entry == 0 || !mayLeave(entry, horizonMs)) {
    pageDebt = PAGE_DEBT_STEP;
    if (evictPage()) return COLD_EVICT_DONE;
    return entry == 0 && pagesBytes() == 0 ? COLD_EVICT_NONE : COLD_EVICT_DIRTY;
  }
  const before = memoryUsed();
  coldDrop(isOnProbation ? probationDb : evictDb(), entry);
  pageDebt += (before - memoryUsed()) * pagesBytes() / (before - pagesBytes());
  return COLD_EVICT_DONE;
}

/** Whether the store has all of the entry, its expiry after `horizonMs` included. */
export function mayLeave(entry: u32, horizonMs: f64): bool {
  if (isDirty(entry)) return false;
  if (entryIsPaged(entry) && pagedHasFrames(valuePtr(entry))) return false;
  if (entryExpires(entry) && <f64>entryWhen(entry) <= horizonMs) return false;
  const fieldMs = fieldExpiresWhen(entry);
  return fieldMs == 0 || <f64>fieldMs > horizonMs;
}

/** Whether the entry could be freed and later fetched again, with no pages to account for. */
export function coldHasWhole(entry: u32): bool {
  return !entryIsPaged(entry) && mayLeave(entry, <f64>nowMs);
}

/** Takes all keys of a database out of memory that may leave it; how many. */
export function coldEvictAll(db: u32, horizonMs: f64): u32 {
  let evicted: u32 = 0;
  let cursor: u64 = 0;
  do {
    emittedReset();
    cursor = keysScan(databaseDict(db), cursor);
    const count = emittedCount;
    for (let i: u32 = 0; i < count; i++) {
      const entry = emittedAt(i);
      if (!mayLeave(entry, horizonMs)) continue;
      coldDrop(db, entry);
      evicted++;
    }
  } while (cursor != 0);
  emittedReset();
  return evicted;
}

/** Takes a clean entry out of memory. */
export function coldDrop(db: u32, entry: u32): void {
  if (INVARIANTS) if (isDirty(entry)) unreachable();
  accessNote(db, entryKey(entry), entryKeyLength(entry), entryLru(entry));
  coldCount(
    databaseCold(db),
    entryKey(entry),
    entryKeyLength(entry),
    1,
    entryExpires(entry),
  );
  takeOut(db, entry);
  if (entryIsPaged(entry)) pagedUnload(valuePtr(entry));
  entryFree(entry);
}
