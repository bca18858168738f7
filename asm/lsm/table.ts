/**
 * A table as lookups and walks see it: where its index and filter are, and its
 * key range. One allocation holds:
 *
 *   Table | a cache slot (u32) per filter partition | first key | last key
 */
import { alloc, free } from "../base/memory";
import { bytesCopy } from "../base/bytes";
import { blockCursorFree, blockCursorNext, blockCursorSet, handleOffset, indexCursorNew } from "./block";
import {
  blockBytesOf,
  blockData,
  cacheFillSlot,
  cacheFind,
  cacheForget,
  cacheForgetSlot,
  cachePeek,
} from "./cache";
import { LINE_BYTES, PARTITION_BYTES, PARTITION_STORED_BYTES } from "./filter";
import { corrupt, HEAT_FINGERPRINTS, HEAT_PARTITION, LSM_FOUND, need } from "./status";
import { TRAILER_BYTES } from "./stored";

@unmanaged
export class Table {
  number: u32;
  /** Whether the index and the filter are in partitions, as from format 2 on. */
  isPartitioned: bool;
  /** False without a filter, and once a lookup has failed to read it. */
  usesFilter: bool;
  /** The top-level index if it is partitioned. */
  indexOffset: u32;
  indexStored: u32;
  /** All partitions together. */
  filterOffset: u32;
  filterStored: u32;
  /** These three are 0 unless it has a partitioned filter. */
  filterPartitions: u32;
  filterLines: u32;
  filterProbes: u32;
  /** They follow the filter. */
  fingerprintPartitions: u32;
  /** False without any, and once a lookup has failed to read one. */
  usesFingerprints: bool;
  dropsApplied: u32;
  first: u32;
  firstLength: u32;
  last: u32;
  lastLength: u32;
}

/** A table with keys from `first` to `last`; 0 when out of memory. A filter of 0 bytes is none. */
export function tableNew(
  number: u32,
  format: u32,
  indexOffset: u32,
  indexStored: u32,
  filterOffset: u32,
  filterStored: u32,
  filterProbes: u32,
  fingerprintPartitions: u32,
  dropsApplied: u32,
  first: u32,
  firstLength: u32,
  last: u32,
  lastLength: u32,
): u32 {
  const isPartitioned = format >= 2;
  const partitions = isPartitioned
    ? (filterStored + PARTITION_STORED_BYTES - 1) / PARTITION_STORED_BYTES
    : 0;
  const head = <u32>offsetof<Table>() + (partitions << 2);
  const ptr = alloc(head + firstLength + lastLength);
  if (ptr == 0) return 0;
  memory.fill(ptr, 0, head);
  const t = changetype<Table>(ptr);
  t.number = number;
  t.isPartitioned = isPartitioned;
  t.usesFilter = filterStored != 0;
  t.indexOffset = indexOffset;
  t.indexStored = indexStored;
  t.filterOffset = filterOffset;
  t.filterStored = filterStored;
  if (partitions != 0) {
    const lineBytes = filterStored - partitions * TRAILER_BYTES;
    // The host has validated the descriptor.
    if (lineBytes % LINE_BYTES != 0 || filterProbes == 0) unreachable();
    t.filterPartitions = partitions;
    t.filterLines = lineBytes / LINE_BYTES;
    t.filterProbes = filterProbes;
  }
  t.fingerprintPartitions = fingerprintPartitions;
  t.usesFingerprints = fingerprintPartitions != 0;
  t.dropsApplied = dropsApplied;
  t.first = ptr + head;
  t.firstLength = firstLength;
  t.last = ptr + head + firstLength;
  t.lastLength = lastLength;
  bytesCopy(t.first, first, firstLength);
  bytesCopy(t.last, last, lastLength);
  return ptr;
}

/** Frees a table, and removes its filter and index from the cache, where they would displace data. */
export function tableFree(ptr: u32): void {
  const t = changetype<Table>(ptr);
  for (let i: u32 = 0; i < t.filterPartitions; i++) cacheForgetSlot(tableFilterSlot(t, i));
  if (t.filterStored != 0) cacheForget(cachePeek(t.number, t.filterOffset));
  for (let i: u32 = 0; i < t.fingerprintPartitions; i++) cacheForget(cachePeek(t.number, fingerprintsOffset(t, i)));
  const index = cachePeek(t.number, t.indexOffset);
  if (index != 0 && t.isPartitioned) forgetIndexPartitions(t, index);
  cacheForget(index);
  free(ptr);
}

function forgetIndexPartitions(t: Table, topLevel: u32): void {
  const ptr = indexCursorNew();
  if (ptr != 0 && blockCursorSet(ptr, blockData(topLevel), blockBytesOf(topLevel))) {
    while (blockCursorNext(ptr) == LSM_FOUND && handleOffset < t.indexOffset) {
      cacheForget(cachePeek(t.number, handleOffset));
    }
  }
  blockCursorFree(ptr);
}

/** The cache slot of a filter partition. */
// @ts-ignore: decorator
@inline
export function tableFilterSlot(t: Table, partition: u32): u32 {
  if (INVARIANTS) if (partition >= t.filterPartitions) unreachable();
  return changetype<u32>(t) + <u32>offsetof<Table>() + (partition << 2);
}

/** Fills the empty slot of a filter partition from the cache: FOUND, NEED or CORRUPT. */
export function tableFillFilterSlot(t: Table, partition: u32): i32 {
  const before = partition * PARTITION_STORED_BYTES;
  const offset = t.filterOffset + before;
  const stored = min<u32>(t.filterStored - before, PARTITION_STORED_BYTES);
  const block = cacheFind(t.number, offset);
  if (block == 0) return need(t.number, offset, stored, HEAT_PARTITION);
  if (blockBytesOf(block) != stored - TRAILER_BYTES) return corrupt(t.number, offset);
  cacheFillSlot(tableFilterSlot(t, partition), block);
  return LSM_FOUND;
}

export function fingerprintsOffset(t: Table, partition: u32): u32 {
  return t.filterOffset + t.filterStored + partition * PARTITION_STORED_BYTES;
}

/** The bytes that `tableFindFingerprints` has found. */
export let foundFingerprints: u32 = 0;

/** Finds a partition of fingerprints in the cache: FOUND, NEED or CORRUPT. */
export function tableFindFingerprints(t: Table, partition: u32): i32 {
  const offset = fingerprintsOffset(t, partition);
  const block = cacheFind(t.number, offset);
  if (block == 0) return need(t.number, offset, PARTITION_STORED_BYTES, HEAT_FINGERPRINTS);
  foundFingerprints = blockData(block);
  return blockBytesOf(block) == PARTITION_BYTES ? LSM_FOUND : corrupt(t.number, offset);
}
