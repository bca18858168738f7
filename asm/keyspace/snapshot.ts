/**
 * Snapshots: all keys as they are at one moment, serialised bit by bit while
 * commands go on changing them.
 *
 * Every entry carries the number of a snapshot (epochs.ts). A new snapshot takes a
 * number that no entry has, so at its beginning every entry is to be
 * serialised, in O(1). Two see to that, and mark it:
 *
 * - `snapshotStep` walks over the databases as SCAN does, which meets every entry
 *   that stays, and then over their second tier. A key that changes tiers is kept;
 * - `snapshotKeep` is called with every entry that somebody looks up, unless only to read
 *   it (snapshot_reading.ts), or is about to remove: what it holds at that moment is what
 *   the snapshot wants. So no change can come before it.
 *
 * Databases are known by their dicts, as swapping them is a change, too. A dict
 * that is emptied at once (FLUSHDB) is kept until the snapshot has it.
 *
 * In a cluster a snapshot may be of some slots only (`chosen`). Entries of others are
 * marked as if it had them.
 *
 * What is serialised gathers in the buffer of rdb/out.ts. Paged values of the memory engine
 * come last (snapshot_views.ts).
 *
 * Any other large value is written in pieces, and writes that name it wait for the last
 * (`snapshotPrefer`). An RDB record is contiguous, so the records of other keys are deferred
 * meanwhile (rdb/out.ts).
 */
import { attempt } from "../base/attempt";
import { keySlot, SLOT_COUNT } from "../base/crc16";
import {
  alloc,
  free,
  memoryBufferMax,
  memoryRecap,
  memoryUncap,
} from "../base/memory";
import { pagesAreLost, pagesStopWriting, pagesWriteSome } from "../paged/checkpoint";
import { frozenBytes, frozenIsLost, frozenReset } from "../paged/frozen";
import { isPageable, pagedOperations } from "../paged/operations";
import { pagesInTier } from "../paged/tier_swap";
import {
  outDefer,
  outDropDeferred,
  outFailed,
  outResumeDeferred,
  outSetTemporary,
  outSpillIfLong,
  outTruncate,
  rdbOutLength,
} from "../rdb/out";
import {
  recordsBegin,
  recordWrite,
} from "../rdb/record";
import { spillAllow } from "../rdb/spill";
import {
  commandsBegin,
  commandsWrite,
} from "../rewrite/record";
import {
  coldLeave,
  coldLeavingGraves,
  coldMerge,
  coldSpace,
  leaves,
} from "./cold";
import { coldWrite, coldWriteDeletion } from "./cold_value";
import { databaseDict, databasesCount } from "./database";
import { keysFind, keysScan } from "./database_keys";
import { childOf, dictCount, hasChild, slotAddress, usedMask } from "../structures/dict/dict";
import { emittedAt, emittedCount, emittedLost, emittedReset } from "../structures/dict/dict_scan";
import { walkBucket, walkEnd } from "../structures/dict/dict_walk";
import { memberKey, memberKeyLength } from "../structures/dict/element";
import {
  entryEpoch,
  entryIsPaged,
  entryKey,
  entryKeyLength,
  entrySetEpoch,
  entryType,
  newEpoch,
} from "./entry";
import { entryUsage } from "./entry_value";
import { epochBegin, epochEnd, epochIsWhole } from "./epochs";
import { keysInMemory } from "./key_counts";
import { keyHash } from "./key_hash";
import { slotCount, slotScan, slotWithKeys } from "./slot_keys";
import { valueReset, valueWritePiece } from "./snapshot_pieces";
import { viewAdd, viewsDrop, viewsWait, viewsWritePiece } from "./snapshot_views";
import { jsonText } from "../types/json/json";
import { jsonTextLength } from "../types/json/rope";
import { entryIsDocument } from "../types/json/tag";
import { tableOf, tierOf } from "../tier/keys";
import { tierVisit, VISIT_CHANGED, VISIT_STOP, visitIsLost, visitIsStopped } from "../tier/scan";
import { recordOpen, tierClose } from "../tier/view";

/** Formats in which keys are serialised. */
export const FORMAT_RDB: u32 = 0;
export const FORMAT_COMMANDS: u32 = 1;
/** Records for the LSM store, of what it does not have. */
export const FORMAT_STORE: u32 = 2;

