/**
 * Walks over a sorted run: one table, or the tables of a level one after the
 * other. While `runNext` has not found the next entry, there is none to look at.
 *
 * A large value is deferred: the run keeps only its first SUMMARY_BYTES until
 * `runLoadValue`. So a merge holds one large value at most, however many runs it has.
 */
import { alloc, free } from "../base/memory";
import { bufferSetLength } from "../base/buffer";
import { bytesCompare } from "../base/bytes";
import {
  BlockCursor,
  blockCursorFind,
  blockCursorFree,
  blockCursorKey,
  blockCursorKeyLength,
  blockCursorNew,
  blockCursorNext,
  blockCursorSeek,
  blockCursorSet,
  blockCursorSetSummary,
  handleIsBefore,
  handleOffset,
  handleStored,
  handleSummary,
  handleValueLength,
  indexCursorNew,
  SUMMARY_BYTES,
} from "./block";
import {
  blockBytesOf,
  blockData,
  cacheFind,
  cachePin,
  cacheUnpin,
} from "./cache";
import {
  corrupt,
  HEAT_META,
  HEAT_PARTITION,
  LSM_CORRUPT,
  LSM_END,
  LSM_FOUND,
  LSM_OUT_OF_MEMORY,
  need,
} from "./status";
import { Table } from "./table";
import { findTable, isDropped } from "./version";

// The next step of the walk. A table of format 1 has no top-level index.
const STAGE_TABLE: u32 = 0;
const STAGE_TOP_LEVEL: u32 = 1;
const STAGE_PARTITION: u32 = 2;
const STAGE_INDEX: u32 = 3;
const STAGE_DATA: u32 = 4;
const STAGE_ENTRY: u32 = 5;
/** The data cursor stands at a summary, which has not been returned yet. */
const STAGE_SUMMARY: u32 = 6;

/** A longer value is deferred if it ends its block. */
const DEFERRED_VALUE_BYTES: u32 = 1 << 20;

/** SUMMARY_BYTES for the start of a deferred value follow it. */
@unmanaged
class Run {
  version: u32;
  /** Address of the tables, u32 each, which belong to the version. */
  tables: u32;
  count: u32;
  at: u32;
  stage: u32;
  /** Pinned, as are the next two. */
  topBlock: u32;
  indexBlock: u32;
  dataBlock: u32;
  /** The cursors in those blocks. */
  top: u32;
  index: u32;
  data: u32;
  indexOffset: u32;
  /** The index partition or data block that the last handle named. */
  offset: u32;
  stored: u32;
  heat: u32;
  /** The key that is sought, or no address; it belongs to the caller. */
  target: u32;
  targetLength: u32;
  /** The summaries of longer values stand in for their blocks. */
  summarizedAbove: u32;
  /** Only SUMMARY_BYTES of the current value are there. */
  isDeferred: bool;
}

/** From now on, `runNext` does not read the block of a value above `bytes` that has a summary. */
export function runUseSummaries(ptr: u32, bytes: u32 = DEFERRED_VALUE_BYTES): void {
  changetype<Run>(ptr).summarizedAbove = bytes;
}

/** A walk over tables; 0 when out of memory. Data blocks enter the cache with `heat`. */
export function runNew(
  version: u32,
  tables: u32,
  count: u32,
  heat: u32,
): u32 {
  const ptr = alloc(offsetof<Run>() + SUMMARY_BYTES);
  if (ptr == 0) return 0;
  memory.fill(ptr, 0, offsetof<Run>());
  const r = changetype<Run>(ptr);
  r.version = version;
  r.tables = tables;
  r.count = count;
  r.heat = heat;
  r.summarizedAbove = u32.MAX_VALUE;
  r.top = indexCursorNew();
  r.index = indexCursorNew();
  r.data = blockCursorNew();
  if (r.top == 0 || r.index == 0 || r.data == 0) {
    runFree(ptr);
    return 0;
  }
  return ptr;
}

export function runFree(ptr: u32): void {
  const r = changetype<Run>(ptr);
  cacheUnpin(r.topBlock);
  cacheUnpin(r.indexBlock);
  cacheUnpin(r.dataBlock);
  blockCursorFree(r.top);
  blockCursorFree(r.index);
  blockCursorFree(r.data);
  free(ptr);
}

// @ts-ignore: decorator
@inline
export function runKey(ptr: u32): u32 {
  return blockCursorKey(changetype<Run>(ptr).data);
}

