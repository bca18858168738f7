/**
 * The keys that a database has in the second tier: its tables, their expiry index and their
 * counts. They hang on the first tier's table of keys, so they are swapped, flushed, rolled
 * back and kept for a snapshot with it.
 *
 * Invariant: a key is in at most one of the two tiers.
 */
import { RECORD_BYTES_MAX, TIER_OF_KEYS } from "./state";
import { SLOT_COUNT } from "../base/crc16";
import { allocBuffer, free } from "../base/memory";
import { databaseDict } from "../keyspace/database";
import { entryExpires, entryKey, entryKeyLength, entryType } from "../keyspace/entry";
import { expiresFree, expiresNew } from "../keyspace/expires";
import { hasSlots, slotOfHash } from "../keyspace/key_hash";
import { entryIsSet } from "../types/set/tag";
import { recordBlockBytes, recordFree, recordIsTimed, recordPlainBytes } from "./record";
import {
  Segment,
  segmentAdd,
  segmentFind,
  segmentLoad,
  segmentRemove,
  segmentTrim,
  slotIsLive,
  slotLength,
  slotRead,
} from "./segment";
import { segmentAt, segmentOf, Table, tableDropLast, tableGrow, tableNew, tableShrink } from "./table";

/** Behind it: in a cluster the keys of each 128 slots, u32 each; then a `Table` or 0 for each slot. */
@unmanaged
export class TierKeys {
  count: u32;
  volatileCount: u32;
  /** Hashes and sets with elements that expire; of these, the sets. */
  timedCount: u32;
  timedSetCount: u32;
  /** The expiry index of the segments. */
  index: u32;
  /** The first slot that draining has not freed. */
  drained: u32;
}

export const GROUP_SHIFT: u32 = 7;
const GROUPS: u32 = SLOT_COUNT >> GROUP_SHIFT;

/** Records by the tags of their types, u32 each. */
const typeCounts: u32 = <u32>memory.data(1024, 4);
const drainedRecord: u32 = <u32>memory.data(RECORD_BYTES_MAX, 8);
/** `TierKeys` that have not been freed. */
export let tierKeysAlive: u32 = 0;

/** Those of a first tier's table; at address 0, where all reads as 0, if it has none. */
// @ts-ignore: decorator
@inline
export function tierOf(keys: u32): TierKeys {
  return changetype<TierKeys>(load<u32>(keys, TIER_OF_KEYS));
}

// @ts-ignore: decorator
@inline
export function hashSlotOf(hash: u64): u32 {
  return hasSlots ? slotOfHash(hash) : 0;
}

// @ts-ignore: decorator
@inline
export function slotsEnd(): u32 {
  return hasSlots ? SLOT_COUNT : 1;
}

/** Where the keys of a slot's group are counted. */
// @ts-ignore: decorator
@inline
export function groupCounter(tier: TierKeys, slot: u32): u32 {
  return changetype<u32>(tier) + offsetof<TierKeys>() + (slot >> GROUP_SHIFT << 2);
}

// @ts-ignore: decorator
@inline
function tableHolder(tier: TierKeys, slot: u32): u32 {
  return changetype<u32>(tier) + offsetof<TierKeys>() + ((hasSlots ? GROUPS : 1) + slot << 2);
}

/** The table of a slot; at address 0, and so with a `count` of 0, if there is none. */
// @ts-ignore: decorator
@inline
export function tableOf(tier: TierKeys, slot: u32): Table {
  return changetype<Table>(changetype<u32>(tier) == 0 ? 0 : load<u32>(tableHolder(tier, slot)));
}

/** The first slot from `slot` on that has keys; SLOT_COUNT if none has. */
export function tierSlotWithKeys(tier: TierKeys, slot: u32): u32 {
  if (tier.count == 0) return SLOT_COUNT;
  for (; slot < slotsEnd(); slot++) {
    if (load<u32>(groupCounter(tier, slot)) == 0) slot |= (1 << GROUP_SHIFT) - 1;
    else if (tableOf(tier, slot).count != 0) return slot;
  }
  return SLOT_COUNT;
}

function tierMake(keys: u32): bool {
  const bytes = tableHolder(changetype<TierKeys>(0), slotsEnd());
  const block = allocBuffer(bytes);
  const index = expiresNew();
  if (block == 0 || index == 0) {
    free(block);
    free(index);
    return false;
  }
  memory.fill(block, 0, bytes);
  changetype<TierKeys>(block).index = index;
  store<u32>(keys, block, TIER_OF_KEYS);
  tierKeysAlive++;
  return true;
}

/** Counts a record that has come (`sign` 1) or gone (-1). */
function count(tier: TierKeys, table: Table, record: u32, length: u32, sign: i32): void {
  tier.count += sign;
  table.count += sign;
  table.bytes += <i64>sign * <i64>length;
  table.valueBytes += <i64>sign * <i64>recordPlainBytes(record);
  const group = groupCounter(tier, table.hashSlot);
  store<u32>(group, load<u32>(group) + sign);
  const type = typeCounts + (entryType(record) << 2);
  store<u32>(type, load<u32>(type) + sign);
  if (entryExpires(record)) tier.volatileCount += sign;
  if (!recordIsTimed(record)) return;
  tier.timedCount += sign;
  if (entryIsSet(record)) tier.timedSetCount += sign;
}