/** Results of `snapshotStep`. */
const STEP_DONE: i32 = 0;
const STEP_MORE: i32 = 1;
const STEP_BROKEN: i32 = -1;

/** Bytes of dirty pages that a step of a checkpoint writes. */
const PAGE_BYTES_A_STEP: u32 = 65536;
/** Pieces of paged values that a step writes. */
const VIEW_PIECES_MAX: u32 = 4;
/** The weight (paged/operations.ts) from which a value is large, and the output after which a step ends. */
const LARGE_BYTES: u32 = 128 * 1024;

/** Whether a snapshot is under way. */
export let snapshotOn: bool = false;
/** Memory ran out: it will never be whole. */
let broken: bool = false;
let format: u32 = FORMAT_RDB;
/** Dict of each database at the beginning; behind them, the spaces and graves for FORMAT_STORE. */
let dicts: u32 = 0;
let dictsCount: u32 = 0;
/** Where the walk is: database and cursor. */
let walkDb: u32 = 0;
/** Database whose graves are written, once all entries are. */
let walkGraves: u32 = 0;
let cursor: u64 = 0;
let isInSecondTier: bool = false;
let total: f64 = 0;
let done: f64 = 0;
let kept: f64 = 0;
/** Entry that is written piece by piece, or 0; and the number of its database in `dicts`. */
let large: u32 = 0;
let largeDb: u32 = 0;
/** A byte a slot, not 0 for those that the snapshot is of; 0 where it is of all keys. */
let chosen: u32 = 0;

export function snapshotTotal(): f64 {
  return total;
}

export function snapshotDone(): f64 {
  return done;
}

/** Bytes of the keys that were serialised early, as somebody was about to use them. */
export function snapshotKept(): f64 {
  return kept + frozenBytes;
}

// @ts-ignore: decorator
@inline
function dictOf(db: u32): u32 {
  return load<u32>(dicts + (db << 2));
}

// @ts-ignore: decorator
@inline
function spaceAt(db: u32): u32 {
  return load<u32>(dicts + (dictsCount + db << 2));
}

// @ts-ignore: decorator
@inline
function gravesAt(db: u32): u32 {
  return load<u32>(dicts + (2 * dictsCount + db << 2));
}

function isChosen(slot: u32): bool {
  return load<u8>(chosen + slot) != 0;
}

/** Keys of a database that are to be serialised. */
function keysWanted(db: u32): f64 {
  const all = keysInMemory(db);
  if (chosen == 0 || all == 0) return all;
  const keys = databaseDict(db);
  let count: f64 = 0;
  for (let slot: u32 = 0; slot < SLOT_COUNT; slot++) {
    if (isChosen(slot)) count += <f64>(slotCount(keys, slot) + tableOf(tierOf(keys), slot).count);
  }
  return count;
}

/**
 * Begins a snapshot of what there is now. `access` is what records tell of
 * accesses, and `reader` for whom they are (rdb/record.ts). `slots` is the address
 * of a byte a slot, not 0 for those wanted, or 0 for all keys. False when out of memory.
 */
export function snapshotBegin(
  as: u32,
  access: u32,
  reader: u32,
  slots: u32,
): bool {
  if (INVARIANTS) {
    if (snapshotOn || slots != 0 && as == FORMAT_STORE) unreachable();
  }
  dictsCount = databasesCount();
  dicts = alloc(3 * dictsCount << 2);
  chosen = slots == 0 ? 0 : alloc(SLOT_COUNT);
  if (
    dicts == 0 || slots != 0 && chosen == 0 || !epochBegin() ||
    as == FORMAT_STORE && !coldLeave() && !(coldMerge() && coldLeave())
  ) {
    release();
    return false;
  }
  if (chosen != 0) memory.copy(chosen, slots, SLOT_COUNT);
  total = 0;
  for (let db: u32 = 0; db < dictsCount; db++) {
    store<u32>(dicts + (db << 2), databaseDict(db));
    if (as == FORMAT_STORE) {
      store<u32>(dicts + (dictsCount + db << 2), coldSpace(db));
      store<u32>(dicts + (2 * dictsCount + db << 2), coldLeavingGraves(db));
    }
    total += keysWanted(db);
  }
  format = as;
  // What a checkpoint keeps counts, so that the LSM engine evicts for it, or stalls the writers.
  if (as == FORMAT_STORE) outSetTemporary(false);
  walkDb = 0;
  cursor = 0;
  isInSecondTier = false;
  done = 0;
  kept = 0;
  frozenReset();
  broken = false;
  walkGraves = 0;
  if (as == FORMAT_RDB) recordsBegin(access, reader);
  else if (as == FORMAT_COMMANDS) commandsBegin();
  snapshotOn = true;
  return true;
}

