/**
 * Which tables there are: what look-ups and walks run on. The host makes a
 * version, adds tables to it, and never changes it after; it frees a version
 * when nothing runs on it, and a table when no version holds it.
 *
 *   version per level a buffer of u32 tables: level 0 the newest first, the
 *           others in order of their keys, which do not overlap
 *           drops: buffer of 20 bytes each: u32 number, from (ptr, length), to (ptr, length)
 *
 * A drop hides every key from `from` up to, not including, `to` in the tables
 * to which it has not been applied.
 */
import { alloc, free } from "../base/memory";
import {
  bufferData,
  bufferDelete,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferTake,
} from "../base/buffer";
import { rowsForget } from "./rows";
import { bytesCompare, bytesCopy } from "../base/bytes";
import { Table } from "./table";

export const LEVELS: u32 = 7;
const DROP_BYTES: u32 = 20;

/** An empty version; 0 when out of memory. */
export function versionNew(): u32 {
  const bytes = (LEVELS + 1) << 2;
  const version = alloc(bytes);
  if (version == 0) return 0;
  memory.fill(version, 0, bytes);
  for (let i: u32 = 0; i <= LEVELS; i++) {
    const buffer = bufferNew();
    if (buffer == 0) {
      versionFree(version);
      return 0;
    }
    store<u32>(version + (i << 2), buffer);
  }
  return version;
}

/** Frees a version, not its tables. */
export function versionFree(version: u32): void {
  rowsForget(version);
  const drops = versionDrops(version);
  if (drops != 0) {
    for (let i: u32 = 0; i < bufferLength(drops); i += DROP_BYTES) {
      free(load<u32>(bufferData(drops) + i, 4));
    }
  }
  for (let i: u32 = 0; i <= LEVELS; i++) {
    bufferDelete(load<u32>(version + (i << 2)));
  }
  free(version);
}

// @ts-ignore: decorator
@inline
export function versionLevel(version: u32, level: u32): u32 {
  return load<u32>(version + (level << 2));
}

// @ts-ignore: decorator
@inline
function versionDrops(version: u32): u32 {
  return load<u32>(version + (LEVELS << 2));
}

/** Adds a table behind those of its level; false when out of memory. */
export function versionAdd(version: u32, level: u32, table: u32): bool {
  const tables = versionLevel(version, level);
  if (!bufferReserve(tables, 4)) return false;
  store<u32>(bufferTake(tables, 4), table);
  return true;
}

/** Adds a drop; false when out of memory. */
export function versionAddDrop(
  version: u32,
  number: u32,
  from: u32,
  fromLength: u32,
  to: u32,
  toLength: u32,
): bool {
  const drops = versionDrops(version);
  if (!bufferReserve(drops, DROP_BYTES)) return false;
  const copy = alloc(fromLength + toLength);
  if (copy == 0) return false;
  bytesCopy(copy, from, fromLength);
  bytesCopy(copy + fromLength, to, toLength);
  const drop = bufferTake(drops, DROP_BYTES);
  store<u32>(drop, number);
  store<u32>(drop, copy, 4);
  store<u32>(drop, fromLength, 8);
  store<u32>(drop, copy + fromLength, 12);
  store<u32>(drop, toLength, 16);
  return true;
}

/** Whether a drop hides a key in a table. */
export function isDropped(
  version: u32,
  table: u32,
  key: u32,
  keyLength: u32,
): bool {
  const drops = versionDrops(version);
  const end = bufferData(drops) + bufferLength(drops);
  const applied = changetype<Table>(table).dropsApplied;
  for (let drop = bufferData(drops); drop != end; drop += DROP_BYTES) {
    if (
      load<u32>(drop) > applied &&
      bytesCompare(load<u32>(drop, 4), load<u32>(drop, 8), key, keyLength) <=
        0 &&
      bytesCompare(key, keyLength, load<u32>(drop, 12), load<u32>(drop, 16)) < 0
    ) return true;
  }
  return false;
}

/** Index of the first table, of a list in order, whose last key is not below `key`. */
export function findTable(
  tables: u32,
  count: u32,
  key: u32,
  keyLength: u32,
): u32 {
  let low: u32 = 0;
  let high = count;
  while (low < high) {
    const middle = low + high >> 1;
    const t = changetype<Table>(load<u32>(tables + (middle << 2)));
    if (bytesCompare(t.last, t.lastLength, key, keyLength) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
