/**
 * A linear hash table (Litwin) of segments: the second tier's keys of one database, or in
 * a cluster of one slot. It splits or merges one segment at a time. A hash has the same
 * low bits here as in the first tier's dict, so one cursor serves both.
 *
 * Descriptors never move. They lie in chunks of 1, 1, 2, 4 … 512, and then of 1,024.
 */
import { allocBuffer, free, resizeBuffer, usableSize } from "../base/memory";
import { buildBegin, buildEnd, buildFrom, Segment, SEGMENT_BYTES, segmentClear } from "./segment";

@unmanaged
export class Table {
  /** The addresses of the chunks, u32 each. */
  chunks: u32;
  segments: u32;
  /** The sums over its segments. */
  bytes: u64;
  /** The same with the blocks of the records, as if nothing were compressed. */
  valueBytes: u64;
  count: u32;
  hashSlot: u32;
}

/** A table grows when the mean segment has more records or more bytes. */
const RECORDS_MEAN: u64 = INVARIANTS ? 4 : 28;
const BYTES_MEAN: u64 = 2048;

const CHUNK_SHIFT: u32 = 10;
const CHUNK_SEGMENTS: u32 = 1 << CHUNK_SHIFT;

// @ts-ignore: decorator
@inline
function chunkOf(index: u32): u32 {
  return index < CHUNK_SEGMENTS ? 32 - clz(index) : CHUNK_SHIFT + (index >> CHUNK_SHIFT);
}

/** The index within its chunk. */
// @ts-ignore: decorator
@inline
function placeOf(index: u32): u32 {
  return index & (index < CHUNK_SEGMENTS ? <u32>0x7fffffff >> clz(index | 1) : CHUNK_SEGMENTS - 1);
}

// @ts-ignore: decorator
@inline
export function segmentAt(table: Table, index: u32): Segment {
  return changetype<Segment>(load<u32>(table.chunks + (chunkOf(index) << 2)) + placeOf(index) * SEGMENT_BYTES);
}

/** The bits of a hash that choose its segment. */
// @ts-ignore: decorator
@inline
export function maskOf(table: Table, hash: u32): u32 {
  const wide = <u32>0xffffffff >> clz(table.segments);
  const isSplit = (hash & wide >> 1) < (table.segments & wide >> 1);
  return isSplit ? wide : wide >> 1;
}

// @ts-ignore: decorator
@inline
export function segmentOf(table: Table, hash: u64): Segment {
  return segmentAt(table, <u32>hash & maskOf(table, <u32>hash));
}

/** Adds an empty segment at the end; false when out of memory. */
function append(table: Table): bool {
  const index = table.segments;
  if (placeOf(index) == 0) {
    const offset = chunkOf(index) << 2;
    if (table.chunks == 0 || offset >= usableSize(table.chunks)) {
      const chunks = resizeBuffer(table.chunks, max<u32>(offset << 1, 32));
      if (chunks == 0) return false;
      table.chunks = chunks;
    }
    const chunk = allocBuffer(min<u32>(max<u32>(index, 1), CHUNK_SEGMENTS) * SEGMENT_BYTES);
    if (chunk == 0) return false;
    store<u32>(table.chunks + offset, chunk);
  }
  const segment = segmentAt(table, table.segments++);
  memory.fill(changetype<u32>(segment), 0, SEGMENT_BYTES);
  segment.hashSlot = <u16>table.hashSlot;
  return true;
}

/** Drops the last segment with its records, and frees the table with the only one. */
export function tableDropLast(table: Table, index: u32): void {
  const last = segmentAt(table, --table.segments);
  segmentClear(last, index);
  if (placeOf(table.segments) == 0) free(changetype<u32>(last));
  if (table.segments == 0) tableFree(table);
}

function tableFree(table: Table): void {
  free(table.chunks);
  free(changetype<u32>(table));
}

/** A table of one empty segment; 0 when out of memory. */
export function tableNew(hashSlot: u32): u32 {
  const block = allocBuffer(offsetof<Table>());
  if (block == 0) return 0;
  memory.fill(block, 0, offsetof<Table>());
  const table = changetype<Table>(block);
  table.hashSlot = hashSlot;
  if (append(table)) return block;
  tableFree(table);
  return 0;
}

/** The segment from which the one at an index above 0 is split off. */
function buddyOf(table: Table, index: u32): Segment {
  return segmentAt(table, index & 0x7fffffff >> clz(index));
}

function isOverloaded(table: Table, segments: u32): bool {
  return <u64>table.count > RECORDS_MEAN * segments || table.bytes > BYTES_MEAN * segments && table.count > segments;
}

/** Splits a segment if the table is overloaded and there is memory. `index` is the expiry index. */
export function tableGrow(table: Table, index: u32): void {
  const at = table.segments;
  if (!isOverloaded(table, at) || !append(table)) return;
  const buddy = buddyOf(table, at);
  const bit: u32 = 0x80000000 >> clz(at);
  const isSplit = buildBegin(buddy.bytes) && buildFrom(buddy, bit, bit) && buildEnd(segmentAt(table, at), index) &&
    buildBegin(buddy.bytes) && buildFrom(buddy, bit, 0) && buildEnd(buddy, index);
  if (!isSplit) tableDropLast(table, index);
}

/** Merges two segments if the table is less than half loaded and there is memory; true if it has. */
export function tableShrink(table: Table, index: u32): bool {
  const at = table.segments - 1;
  if (at == 0 || isOverloaded(table, at >> 1)) return false;
  const last = segmentAt(table, at);
  const buddy = buddyOf(table, at);
  const isMerged = last.count == 0 ||
    buildBegin(buddy.bytes + last.bytes) && buildFrom(buddy, 0, 0) && buildFrom(last, 0, 0) && buildEnd(buddy, index);
  if (isMerged) tableDropLast(table, index);
  return isMerged;
}
