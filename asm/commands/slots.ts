/** Keys of a slot: counted, weighed, and found by a pattern. Only in a cluster. */
import { crc16, SLOT_COUNT } from "../base/crc16";
import { coldKeys, coldSlotKeys } from "../keyspace/cold";
import { databaseDict } from "../keyspace/database";
import { dictCount } from "../structures/dict/dict";
import { dictScan, emittedAt, emittedCount, emittedReset } from "../structures/dict/dict_scan";
import { entryUsage } from "../keyspace/entry_value";
import { slotCount, slotDict } from "../keyspace/slot_keys";
import { hiddenOn, SLOT_HIDDEN, slotState } from "../keyspace/slot_states";
import { tableOf, tierKeys, tierOf } from "../tier/keys";

/** Keys of a slot in a database, in memory or not. */
export function slotKeys(db: u32, slot: u32): f64 {
  const keys = databaseDict(db);
  return <f64>(slotCount(keys, slot) + tableOf(tierOf(keys), slot).count + coldSlotKeys(db, slot));
}

/** Keys of hidden slots in a database (slot_states.ts). */
export function hiddenKeys(db: u32): f64 {
  let count: f64 = 0;
  if (!hiddenOn) return count;
  for (let slot: u32 = 0; slot < SLOT_COUNT; slot++) {
    if (slotState(slot) == SLOT_HIDDEN) count += slotKeys(db, slot);
  }
  return count;
}

/** Adds the keys of each slot in a database to a table of SLOT_COUNT u32. */
export function slotKeysAddTo(db: u32, table: u32): void {
  if (dictCount(databaseDict(db)) == 0 && coldKeys(db) + tierKeys(db) == 0) return;
  for (let slot: u32 = 0; slot < SLOT_COUNT; slot++) {
    const at = table + (slot << 2);
    const count = <u32>slotKeys(db, slot);
    if (count != 0) store<u32>(at, load<u32>(at) + count);
  }
}

/**
 * Bytes that keys of a slot take in memory in a database, values included: exact up
 * to `samples` keys, else as if all were, on average, like so many of them.
 */
export function slotBytes(db: u32, slot: u32, samples: u32): f64 {
  const keys = databaseDict(db);
  const count = slotCount(keys, slot);
  const second = <f64>tableOf(tierOf(keys), slot).valueBytes;
  if (count == 0) return second;
  const dict = slotDict(keys, slot);
  let bytes: f64 = 0;
  let seen: u32 = 0;
  let cursor: u32 = 0;
  do {
    emittedReset();
    cursor = dictScan(dict, cursor);
    for (let i: u32 = 0; i < emittedCount; i++) bytes += entryUsage(emittedAt(i));
    seen += emittedCount;
  } while (cursor != 0 && seen < samples);
  emittedReset();
  return second + (seen == 0 ? 0 : bytes * <f64>count / <f64>seen);
}

/**
 * The slot of all keys that match a glob pattern, -1 if they may be of several: a
 * hash tag, or a whole name, that stands there without any special character.
 */
export function patternSlot(pattern: u32, length: u32): i32 {
  let tag: i32 = -1;
  for (let i: u32 = 0; i < length; i++) {
    const byte = load<u8>(pattern + i);
    switch (byte) {
      case 0x2a: // *
      case 0x3f: // ?
      case 0x5b: // [
      case 0x5c: // \
        return -1;
      case 0x7b: // {
        if (tag == -1) tag = i + 1;
        break;
      case 0x7d: // }
        if (tag < 0) break;
        if (<u32>tag != i) {
          return crc16(pattern + tag, i - tag) & SLOT_COUNT - 1;
        }
        // An empty tag is none, and no other counts.
        tag = -2;
    }
  }
  return crc16(pattern, length) & SLOT_COUNT - 1;
}
