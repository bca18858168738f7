/**
 * Results of the store's operations, and details that they leave here. The numbers
 * are part of the ABI.
 *
 * Nothing here reads files. An operation that needs a block which is not in
 * the cache returns NEED and says which; the host reads it, admits it to the
 * cache and calls again. Each operation goes on where it stopped.
 */

export const LSM_END: i32 = 0;
export const LSM_FOUND: i32 = 1;
/** The key was deleted, and says so until nothing older is left below. */
export const LSM_TOMBSTONE: i32 = 2;
/** A writer holds enough bytes to be worth a write. */
export const LSM_OUTPUT: i32 = 3;
/** The table is large enough: finish it, begin another, call again. */
export const LSM_SPLIT: i32 = 4;
/** The slice is used up. */
export const LSM_BUDGET: i32 = 5;
/** The key is a plain string (fingerprints.ts), whose value was not read. */
export const LSM_PRESENT: i32 = 6;
export const LSM_OUT_OF_MEMORY: i32 = -1;
export const LSM_NEED: i32 = -2;
/** A block does not hold what it must; `failedTable` and `failedOffset` say which. */
export const LSM_CORRUPT: i32 = -3;
/** A key was added that is not above the one before. */
export const LSM_DISORDER: i32 = -4;
/** An entry is larger than a table may hold. */
export const LSM_TOO_LARGE: i32 = -5;

/** The priority of a block in the cache. Those from HEAT_PARTITION up outlive the others. */
export const HEAT_SCAN: u32 = 0;
export const HEAT_DATA: u32 = 1;
/** A partition of a filter or an index. */
export const HEAT_PARTITION: u32 = 2;
/** A block that every lookup in its table needs: a top-level index, or a whole filter or index. */
export const HEAT_META: u32 = 3;
/** A partition of fingerprints. These get the room that all other blocks leave. */
export const HEAT_FINGERPRINTS: u32 = 4;

let table: u32 = 0;
let offset: u32 = 0;
let length: u32 = 0;
let heat: u32 = 0;

/** Notes the block that is missing and returns NEED. */
export function need(
  ofTable: u32,
  atOffset: u32,
  storedBytes: u32,
  withHeat: u32,
): i32 {
  table = ofTable;
  offset = atOffset;
  length = storedBytes;
  heat = withHeat;
  return LSM_NEED;
}

/** After NEED: the number of the table. */
export function neededTable(): u32 {
  return table;
}

export function neededOffset(): u32 {
  return offset;
}

/** Bytes to read, the trailer's included. */
export function neededLength(): u32 {
  return length;
}

export function neededHeat(): u32 {
  return heat;
}

let badTable: u32 = 0;
let badOffset: u32 = 0;

/** Notes the block that is not sound and returns CORRUPT. */
export function corrupt(inTable: u32, atOffset: u32): i32 {
  badTable = inTable;
  badOffset = atOffset;
  return LSM_CORRUPT;
}

export function failedTable(): u32 {
  return badTable;
}

export function failedOffset(): u32 {
  return badOffset;
}