// @ts-ignore: decorator
@inline
export function runKeyLength(ptr: u32): u32 {
  return blockCursorKeyLength(changetype<Run>(ptr).data);
}

// @ts-ignore: decorator
@inline
export function runEntry(ptr: u32): BlockCursor {
  return changetype<BlockCursor>(changetype<Run>(ptr).data);
}

/** Puts the walk before the first entry at or above a key, which must stay until `runNext` has found one. */
export function runSeek(ptr: u32, key: u32, keyLength: u32): void {
  const r = changetype<Run>(ptr);
  r.at = findTable(r.tables, r.count, key, keyLength);
  r.stage = STAGE_TABLE;
  r.target = key;
  r.targetLength = keyLength;
}

/** Goes to the next entry: FOUND, END, NEED, CORRUPT or OUT_OF_MEMORY. */
export function runNext(ptr: u32): i32 {
  const r = changetype<Run>(ptr);
  while (true) {
    let code: i32;
    if (r.stage >= STAGE_ENTRY) {
      code = nextEntry(r);
    } else if (r.at == r.count) {
      return LSM_END;
    } else {
      const table = changetype<Table>(load<u32>(r.tables + (r.at << 2)));
      if (r.stage == STAGE_TABLE) code = openTable(r, table);
      else if (r.stage == STAGE_TOP_LEVEL) code = nextPartition(r, table);
      else if (r.stage == STAGE_PARTITION) code = openIndex(r, table, r.offset, r.stored, HEAT_PARTITION);
      else if (r.stage == STAGE_INDEX) code = nextBlock(r, table);
      else code = openBlock(r, table);
      if (code == LSM_FOUND) continue;
    }
    if (code == LSM_END) continue;
    return code;
  }
}

/** Makes all of the current value available: FOUND, NEED or CORRUPT. */
// @ts-ignore: decorator
@inline
export function runLoadValue(ptr: u32): i32 {
  return changetype<Run>(ptr).isDeferred ? loadDeferred(changetype<Run>(ptr)) : LSM_FOUND;
}

function loadDeferred(r: Run): i32 {
  const table = changetype<Table>(load<u32>(r.tables + (r.at << 2)));
  const entry = changetype<BlockCursor>(r.data);
  const keyLength = blockCursorKeyLength(r.data);
  const valueLength = entry.valueLength;
  const code = openBlock(r, table);
  // Opening a block empties the cursor's key, but leaves its bytes.
  bufferSetLength(entry.key, keyLength);
  if (code != LSM_FOUND) return code;
  if (
    blockCursorFind(r.data, blockCursorKey(r.data), keyLength) != LSM_FOUND ||
    !entry.isExact || entry.valueLength != valueLength
  ) return corrupt(table.number, r.offset);
  entry.at = entry.entriesEnd;
  r.isDeferred = false;
  return LSM_FOUND;
}

/** Unpins the block of the current value if that is large. */
// @ts-ignore: decorator
@inline
export function runDeferValue(ptr: u32): void {
  const r = changetype<Run>(ptr);
  const entry = runEntry(ptr);
  if (entry.valueLength <= DEFERRED_VALUE_BYTES || entry.at != entry.entriesEnd) return;
  const start = ptr + <u32>offsetof<Run>();
  memory.copy(start, entry.value, SUMMARY_BYTES);
  entry.value = start;
  r.isDeferred = true;
  cacheUnpin(r.dataBlock);
  r.dataBlock = 0;
}

/** Skips the block that `runNext` could not read; of an index, all blocks that it leads to. */
export function runSkipBlock(ptr: u32): void {
  const r = changetype<Run>(ptr);
  r.target = 0;
  if (r.stage >= STAGE_DATA) r.stage = STAGE_INDEX;
  else if (r.stage >= STAGE_PARTITION) leaveIndex(r);
  else leaveTable(r);
}

function leaveIndex(r: Run): void {
  const table = changetype<Table>(load<u32>(r.tables + (r.at << 2)));
  if (table.isPartitioned) r.stage = STAGE_TOP_LEVEL;
  else leaveTable(r);
}

function leaveTable(r: Run): void {
  r.at++;
  r.stage = STAGE_TABLE;
}

