/**
 * Looks one key up in a version: level 0 from the newest table on, then one
 * table a level. Where it stands is kept, so that after NEED it goes on with
 * the block it asked for, however small the cache.
 */
import { alloc, free } from "../base/memory";
import { bytesCompare, bytesCopy, keepLoads } from "../base/bytes";
import {
  bufferData,
  bufferLength,
} from "../base/buffer";
import { xxh64 } from "../base/xxh64";
import {
  BlockCursor,
  blockCursorFind,
  blockCursorNew,
  blockCursorSet,
  handleIsBefore,
  handleOffset,
  handleStored,
  indexCursorNew,
} from "./block";
import {
  blockBytesOf,
  blockData,
  cacheFind,
  cacheFindInSlot,
  cachePeekSlot,
  cachePin,
  cacheUnpin,
} from "./cache";
import {
  FILTER_SEED,
  filterIsSound,
  filterLineIndex,
  filterLineMayHold,
  filterMayHold,
  LINE_BYTES,
  PARTITION_LINES,
} from "./filter";
import { partitionHas } from "./fingerprints";
import { Row, rowAdd, rowNew, rowTake, rowValue } from "./rows";
import {
  corrupt,
  HEAT_DATA,
  HEAT_META,
  HEAT_PARTITION,
  LSM_CORRUPT,
  LSM_END,
  LSM_FOUND,
  LSM_PRESENT,
  LSM_TOMBSTONE,
  need,
} from "./status";
import { foundFingerprints, Table, tableFillFilterSlot, tableFilterSlot, tableFindFingerprints } from "./table";
import { findTable, isDropped, LEVELS, versionLevel } from "./version";

const STAGE_TABLE: u32 = 0;
const STAGE_FILTER: u32 = 1;
const STAGE_INDEX: u32 = 2;
const STAGE_PARTITION: u32 = 3;
const STAGE_DATA: u32 = 4;
const STAGE_FINGERPRINTS: u32 = 5;

@unmanaged
class Lookup {
  /** The hash of the key for partitioned filters. */
  hash: u64;
  /** A bit for each of the first tables of level 0 whose filter has ruled the key out. */
  ruledOut: u64;
  version: u32;
  keyLength: u32;
  stage: u32;
  level: u32;
  /** In level 0, the table to look at next. */
  index: u32;
  table: u32;
  /** The index partition or data block to look at next. */
  offset: u32;
  stored: u32;
  /** Pinned: where the value is. */
  block: u32;
  value: u32;
  valueLength: u32;
  /** The result of an earlier look-up of the key, or 0. */
  row: u32;
  /** Whether PRESENT will do for a plain string. */
  takesPresent: bool;
}

let lookups: u64 = 0;

/** The look-ups so far that have found no row. */
export function lookupCount(): f64 {
  return <f64>lookups;
}

let filterChecks: u64 = 0;
let filterNegatives: u64 = 0;
let filterWrong: u64 = 0;

/** How often a filter was asked. */
export function lookupFilterChecks(): f64 {
  return <f64>filterChecks;
}

/** How often it spared a look into the table. */
export function lookupFilterNegatives(): f64 {
  return <f64>filterNegatives;
}

/** How often it did not, though the key was not there. */
export function lookupFilterWrong(): f64 {
  return <f64>filterWrong;
}

/** The cursors of all look-ups: none keeps them from one call to the next. */
let cursor: u32 = 0;
let indexCursor: u32 = 0;

/** Sets look-ups up; false when out of memory. */
export function lookupInit(): bool {
  cursor = blockCursorNew();
  indexCursor = indexCursorNew();
  return cursor != 0 && indexCursor != 0;
}

/** A look-up of a key, which is copied; 0 when out of memory. The version must stay. */
export function lookupNew(version: u32, key: u32, keyLength: u32, takesPresent: bool): u32 {
  const ptr = alloc(offsetof<Lookup>() + keyLength);
  if (ptr == 0) return 0;
  memory.fill(ptr, 0, offsetof<Lookup>());
  const op = changetype<Lookup>(ptr);
  op.version = version;
  op.keyLength = keyLength;
  op.hash = xxh64(key, keyLength, FILTER_SEED);
  bytesCopy(ptr + offsetof<Lookup>(), key, keyLength);
  op.row = rowTake(version, <u32>op.hash, key, keyLength);
  op.takesPresent = takesPresent;
  if (op.row != 0 && !takesPresent && changetype<Row>(op.row).code == LSM_PRESENT) {
    free(op.row);
    op.row = 0;
  }
  if (op.row != 0) return ptr;
  lookups++;
  askLevel0(op);
  return ptr;
}

const ASKED_TABLES_MAX: u32 = 64;
/** The key's line in the filter of each of those; 0 if it is not in the cache. */
const lines: u32 = <u32>memory.data(ASKED_TABLES_MAX << 2, 4);