/** Adds a record whose key is in neither tier; false when out of memory. */
export function tierAdd(keys: u32, record: u32, length: u32, hash: u64): bool {
  if (changetype<u32>(tierOf(keys)) == 0 && !tierMake(keys)) return false;
  const tier = tierOf(keys);
  const slot = hashSlotOf(hash);
  const holder = tableHolder(tier, slot);
  if (load<u32>(holder) == 0) store<u32>(holder, tableNew(slot));
  if (load<u32>(holder) == 0 || tier.count == u32.MAX_VALUE) return false;
  const table = tableOf(tier, slot);
  if (!segmentAdd(segmentOf(table, hash), tier.index, record, length, hash)) return false;
  count(tier, table, record, length, 1);
  tableGrow(table, tier.index);
  return true;
}

/** The segment that holds the keys with a hash. Their slot must have a table. */
// @ts-ignore: decorator
@inline
export function tierSegment(tier: TierKeys, hash: u64): Segment {
  return segmentOf(tableOf(tier, hashSlotOf(hash)), hash);
}

/** Copies to `whole` the record of which `head` has the header and key, and returns its index in its segment. */
export function tierLocate(tier: TierKeys, head: u32, hash: u64, whole: u32): u32 {
  const index = segmentFind(tierSegment(tier, hash), entryKey(head), entryKeyLength(head), hash, whole);
  if (index < 0) unreachable();
  return <u32>index;
}

/** Removes the record of a slot, of which `record` is a copy, with its block. `tierTrim` should follow. */
export function tierRemove(tier: TierKeys, segment: Segment, index: u32, record: u32): void {
  segmentRemove(segment, index);
  count(tier, tableOf(tier, segment.hashSlot), record, slotLength(index), -1);
  recordFree(record);
}

/** Gives back the memory that the removal of a key with this hash has left unused. */
export function tierTrim(tier: TierKeys, hash: u64): void {
  const slot = hashSlotOf(hash);
  const table = tableOf(tier, slot);
  if (table.segments == 0) return;
  segmentTrim(segmentOf(table, hash), tier.index);
  for (let merges = 0; merges < 4 && tableShrink(table, tier.index); merges++);
  if (table.count != 0 || table.segments != 1) return;
  tableDropLast(table, tier.index);
  store<u32>(tableHolder(tier, slot), 0);
}

/** Frees about `limit` keys of a table that nobody can reach any more; true while more remain. */
export function tierDrain(keys: u32, limit: u32): bool {
  const tier = tierOf(keys);
  if (changetype<u32>(tier) == 0) return false;
  for (let left = <i32>min<u32>(limit, i32.MAX_VALUE); tier.drained < slotsEnd();) {
    const table = tableOf(tier, tier.drained);
    if (table.segments == 0) {
      tier.drained++;
      continue;
    }
    if (left <= 0) return true;
    const segment = segmentAt(table, table.segments - 1);
    left -= <i32>segment.count + 1;
    left -= <i32>drainSegment(tier, table, segment);
    if (table.segments == 1) store<u32>(tableHolder(tier, tier.drained), 0);
    tableDropLast(table, tier.index);
  }
  expiresFree(tier.index);
  free(changetype<u32>(tier));
  store<u32>(keys, 0, TIER_OF_KEYS);
  tierKeysAlive--;
  return false;
}

/** Uncounts the records of a segment and frees their blocks; returns the KiB of those. */
function drainSegment(tier: TierKeys, table: Table, segment: Segment): u32 {
  let kib: u32 = 0;
  segmentLoad(segment);
  for (let i: u32 = 0; i < <u32>segment.slots; i++) {
    if (!slotIsLive(i)) continue;
    slotRead(i, drainedRecord);
    count(tier, table, drainedRecord, slotLength(i), -1);
    kib += recordBlockBytes(drainedRecord) >> 10;
    recordFree(drainedRecord);
  }
  return kib;
}

/** Keys of a database in the second tier. */
export function tierKeys(db: u32): f64 {
  return <f64>tierOf(databaseDict(db)).count;
}

/** Of these, those that expire. */
export function tierVolatileKeys(db: u32): f64 {
  return <f64>tierOf(databaseDict(db)).volatileCount;
}

/** Of these, the hashes and sets with elements that expire. */
export function tierTimedKeys(db: u32): f64 {
  return <f64>tierOf(databaseDict(db)).timedCount;
}

/** Values of a type in the second tier, those that wait to be freed included. */
export function tierValues(tag: u32): f64 {
  return <f64>load<u32>(typeCounts + (tag << 2));
}