/** Whether an entry is written from a view. A migration of slots must then hold back effects, so it takes few. */
function isViewed(entry: u32): bool {
  if (!pagesInTier || !entryIsPaged(entry)) return false;
  return format == FORMAT_RDB || chosen == 0 || entryUsage(entry) > <f64>memoryBufferMax();
}

/** Whether a key is yet to be written that may have changed already. */
export function snapshotHasViews(): bool {
  return viewsWait();
}

/** Whether a part of the entry's value has been written, so that its form must not change. */
export function snapshotIsWithin(entry: u32): bool {
  return snapshotOn && entry == large;
}

/** Serialises an entry that the snapshot does not have yet. */
function serialise(db: u32, entry: u32): void {
  entrySetEpoch(entry, newEpoch);
  if (isViewed(entry)) {
    if (!broken && !viewAdd(db, entry)) broken = true;
    return;
  }
  done++;
  if (broken || format == FORMAT_STORE && !leaves(entry)) return;
  const start = beginRecord();
  if (format == FORMAT_RDB) recordWrite(db, entry);
  else if (format == FORMAT_STORE) coldWrite(spaceAt(db), entry);
  else commandsWrite(db, entry);
  endRecord(start);
}

/** Precedes a record that is written whole, and returns where it starts. */
function beginRecord(): u32 {
  outDefer(format == FORMAT_RDB && large != 0);
  spillAllow(format == FORMAT_RDB);
  return rdbOutLength();
}

function endRecord(start: u32): void {
  spillAllow(false);
  breakIfFailed(start);
  outDefer(false);
}

function isLarge(entry: u32): bool {
  const tag = entryType(entry);
  if (format == FORMAT_STORE || entryIsPaged(entry) || !isPageable(tag)) return false;
  if (entryIsDocument(entry)) return jsonTextLength(jsonText(entry)) >= LARGE_BYTES;
  return pagedOperations(tag).weight(entry) >= <f64>LARGE_BYTES;
}

function beginLarge(db: u32, entry: u32): void {
  large = entry;
  largeDb = db;
  valueReset();
  writePiece();
}

/** Writes the next piece of `large`, and after the last one the deferred records. */
function writePiece(): void {
  const start = rdbOutLength();
  spillAllow(format == FORMAT_RDB);
  const hasMore = !broken && valueWritePiece(largeDb, large, format == FORMAT_RDB);
  spillAllow(false);
  breakIfFailed(start);
  if (hasMore && !broken) return;
  entrySetEpoch(large, newEpoch);
  done++;
  large = 0;
  valueReset();
  outResumeDeferred();
}

function breakIfFailed(start: u32): void {
  if (!outFailed()) return;
  // The beginning may have been spilled.
  outTruncate(min<u32>(start, rdbOutLength()));
  broken = true;
}

/** A key that the snapshot wants cannot be read: it will never be whole. */
export function snapshotBreak(): void {
  broken = true;
}

/** The number in `dicts` of an entry's database; `dictsCount` if the snapshot is without the entry. */
function numberOf(db: u32, entry: u32): u32 {
  if (chosen != 0 && !isChosen(keySlot(entryKey(entry), entryKeyLength(entry)))) return dictsCount;
  const dict = databaseDict(db);
  let number: u32 = 0;
  // A spare database has none, nor one that has been spare.
  while (number < dictsCount && dictOf(number) != dict) number++;
  return number;
}