/** Asks the cached filters of level 0. All lines are loaded first, so that the CPU's cache misses overlap. */
function askLevel0(op: Lookup): void {
  const tables = bufferData(versionLevel(op.version, 0));
  const count = min<u32>(bufferLength(versionLevel(op.version, 0)) >> 2, ASKED_TABLES_MAX);
  let sum: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const table = changetype<Table>(load<u32>(tables + (i << 2)));
    const index = filterLineIndex(op.hash, table.filterLines);
    const block = table.filterLines == 0 ? 0 : cachePeekSlot(tableFilterSlot(table, index / PARTITION_LINES));
    const line = block == 0 ? 0 : blockData(block) + index % PARTITION_LINES * LINE_BYTES;
    store<u32>(lines + (i << 2), line);
    sum += load<u8>(line) + load<u8>(line, LINE_BYTES - 1);
  }
  keepLoads(sum);
  for (let i: u32 = 0; i < count; i++) {
    const table = changetype<Table>(load<u32>(tables + (i << 2)));
    const line = load<u32>(lines + (i << 2));
    if (line == 0 || filterLineMayHold(line, op.hash, table.filterProbes)) continue;
    cacheFindInSlot(tableFilterSlot(table, filterLineIndex(op.hash, table.filterLines) / PARTITION_LINES));
    op.ruledOut |= <u64>1 << i;
    filterChecks++;
    filterNegatives++;
  }
}

/** Ends a look-up; its value is gone. */
export function lookupFree(ptr: u32): void {
  cacheUnpin(changetype<Lookup>(ptr).block);
  free(changetype<Lookup>(ptr).row);
  free(ptr);
}

/** Leaves the row that has answered a look-up, if one has, for the next. Its value may then be gone. */
export function lookupLeaveRow(ptr: u32): void {
  const op = changetype<Lookup>(ptr);
  if (op.row != 0) rowAdd(op.row);
  op.row = 0;
}

/** Keeps the result of `lookupRun`, which is FOUND, PRESENT, TOMBSTONE or END, for the next look-up of the key (rows.ts). */
export function lookupKeep(ptr: u32, code: i32): void {
  const op = changetype<Lookup>(ptr);
  const key = ptr + offsetof<Lookup>();
  if (op.row == 0) op.row = rowNew(op.version, <u32>op.hash, code, key, op.keyLength, op.value, op.valueLength);
  lookupLeaveRow(ptr);
}

export function lookupValue(ptr: u32): u32 {
  return changetype<Lookup>(ptr).value;
}

export function lookupValueLength(ptr: u32): u32 {
  return changetype<Lookup>(ptr).valueLength;
}

/** FOUND, PRESENT, TOMBSTONE, END (in no table), NEED, CORRUPT or OUT_OF_MEMORY. */
export function lookupRun(ptr: u32): i32 {
  const op = changetype<Lookup>(ptr);
  if (op.row != 0) {
    op.value = rowValue(op.row);
    op.valueLength = changetype<Row>(op.row).valueLength;
    return changetype<Row>(op.row).code;
  }
  const key = ptr + offsetof<Lookup>();
  while (true) {
    if (op.stage == STAGE_TABLE && !nextTable(op, key)) return LSM_END;
    const table = changetype<Table>(op.table);
    if (op.stage == STAGE_FILTER) {
      const code = table.isPartitioned ? askPartition(op, table) : askFilter(op, table, key);
      if (code == LSM_END) continue;
      if (code != LSM_FOUND) return code;
    }
    if (op.stage == STAGE_FINGERPRINTS) {
      const code = tableFindFingerprints(table, filterLineIndex(op.hash, table.fingerprintPartitions));
      if (code != LSM_FOUND) return code;
      if (partitionHas(foundFingerprints, key, op.keyLength)) return LSM_PRESENT;
      op.stage = STAGE_INDEX;
    }
    if (op.stage == STAGE_INDEX) {
      const code = findHandle(op, table, key, table.indexOffset, table.indexStored, HEAT_META);
      if (code != LSM_FOUND) return code;
      op.stage = table.isPartitioned ? STAGE_PARTITION : STAGE_DATA;
    }
    if (op.stage == STAGE_PARTITION) {
      const code = findHandle(op, table, key, op.offset, op.stored, HEAT_PARTITION);
      if (code != LSM_FOUND) return code;
      op.stage = STAGE_DATA;
    }
    const code = findEntry(op, table, key);
    if (code != LSM_END) return code;
  }
}