/** FOUND at an entry; END when the block has no more, or the entry is hidden. */
function nextEntry(r: Run): i32 {
  const tablePtr = load<u32>(r.tables + (r.at << 2));
  let code: i32;
  r.isDeferred = r.stage == STAGE_SUMMARY;
  if (r.isDeferred) {
    code = LSM_FOUND;
    r.target = 0;
    r.stage = STAGE_ENTRY;
  } else if (r.target != 0) {
    code = blockCursorSeek(r.data, r.target, r.targetLength);
    if (code != LSM_OUT_OF_MEMORY) r.target = 0;
  } else {
    code = blockCursorNext(r.data);
  }
  if (code == LSM_FOUND) {
    runDeferValue(changetype<u32>(r));
    const key = blockCursorKey(r.data);
    const length = blockCursorKeyLength(r.data);
    return isDropped(r.version, tablePtr, key, length) ? LSM_END : LSM_FOUND;
  }
  if (code == LSM_END) r.stage = STAGE_INDEX;
  if (code == LSM_CORRUPT) {
    return corrupt(changetype<Table>(tablePtr).number, r.offset);
  }
  return code;
}

function openTable(r: Run, table: Table): i32 {
  if (!table.isPartitioned) {
    return openIndex(r, table, table.indexOffset, table.indexStored, HEAT_META);
  }
  const block = cacheFind(table.number, table.indexOffset);
  if (block == 0) {
    return need(table.number, table.indexOffset, table.indexStored, HEAT_META);
  }
  if (!blockCursorSet(r.top, blockData(block), blockBytesOf(block))) {
    return corrupt(table.number, table.indexOffset);
  }
  cachePin(block);
  cacheUnpin(r.topBlock);
  r.topBlock = block;
  r.stage = STAGE_TOP_LEVEL;
  return LSM_FOUND;
}

function nextPartition(r: Run, table: Table): i32 {
  const code = nextHandle(r, table, r.top, table.indexOffset);
  if (code == LSM_FOUND) r.stage = STAGE_PARTITION;
  if (code == LSM_END) leaveTable(r);
  return code;
}

/** Opens an index partition, or the whole index of a table of format 1. */
function openIndex(r: Run, table: Table, offset: u32, stored: u32, heat: u32): i32 {
  const block = cacheFind(table.number, offset);
  if (block == 0) return need(table.number, offset, stored, heat);
  if (!blockCursorSet(r.index, blockData(block), blockBytesOf(block))) {
    return corrupt(table.number, offset);
  }
  cachePin(block);
  cacheUnpin(r.indexBlock);
  r.indexBlock = block;
  r.indexOffset = offset;
  r.stage = STAGE_INDEX;
  return LSM_FOUND;
}

function nextBlock(r: Run, table: Table): i32 {
  const code = nextHandle(r, table, r.index, r.indexOffset);
  if (code == LSM_END) leaveIndex(r);
  if (code != LSM_FOUND) return code;
  if (
    table.isPartitioned && bytesCompare(
        blockCursorKey(r.index),
        blockCursorKeyLength(r.index),
        blockCursorKey(r.top),
        blockCursorKeyLength(r.top),
      ) > 0
  ) return corrupt(table.number, r.indexOffset);
  const isSummarized = handleSummary != 0 && handleValueLength > r.summarizedAbove &&
    blockCursorSetSummary(r.data, r.index) == LSM_FOUND;
  r.stage = isSummarized ? STAGE_SUMMARY : STAGE_DATA;
  return LSM_FOUND;
}

/** Takes the next handle from the index block at `offset`, or the one for the target. */
function nextHandle(r: Run, table: Table, cursor: u32, offset: u32): i32 {
  const code = r.target == 0
    ? blockCursorNext(cursor)
    : blockCursorSeek(cursor, r.target, r.targetLength);
  // The block's last key is not below the target, so seeking must find an entry.
  if (code == LSM_OUT_OF_MEMORY || code == LSM_END && r.target == 0) return code;
  if (code != LSM_FOUND || !handleIsBefore(offset)) return corrupt(table.number, offset);
  r.offset = handleOffset;
  r.stored = handleStored;
  return LSM_FOUND;
}

function openBlock(r: Run, table: Table): i32 {
  const block = cacheFind(table.number, r.offset);
  if (block == 0) return need(table.number, r.offset, r.stored, r.heat);
  if (!blockCursorSet(r.data, blockData(block), blockBytesOf(block))) {
    return corrupt(table.number, r.offset);
  }
  cachePin(block);
  cacheUnpin(r.dataBlock);
  r.dataBlock = block;
  r.stage = STAGE_ENTRY;
  return LSM_FOUND;
}
