/**
 * Walks over the second tier, with the first tier's reverse-binary cursors
 * (structures/dict/dict_scan.ts). Read with its bits reversed, a cursor is a position in
 * the space of hashes, and a bucket or segment is an interval of it.
 */
import { SLOT_COUNT } from "../base/crc16";
import { keysScan, keysScanSlot } from "../keyspace/database_keys";
import { entryBody } from "../keyspace/entry";
import { hasSlots } from "../keyspace/key_hash";
import { slotDict, slotWithKeys } from "../keyspace/slot_keys";
import { dictCount } from "../structures/dict/dict";
import {
  dictScan,
  emitCopy,
  emittedAt,
  emittedCount,
  emittedLose,
  emittedPut,
  emittedSetCount,
  nextCursor,
  reverse32,
} from "../structures/dict/dict_scan";
import { tableOf, tierOf, tierSlotWithKeys } from "./keys";
import { recordHash } from "./record";
import { imageRead, imageRecord, imageWrite } from "./segment";
import { maskOf, segmentOf } from "./table";

/** Results of a visitor: whether it has changed the record, and whether the walk is to stop before the segment's end. */
export const VISIT_CHANGED: u32 = 1;
export const VISIT_STOP: u32 = 2;

const SLOT_BITS: u64 = 14;
const END: u64 = 1 << 32;
/** Buckets of the first tier that one step reads at most. */
const BUCKETS_MAX: u32 = 8;

const image: u32 = <u32>memory.data(16, 8);
/** Whether the last `tierVisit` has stopped early, and whether that was for lack of memory. */
export let visitIsStopped: bool = false;
export let visitIsLost: bool = false;

function slotOf(cursor: u64): u32 {
  return hasSlots ? <u32>cursor & SLOT_COUNT - 1 : 0;
}

function placeOf(cursor: u64): u32 {
  return <u32>(hasSlots ? cursor >> SLOT_BITS : cursor);
}

function cursorOf(slot: u32, place: u32): u64 {
  return hasSlots ? <u64>place << SLOT_BITS | <u64>slot : <u64>place;
}

/** The position before which a step has ended that returns this cursor. */
function endOf(next: u32): u64 {
  return next == 0 ? END : <u64>reverse32(next);
}

function isWithin(entry: u32, start: u64, end: u64): bool {
  const position = <u64>reverse32(<u32>recordHash(entry));
  return position >= start && position < end;
}

/**
 * `keysScanSlot` of both tiers; it emits copies of records for the second. A step covers
 * the same interval in both, so no key is missed that moves between two steps.
 */
export function tiersScanSlot(keys: u32, cursor: u64): u64 {
  const slot = slotOf(cursor);
  const table = tableOf(tierOf(keys), slot);
  if (table.count == 0) return keysScanSlot(keys, cursor);
  const place = placeOf(cursor);
  const start = <u64>reverse32(place);
  let end = endOf(nextCursor(place, maskOf(table, place)));
  const dict = hasSlots ? slotDict(keys, slot) : keys;
  if (dictCount(dict) != 0) {
    let kept = emittedCount;
    let next = dictScan(dict, place);
    for (let i: u32 = 1; i < BUCKETS_MAX && endOf(next) < end; i++) next = dictScan(dict, next);
    end = min<u64>(end, endOf(next));
    for (let i = kept; i < emittedCount; i++) {
      if (isWithin(emittedAt(i), start, end)) emittedPut(kept++, emittedAt(i));
    }
    emittedSetCount(kept);
  }
  const segment = segmentOf(table, <u64>place);
  if (!imageRead(segment, image)) emittedLose();
  else {
    for (let i: u32 = 0; i < <u32>segment.slots; i++) {
      const record = imageRecord(segment, image, i);
      // The eight bytes behind the key tell the length of the value.
      if (record != 0 && isWithin(record, start, end)) emitCopy(record, entryBody(record) + 8 - record);
    }
  }
  return end == END ? 0 : cursorOf(slot, reverse32(<u32>end));
}

/** `slotWithKeys` of both tiers. Only in a cluster. */
export function tiersSlotWithKeys(keys: u32, slot: u32): u32 {
  return min<u32>(slotWithKeys(keys, slot), tierSlotWithKeys(tierOf(keys), slot));
}

/** `keysScan` of both tiers. */
export function tiersScan(keys: u32, cursor: u64): u64 {
  if (tierOf(keys).count == 0) return keysScan(keys, cursor);
  const next = tiersScanSlot(keys, cursor);
  if (next != 0 || !hasSlots) return next;
  const slot = tiersSlotWithKeys(keys, slotOf(cursor) + 1);
  return slot == SLOT_COUNT ? 0 : <u64>slot;
}

/**
 * Shows the records of one segment to `visit`, which returns VISIT_* and moves no key.
 * Returns the next cursor, 0 at the end, or the same one with `visitIsStopped`. `chosen`
 * is 0, or a byte a slot that is 0 for those to pass over.
 */
export function tierVisit(keys: u32, cursor: u64, chosen: u32, visit: (record: u32) => u32): u64 {
  const tier = tierOf(keys);
  let slot = slotOf(cursor);
  const table = tableOf(tier, slot);
  visitIsStopped = visitIsLost = false;
  if (table.count != 0 && (chosen == 0 || load<u8>(chosen + slot) != 0)) {
    const place = placeOf(cursor);
    const segment = segmentOf(table, <u64>place);
    visitIsLost = !imageRead(segment, image);
    let results: u32 = visitIsLost ? VISIT_STOP : 0;
    for (let i: u32 = 0; i < <u32>segment.slots && (results & VISIT_STOP) == 0; i++) {
      const record = imageRecord(segment, image, i);
      if (record != 0) results |= visit(record);
    }
    if (results & VISIT_CHANGED) imageWrite(segment, image);
    visitIsStopped = (results & VISIT_STOP) != 0;
    if (visitIsStopped) return cursor;
    const next = nextCursor(place, maskOf(table, place));
    if (next != 0) return cursorOf(slot, next);
  }
  do slot = tierSlotWithKeys(tier, slot + 1);
  while (slot != SLOT_COUNT && chosen != 0 && load<u8>(chosen + slot) == 0);
  return slot == SLOT_COUNT ? 0 : <u64>slot;
}