/** After NEED of a block that cannot be read: true if that is a filter or has fingerprints, which the look-up then does without. */
export function lookupSkipFilter(ptr: u32): bool {
  const op = changetype<Lookup>(ptr);
  if (op.stage == STAGE_FILTER) changetype<Table>(op.table).usesFilter = false;
  else if (op.stage == STAGE_FINGERPRINTS) changetype<Table>(op.table).usesFingerprints = false;
  else return false;
  op.stage = STAGE_INDEX;
  return true;
}

/** Goes to the next table that may hold the key; false when there is none. */
function nextTable(op: Lookup, key: u32): bool {
  while (true) {
    if (op.level == LEVELS) return false;
    const tables = versionLevel(op.version, op.level);
    const count = bufferLength(tables) >> 2;
    if (op.level == 0 && op.index < ASKED_TABLES_MAX) op.index += <u32>ctz(~(op.ruledOut >> op.index));
    let index = op.index;
    if (op.level != 0) {
      index = findTable(bufferData(tables), count, key, op.keyLength);
    }
    if (op.level != 0 || index + 1 >= count) {
      op.level++;
      op.index = 0;
    } else {
      op.index++;
    }
    if (index >= count) continue;
    const ptr = load<u32>(bufferData(tables) + (index << 2));
    const t = changetype<Table>(ptr);
    if (
      bytesCompare(key, op.keyLength, t.first, t.firstLength) < 0 ||
      bytesCompare(key, op.keyLength, t.last, t.lastLength) > 0 ||
      isDropped(op.version, ptr, key, op.keyLength)
    ) continue;
    op.table = ptr;
    op.stage = t.usesFilter ? STAGE_FILTER : STAGE_INDEX;
    return true;
  }
}

/** Asks a partitioned filter; END when the key is not in the table. */
function askPartition(op: Lookup, table: Table): i32 {
  const index = filterLineIndex(op.hash, table.filterLines);
  const partition = index / PARTITION_LINES;
  const slot = tableFilterSlot(table, partition);
  let block = cacheFindInSlot(slot);
  if (block == 0) {
    const code = tableFillFilterSlot(table, partition);
    if (code != LSM_FOUND) return code;
    block = load<u32>(slot);
  }
  const line = blockData(block) + index % PARTITION_LINES * LINE_BYTES;
  return takeAnswer(op, filterLineMayHold(line, op.hash, table.filterProbes));
}

/** Asks a filter that is one block; END when the key is not in the table. */
function askFilter(op: Lookup, table: Table, key: u32): i32 {
  const block = cacheFind(table.number, table.filterOffset);
  if (block == 0) {
    return need(
      table.number,
      table.filterOffset,
      table.filterStored,
      HEAT_META,
    );
  }
  if (!filterIsSound(blockData(block), blockBytesOf(block))) {
    return corrupt(table.number, table.filterOffset);
  }
  return takeAnswer(op, filterMayHold(blockData(block), key, op.keyLength));
}

function takeAnswer(op: Lookup, mayHold: bool): i32 {
  filterChecks++;
  if (mayHold) {
    op.stage = op.takesPresent && changetype<Table>(op.table).usesFingerprints ? STAGE_FINGERPRINTS : STAGE_INDEX;
    return LSM_FOUND;
  }
  filterNegatives++;
  op.stage = STAGE_TABLE;
  return LSM_END;
}

/** Finds in a block of the index the partition or data block that would hold the key. */
function findHandle(op: Lookup, table: Table, key: u32, offset: u32, stored: u32, heat: u32): i32 {
  const block = cacheFind(table.number, offset);
  if (block == 0) return need(table.number, offset, stored, heat);
  // The key is not above the last of the table or partition, so there must be an entry.
  if (
    !blockCursorSet(indexCursor, blockData(block), blockBytesOf(block)) ||
    blockCursorFind(indexCursor, key, op.keyLength) != LSM_FOUND || !handleIsBefore(offset)
  ) return corrupt(table.number, offset);
  op.offset = handleOffset;
  op.stored = handleStored;
  return LSM_FOUND;
}

/** END when the key is not in the block. */
function findEntry(op: Lookup, table: Table, key: u32): i32 {
  const block = cacheFind(table.number, op.offset);
  if (block == 0) return need(table.number, op.offset, op.stored, HEAT_DATA);
  if (!blockCursorSet(cursor, blockData(block), blockBytesOf(block))) {
    return corrupt(table.number, op.offset);
  }
  const code = blockCursorFind(cursor, key, op.keyLength);
  if (code == LSM_CORRUPT) return corrupt(table.number, op.offset);
  const found = changetype<BlockCursor>(cursor);
  if (code == LSM_FOUND && found.isExact) {
    cachePin(block);
    op.block = block;
    op.value = found.value;
    op.valueLength = found.valueLength;
    return found.deleted ? LSM_TOMBSTONE : LSM_FOUND;
  }
  if (table.usesFilter) filterWrong++;
  op.stage = STAGE_TABLE;
  return LSM_END;
}