/** The entry of a key if a lookup would have to write a large value; otherwise 0. */
export function snapshotLacksLarge(db: u32, key: u32, length: u32): u32 {
  if (!snapshotOn || broken || format == FORMAT_STORE) return 0;
  const entry = keysFind(databaseDict(db), key, length, keyHash(key, length));
  if (entry == 0 || entryEpoch(entry) == newEpoch) return 0;
  const isSlow = entry == large ? !entryIsPaged(entry) : isLarge(entry);
  return isSlow && numberOf(db, entry) != dictsCount ? entry : 0;
}

/**
 * Whether a command that names the key should wait until `snapshotStepLarge` returns false,
 * and then ask again. The key's value is begun unless another one is being written.
 */
export function snapshotPrefer(db: u32, key: u32, length: u32): bool {
  const entry = snapshotLacksLarge(db, key, length);
  if (entry == 0) return false;
  if (large == 0) {
    kept += entryUsage(entry);
    beginLarge(numberOf(db, entry), entry);
  }
  return large != 0 && !entryIsPaged(large);
}

/** Writes a piece of the value that `snapshotPrefer` has found under way; true while more remain. */
export function snapshotStepLarge(): bool {
  if (large == 0) return false;
  spillCommands();
  writePiece();
  return large != 0;
}

/**
 * An entry of a database may be changed now: the snapshot must have it. Only
 * while one is on.
 */
export function snapshotKeep(db: u32, entry: u32): void {
  if (entryEpoch(entry) == newEpoch) return;
  const number = numberOf(db, entry);
  if (number == dictsCount) return entrySetEpoch(entry, newEpoch);
  if (!isViewed(entry)) kept += entryUsage(entry);
  const cap = memoryUncap();
  spillCommands();
  if (!pagesInTier || !entryIsPaged(entry)) keep(number, entry);
  else keepPaged(number, entry);
  memoryRecap(cap);
}

function keep(db: u32, entry: u32): void {
  if (entry != large) serialise(db, entry);
  else while (snapshotStepLarge()) {}
}

/** Precedes what is written ahead of the walk. RDB is spilled as it is written. */
function spillCommands(): void {
  if (format == FORMAT_COMMANDS) outSpillIfLong();
}

/** A page for which the heap has no room breaks the snapshot, and not the command. */
function keepPaged(db: u32, entry: u32): void {
  const start = rdbOutLength();
  if (attempt(keep, db, entry)) return;
  outTruncate(min<u32>(start, rdbOutLength()));
  entrySetEpoch(entry, newEpoch);
  broken = true;
  large = 0;
}

/** Writes pieces of the views, each of which counts as a bucket. */
function stepViews(positions: u32): void {
  for (; positions > 0 && viewsWait() && !broken && !snapshotIsFull(); positions--) {
    const start = rdbOutLength();
    spillAllow(format == FORMAT_RDB);
    if (viewsWritePiece(format == FORMAT_RDB)) done++;
    spillAllow(false);
    breakIfFailed(start);
  }
}

/** `keysScan` of the chosen slots. */
function scanChosen(keys: u32, cursor: u64): u64 {
  let slot = <u32>cursor & SLOT_COUNT - 1;
  if (isChosen(slot)) {
    const next = slotScan(keys, cursor);
    if (next != 0) return next;
  }
  do slot = slotWithKeys(keys, slot + 1);
  while (slot != SLOT_COUNT && !isChosen(slot));
  return slot == SLOT_COUNT ? 0 : <u64>slot;
}

/** Whether the output is to be taken before more is serialised. */
function snapshotIsFull(): bool {
  return rdbOutLength() > memoryBufferMax();
}

function serialiseRecord(record: u32): u32 {
  if (entryEpoch(record) == newEpoch) return 0;
  const entry = recordOpen(record);
  if (entry == 0) broken = true;
  else serialise(walkDb, entry);
  tierClose();
  entrySetEpoch(record, newEpoch);
  return snapshotIsFull() ? VISIT_CHANGED | VISIT_STOP : VISIT_CHANGED;
}

/** Serialises a segment of the second tier; false if the output is full. */
function stepSecondTier(): bool {
  cursor = tierVisit(dictOf(walkDb), cursor, chosen, serialiseRecord);
  if (visitIsLost) broken = true;
  if (visitIsStopped) return false;
  if (cursor != 0) return true;
  isInSecondTier = false;
  walkDb++;
  return true;
}

