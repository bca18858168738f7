/** Walking over keys: KEYS, and the filter of SCAN. */
import { SLOT_COUNT } from "../base/crc16";
import { globMatch } from "../base/glob";
import { isKnown } from "../keyspace/cold";
import { databaseDict } from "../keyspace/database";
import {
  emittedAt,
  emittedCount,
  emittedLost,
  emittedPut,
  emittedReset,
  emittedSetCount,
  scanSome,
} from "../structures/dict/dict_scan";
import { entryKey, entryKeyLength, entryType } from "../keyspace/entry";
import { isExpired } from "../keyspace/expiry";
import { hasSlots } from "../keyspace/key_hash";
import { hiddenOn, SLOT_HIDDEN, slotState } from "../keyspace/slot_states";
import { replyBulk } from "../resp/reply";
import { patternSlot } from "./slots";
import { tiersScan, tiersScanSlot, tiersSlotWithKeys } from "../tier/scan";

/** `tiersScan` without the keys of hidden slots (slot_states.ts). */
function scanShown(table: u32, cursor: u64): u64 {
  if (!hiddenOn || !isHidden(cursor)) return tiersScan(table, cursor);
  let next = <u32>cursor & SLOT_COUNT - 1;
  do next = tiersSlotWithKeys(table, next + 1);
  while (next != SLOT_COUNT && isHidden(next));
  return next == SLOT_COUNT ? 0 : <u64>next;
}

/** `tiersScanSlot` without the keys of a hidden slot. */
function scanShownSlot(table: u32, cursor: u64): u64 {
  return hiddenOn && isHidden(cursor) ? 0 : tiersScanSlot(table, cursor);
}

/** Whether the slot is hidden that a cursor has reached. */
// @ts-ignore: decorator
@inline
function isHidden(cursor: u64): bool {
  return slotState(<u32>cursor & SLOT_COUNT - 1) == SLOT_HIDDEN;
}

/**
 * Writes the keys of a database that match as bulk strings and returns how
 * many, or -1 when out of memory. Keys past their time are passed over.
 */
export function keysReply(db: u32, pattern: u32, length: u32): f64 {
  const table = databaseDict(db);
  const all = length == 1 && load<u8>(pattern) == 0x2a;
  const slot = hasSlots && !all ? patternSlot(pattern, length) : -1;
  let cursor: u64 = slot == -1 ? 0 : <u64>slot;
  let found: u32 = 0;
  do {
    emittedReset();
    cursor = slot == -1
      ? scanShown(table, cursor)
      : scanShownSlot(table, cursor);
    if (emittedLost) return -1;
    for (let i: u32 = 0; i < emittedCount; i++) {
      const entry = emittedAt(i);
      if (isExpired(entry)) continue;
      const key = entryKey(entry);
      const keyLength = entryKeyLength(entry);
      if (!all && !globMatch(pattern, length, key, keyLength, false)) continue;
      replyBulk(key, keyLength);
      found++;
    }
  } while (cursor != 0);
  return <f64>found;
}

/** Of the entries emitted from `first` on, leaves out those that SCAN finds in the LSM store. */
function leaveOutKnown(first: u32): void {
  let kept = first;
  const total = emittedCount;
  for (let i = first; i < total; i++) {
    const entry = emittedAt(i);
    if (!isKnown(entry)) emittedPut(kept++, entry);
  }
  emittedSetCount(kept);
}

/** `scanRun`: leaves out keys that the LSM store has for certain. */
export const SCAN_NEW: u32 = 1;
/** `scanRun`: ends with the slot in the cursor, its lower 14 bits; only in a cluster. */
export const SCAN_SLOT: u32 = 2;
/** `scanRun`: leaves out hidden slots (slot_states.ts). */
export const SCAN_SHOWN: u32 = 4;

/** `scanSome` of a database's keys; of the second tier it emits records (tier/record.ts). `flags` are SCAN_*. */
export function scanRun(db: u32, cursor: f64, count: f64, flags: u32): f64 {
  emittedReset();
  const keys = databaseDict(db);
  return <f64>scanSome(scanWanted, keys, <u64>cursor, count, flags);
}

function scanWanted(table: u32, cursor: u64, flags: u32): u64 {
  const before = emittedCount;
  const next = scanOnce(table, cursor, flags);
  if ((flags & SCAN_NEW) != 0) leaveOutKnown(before);
  return next;
}

function scanOnce(table: u32, cursor: u64, flags: u32): u64 {
  if ((flags & SCAN_SHOWN) == 0) {
    return (flags & SCAN_SLOT) != 0
      ? tiersScanSlot(table, cursor)
      : tiersScan(table, cursor);
  }
  return (flags & SCAN_SLOT) != 0
    ? scanShownSlot(table, cursor)
    : scanShown(table, cursor);
}

/**
 * Keeps, of the entries emitted, those whose key matches (`length` -1: any),
 * and returns how many of these are not past their time and of type `type` (-1:
 * any). These come first; behind them, those past their time.
 */
export function scanFilter(pattern: u32, length: i32, type: i32): u32 {
  let kept: u32 = 0;
  let expired: u32 = 0;
  const total = emittedCount;
  for (let i: u32 = 0; i < total; i++) {
    const entry = emittedAt(i);
    if (
      length >= 0 &&
      !globMatch(
        pattern,
        <u32>length,
        entryKey(entry),
        entryKeyLength(entry),
        false,
      )
    ) continue;
    if (isExpired(entry)) {
      emittedPut(kept + expired, entry);
      expired++;
    } else if (type < 0 || entryType(entry) == <u32>type) {
      // The first of those expired makes room by becoming the last.
      emittedPut(kept + expired, emittedAt(kept));
      emittedPut(kept, entry);
      kept++;
    }
  }
  emittedSetCount(kept + expired);
  return kept;
}

/** Writes the keys of the first `count` entries emitted as bulk strings. */
export function scanReply(count: u32): void {
  for (let i: u32 = 0; i < count; i++) {
    const entry = emittedAt(i);
    replyBulk(entryKey(entry), entryKeyLength(entry));
  }
}
