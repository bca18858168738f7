/**
 * Walks over a sorted run: one table, or the tables of a level one after the
 * other. While `runNext` has not found the next entry, there is none to look at.
 */
import { alloc, free } from "../base/memory";
import {
  BlockCursor,
  blockCursorFree,
  blockCursorKey,
  blockCursorKeyLength,
  blockCursorNew,
  blockCursorNext,
  blockCursorSeek,
  blockCursorSet,
} from "./block";
import {
  blockBytesOf,
  blockData,
  cacheFind,
  cachePin,
  cacheUnpin,
} from "./cache";
import { handleOffset, handleRead, handleStored } from "./lookup";
import {
  corrupt,
  HEAT_META,
  LSM_CORRUPT,
  LSM_END,
  LSM_FOUND,
  LSM_OUT_OF_MEMORY,
  need,
} from "./status";
import { findTable, isDropped, Table } from "./version";

const STAGE_TABLE: u32 = 0;
const STAGE_INDEX: u32 = 1;
const STAGE_DATA: u32 = 2;
const STAGE_ENTRY: u32 = 3;

@unmanaged
class Run {
  version: u32;
  /** Address of the tables, u32 each, which belong to the version. */
  tables: u32;
  count: u32;
  at: u32;
  stage: u32;
  /** Pinned, as is `dataBlock`. */
  indexBlock: u32;
  dataBlock: u32;
  index: u32;
  data: u32;
  offset: u32;
  stored: u32;
  heat: u32;
  /** The key that is sought, or no address; it belongs to the caller. */
  target: u32;
  targetLength: u32;
}

/** A walk over tables; 0 when out of memory. Data blocks enter the cache with `heat`. */
export function runNew(
  version: u32,
  tables: u32,
  count: u32,
  heat: u32,
): u32 {
  const ptr = alloc(offsetof<Run>());
  if (ptr == 0) return 0;
  memory.fill(ptr, 0, offsetof<Run>());
  const r = changetype<Run>(ptr);
  r.version = version;
  r.tables = tables;
  r.count = count;
  r.heat = heat;
  r.index = blockCursorNew();
  r.data = blockCursorNew();
  if (r.index == 0 || r.data == 0) {
    runFree(ptr);
    return 0;
  }
  return ptr;
}

export function runFree(ptr: u32): void {
  const r = changetype<Run>(ptr);
  cacheUnpin(r.indexBlock);
  cacheUnpin(r.dataBlock);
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
    if (r.stage == STAGE_ENTRY) {
      code = nextEntry(r);
    } else if (r.at == r.count) {
      return LSM_END;
    } else {
      const table = changetype<Table>(load<u32>(r.tables + (r.at << 2)));
      if (r.stage == STAGE_TABLE) code = openTable(r, table);
      else if (r.stage == STAGE_INDEX) code = nextBlock(r, table);
      else code = openBlock(r, table);
      if (code == LSM_FOUND) continue;
    }
    if (code == LSM_END) continue;
    return code;
  }
}

/** Skips the block that `runNext` could not read; the rest of the table if that is its index. */
export function runSkipBlock(ptr: u32): void {
  const r = changetype<Run>(ptr);
  r.target = 0;
  if (r.stage == STAGE_DATA || r.stage == STAGE_ENTRY) {
    r.stage = STAGE_INDEX;
  } else {
    r.at++;
    r.stage = STAGE_TABLE;
  }
}

/** FOUND at an entry; END when the block has no more, or the entry is hidden. */
function nextEntry(r: Run): i32 {
  const tablePtr = load<u32>(r.tables + (r.at << 2));
  let code: i32;
  if (r.target != 0) {
    code = blockCursorSeek(r.data, r.target, r.targetLength);
    if (code != LSM_OUT_OF_MEMORY) r.target = 0;
  } else {
    code = blockCursorNext(r.data);
  }
  if (code == LSM_FOUND) {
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
  const block = cacheFind(table.number, table.indexOffset);
  if (block == 0) {
    return need(table.number, table.indexOffset, table.indexStored, HEAT_META);
  }
  if (!blockCursorSet(r.index, blockData(block), blockBytesOf(block))) {
    return corrupt(table.number, table.indexOffset);
  }
  cachePin(block);
  cacheUnpin(r.indexBlock);
  r.indexBlock = block;
  r.stage = STAGE_INDEX;
  if (r.target == 0) return LSM_FOUND;
  const code = blockCursorSeek(r.index, r.target, r.targetLength);
  // The last key of the table is not below the target, so there is a block.
  return code == LSM_FOUND ? takeHandle(r, table) : code == LSM_OUT_OF_MEMORY
    ? code
    : corrupt(table.number, table.indexOffset);
}

function nextBlock(r: Run, table: Table): i32 {
  const code = blockCursorNext(r.index);
  if (code == LSM_FOUND) return takeHandle(r, table);
  if (code == LSM_END) {
    r.at++;
    r.stage = STAGE_TABLE;
    return LSM_FOUND;
  }
  return code == LSM_CORRUPT ? corrupt(table.number, table.indexOffset) : code;
}

function takeHandle(r: Run, table: Table): i32 {
  const cursor = changetype<BlockCursor>(r.index);
  if (!handleRead(cursor.value, cursor.valueLength)) {
    return corrupt(table.number, table.indexOffset);
  }
  r.offset = handleOffset;
  r.stored = handleStored;
  r.stage = STAGE_DATA;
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
