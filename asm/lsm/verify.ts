/**
 * Verifies one table: every block's checksum, which the cache looks at, the
 * order of the keys, and that the filter knows each of them.
 */
import { alloc, free } from "../base/memory";
import {
  bufferData,
  bufferDelete,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferSetLength,
} from "../base/buffer";
import { bytesCompare, bytesCopy } from "../base/bytes";
import { blockBytesOf, blockData, cacheFind, cacheForgetSlot } from "./cache";
import { SLICE_ENTRIES } from "./compact";
import {
  FILTER_HEADER_BYTES,
  FILTER_SEED,
  filterIsSound,
  filterMayHold,
  filterSetHeader,
  LINE_BYTES,
  PARTITION_BYTES,
} from "./filter";
import {
  runEntry,
  runFree,
  runKey,
  runKeyLength,
  runNew,
  runNext,
} from "./run";
import {
  corrupt,
  HEAT_META,
  LSM_BUDGET,
  LSM_FOUND,
  LSM_OUT_OF_MEMORY,
  need,
} from "./status";
import { Table, tableFillFilterSlot, tableFilterSlot, tableFindFingerprints } from "./table";

@unmanaged
class Verify {
  run: u32;
  /** Where the run finds its only table. */
  table: u32;
  previous: u32;
  /** A copy of the whole filter; 0 until it is being read. */
  filter: u32;
  partitionsCopied: u32;
  fingerprintsRead: u32;
  entries: f64;
  tombstones: f64;
}

/** A verification of a table that is in `version`, which has no drops; 0 when out of memory. */
export function verifyNew(version: u32, table: u32): u32 {
  const ptr = alloc(offsetof<Verify>());
  if (ptr == 0) return 0;
  memory.fill(ptr, 0, offsetof<Verify>());
  const v = changetype<Verify>(ptr);
  v.table = table;
  v.run = runNew(version, ptr + offsetof<Verify>("table"), 1, 0);
  v.previous = bufferNew();
  if (v.run == 0 || v.previous == 0) {
    if (v.run != 0) runFree(v.run);
    bufferDelete(v.previous);
    free(ptr);
    return 0;
  }
  return ptr;
}

export function verifyFree(ptr: u32): void {
  const v = changetype<Verify>(ptr);
  runFree(v.run);
  if (v.filter != 0) free(v.filter);
  bufferDelete(v.previous);
  free(ptr);
}

/** Entries seen so far, tombstones included. */
export function verifyEntries(ptr: u32): f64 {
  return changetype<Verify>(ptr).entries;
}

export function verifyTombstones(ptr: u32): f64 {
  return changetype<Verify>(ptr).tombstones;
}

/** Goes on: NEED, BUDGET, END, CORRUPT or OUT_OF_MEMORY. */
export function verifyRun(ptr: u32): i32 {
  const v = changetype<Verify>(ptr);
  const table = changetype<Table>(v.table);
  if (table.filterStored != 0) {
    const code = table.isPartitioned ? copyPartitions(v, table) : copyFilter(v, table);
    if (code != LSM_FOUND) return code;
  }
  for (; v.fingerprintsRead < table.fingerprintPartitions; v.fingerprintsRead++) {
    const code = tableFindFingerprints(table, v.fingerprintsRead);
    if (code != LSM_FOUND) return code;
  }
  for (let i: u32 = 0; i < SLICE_ENTRIES; i++) {
    const code = runNext(v.run);
    if (code != LSM_FOUND) return code;
    const key = runKey(v.run);
    const length = runKeyLength(v.run);
    if (!isInPlace(v, table, key, length)) {
      return corrupt(table.number, table.indexOffset);
    }
    bufferSetLength(v.previous, 0);
    if (!bufferReserve(v.previous, max<u32>(length, 1))) {
      return LSM_OUT_OF_MEMORY;
    }
    bytesCopy(bufferData(v.previous), key, length);
    bufferSetLength(v.previous, length);
    v.entries += 1;
    if (runEntry(v.run).deleted) v.tombstones += 1;
  }
  return LSM_BUDGET;
}

/** Copies a filter that is one block. */
function copyFilter(v: Verify, table: Table): i32 {
  if (v.filter != 0) return LSM_FOUND;
  const block = cacheFind(table.number, table.filterOffset);
  if (block == 0) {
    return need(table.number, table.filterOffset, table.filterStored, HEAT_META);
  }
  const bytes = blockBytesOf(block);
  if (!filterIsSound(blockData(block), bytes)) {
    return corrupt(table.number, table.filterOffset);
  }
  v.filter = alloc(bytes);
  if (v.filter == 0) return LSM_OUT_OF_MEMORY;
  memory.copy(v.filter, blockData(block), bytes);
  return LSM_FOUND;
}

/** Joins the partitions of a filter. */
function copyPartitions(v: Verify, table: Table): i32 {
  if (v.filter == 0) {
    v.filter = alloc(FILTER_HEADER_BYTES + table.filterLines * LINE_BYTES);
    if (v.filter == 0) return LSM_OUT_OF_MEMORY;
    filterSetHeader(v.filter, table.filterLines, table.filterProbes, FILTER_SEED);
  }
  for (; v.partitionsCopied < table.filterPartitions; v.partitionsCopied++) {
    const code = tableFillFilterSlot(table, v.partitionsCopied);
    if (code != LSM_FOUND) return code;
    const slot = tableFilterSlot(table, v.partitionsCopied);
    const block = load<u32>(slot);
    const target = v.filter + FILTER_HEADER_BYTES + v.partitionsCopied * PARTITION_BYTES;
    memory.copy(target, blockData(block), blockBytesOf(block));
    cacheForgetSlot(slot);
  }
  return LSM_FOUND;
}

/** Whether a key is above the one before, inside the table's range, and in its filter. */
function isInPlace(v: Verify, table: Table, key: u32, length: u32): bool {
  if (
    v.entries != 0 && bytesCompare(
        bufferData(v.previous),
        bufferLength(v.previous),
        key,
        length,
      ) >= 0
  ) return false;
  return bytesCompare(table.first, table.firstLength, key, length) <= 0 &&
    bytesCompare(key, length, table.last, table.lastLength) <= 0 &&
    (v.filter == 0 || filterMayHold(v.filter, key, length));
}