/**
 * Walks over `positions` buckets more; 1 while there are more,
 * 0 when the snapshot is whole, -1 if it never will be.
 */
export function snapshotStep(positions: u32): i32 {
  if (frozenIsLost) broken = true;
  const start = rdbOutLength();
  while (walkDb < dictsCount && positions > 0) {
    if (broken) return STEP_BROKEN;
    positions--;
    if (large != 0) {
      writePiece();
      break;
    }
    if (isInSecondTier) {
      // A segment has the keys of about four buckets.
      positions -= min<u32>(positions, 3);
      if (stepSecondTier()) continue;
      break;
    }
    const dict = dictOf(walkDb);
    let next: u64 = 0;
    emittedReset();
    if (dictCount(dict) != 0) {
      next = chosen != 0 ? scanChosen(dict, cursor) : keysScan(dict, cursor);
    }
    if (emittedLost) broken = true;
    let isFull = false;
    for (let i: u32 = 0; i < emittedCount && large == 0 && !isFull; i++) {
      const entry = emittedAt(i);
      if (entryEpoch(entry) == newEpoch) continue;
      const hasPieces = format == FORMAT_COMMANDS ? !isViewed(entry) : isLarge(entry);
      if (hasPieces) beginLarge(walkDb, entry);
      else serialise(walkDb, entry);
      isFull = snapshotIsFull() || rdbOutLength() - start > LARGE_BYTES;
    }
    // Entries behind a large one, or behind a full output, are met again.
    if (isFull || large != 0) break;
    cursor = next;
    isInSecondTier = cursor == 0 && tierOf(dict).count != 0;
    if (cursor == 0 && !isInSecondTier) walkDb++;
  }
  emittedReset();
  if (format == FORMAT_STORE && walkDb == dictsCount) {
    while (walkGraves < dictsCount && positions > 0) {
      positions--;
      writeGraves();
    }
    const hasMore = walkGraves < dictsCount || pagesWriteSome(PAGE_BYTES_A_STEP);
    if (pagesAreLost) broken = true;
    if (hasMore) return broken ? STEP_BROKEN : STEP_MORE;
  }
  if (walkDb == dictsCount) stepViews(min<u32>(positions, VIEW_PIECES_MAX));
  if (broken) return STEP_BROKEN;
  if (walkDb < dictsCount || viewsWait()) return STEP_MORE;
  if (chosen == 0) epochIsWhole();
  return STEP_DONE;
}

/** Writes the deletions of the next bucket of graves, which nobody changes any more. */
function writeGraves(): void {
  const graves = gravesAt(walkGraves);
  const position = <u32>(cursor++);
  if (graves == 0 || position >= walkEnd(graves)) {
    cursor = 0;
    walkGraves++;
    return;
  }
  let bucket = walkBucket(graves, position);
  while (bucket != 0) {
    for (let slots = usedMask(bucket); slots != 0; slots &= slots - 1) {
      const grave = load<u32>(slotAddress(bucket, ctz(slots)));
      const start = rdbOutLength();
      const length = memberKeyLength(grave);
      coldWriteDeletion(spaceAt(walkGraves), memberKey(grave), length);
      breakIfFailed(start);
    }
    bucket = hasChild(bucket) ? childOf(bucket) : 0;
  }
}

/** Whether the snapshot still wants to walk over the dict. */
export function snapshotHolds(dict: u32): bool {
  if (!snapshotOn) return false;
  for (let db = walkDb; db < dictsCount; db++) {
    if (dictOf(db) == dict) return true;
  }
  return false;
}

/** The dict is freed, whether the snapshot has it or not. */
export function snapshotLose(dict: u32): void {
  if (!snapshotHolds(dict)) return;
  broken = true;
  large = 0;
  walkDb = dictsCount;
}

/** Ends the snapshot, whole or not. */
export function snapshotEnd(): void {
  snapshotOn = false;
  // An unreadable page may have ended a record.
  spillAllow(false);
  outDropDeferred();
  outSetTemporary(true);
  large = 0;
  valueReset();
  if (format == FORMAT_STORE) pagesStopWriting();
  viewsDrop();
  release();
}

function release(): void {
  epochEnd();
  free(dicts);
  free(chosen);
  dicts = 0;
  dictsCount = 0;
  chosen = 0;
}
