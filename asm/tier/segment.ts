/**
 * A segment: the records of one bucket of the second tier's hash table, as a slotted page
 * in one block. Slots grow from the front of the block, and records from its end.
 *
 *   slot, u32   bits 0-22 distance of the record from the end   bit 23 the record is dead
 *               bits 24-31 the top byte of its hash
 *
 * A lookup copies the slots and then one record. A dead record's place is taken by the
 * next one of its length, or given up when the segment is rebuilt.
 *
 * A segment of which something expires stands in an expiry index (keyspace/expires.ts),
 * possibly too early, but never too late.
 */
import { bufferData, bufferReserve } from "../base/buffer";
import { bytesEqual, CACHE_LINE_BYTES } from "../base/bytes";
import { entryKey, entryKeyLength } from "../keyspace/entry";
import { expiresAddAt, expiresRemoveAt, expiresReserve, expiresUpdateAt, expiresWhenAt } from "../keyspace/expires";
import {
  blockCapacity,
  blockFree,
  blockIsSparse,
  blockPrefetch,
  blockRead,
  blockRenew,
  blockRoomFor,
  blockWrite,
} from "./blocks";
import { recordDue, recordHash } from "./record";

/** A descriptor. Its address is the handle of the block, and its node in the expiry index. */
@unmanaged
export class Segment {
  handle: u64;
  /** Live records, and their bytes with their slots. */
  count: u16;
  slots: u16;
  bytes: u32;
  /** Where an entry has its place in the expiry index; meaningless unless `isScheduled`. */
  place: u32;
  /** The hash slot of its keys, in a cluster. */
  hashSlot: u16;
  isScheduled: bool;
}

export const SEGMENT_BYTES: u32 = 24;
export const NEVER: i64 = i64.MAX_VALUE;

const DEAD: u32 = 1 << 23;
const DISTANCE: u32 = DEAD - 1;
const TAG: u32 = 0xff000000;
/** Both are far above what a uniform hash gives a segment. */
const SLOTS_MAX: u32 = 1024;
const BYTES_MAX: u32 = 1 << 22;
/** A segment of longer records gets no room to grow, because the next would not fit it. */
const SHORT_RECORD_BYTES_MAX: u32 = 256;
/** The processor itself prefetches the rest of a longer record. */
const PREFETCHED_BYTES_MAX: u32 = 6 * CACHE_LINE_BYTES;

/** The slots of `loaded`, with a word of 0 before them. */
const slots: u32 = <u32>memory.data(SLOTS_MAX * 4 + 32, 16) + 16;
let loaded: u32 = 0;

/** A copy of the block that is rebuilt from, and the slots and records of the result. */
const source: u32 = <u32>memory.data(16, 8);
const builtSlots: u32 = <u32>memory.data(SLOTS_MAX * 4, 8);
const built: u32 = <u32>memory.data(16, 8);
let builtEnd: u32 = 0;
let builtCount: u32 = 0;
let builtBytes: u32 = 0;
let builtDue: i64 = 0;

// @ts-ignore: decorator
@inline
function address(segment: Segment): u32 {
  return changetype<u32>(segment);
}

// @ts-ignore: decorator
@inline
function distanceAt(index: u32): u32 {
  return load<u32>(slots + (index << 2)) & DISTANCE;
}

/** Copies the slots of a segment here, for the functions that take an index. */
export function segmentLoad(segment: Segment): void {
  if (loaded == address(segment)) return;
  loaded = address(segment);
  blockRead(loaded, 0, slots, <u32>segment.slots << 2);
}

// @ts-ignore: decorator
@inline
export function slotIsLive(index: u32): bool {
  return (load<u32>(slots + (index << 2)) & DEAD) == 0;
}

/** The bytes of a slot's record. */
// @ts-ignore: decorator
@inline
export function slotLength(index: u32): u32 {
  return distanceAt(index) - distanceAt(index - 1);
}

/** Copies a record of the loaded segment. */
export function slotRead(index: u32, to: u32): void {
  blockRead(loaded, blockCapacity(loaded) - distanceAt(index), to, slotLength(index));
}

/** Overwrites the beginning of a record of the loaded segment. */
export function slotUpdate(index: u32, from: u32, length: u32): void {
  blockWrite(loaded, blockCapacity(loaded) - distanceAt(index), from, length);
}

/** The first slot from `index` on whose bits under `mask` are `wanted`; `count` or more if there is none. */
// @ts-ignore: decorator
@inline
function nextMatch(index: u32, count: u32, mask: u32, wanted: u32): u32 {
  for (; index < count; index += 4) {
    const words = v128.and(v128.load(slots + (index << 2)), i32x4.splat(mask));
    const matches = <u32>i32x4.bitmask(i32x4.eq(words, i32x4.splat(wanted)));
    if (matches != 0) return index + ctz(matches);
  }
  return count;
}

/** The slot of a key, whose record is copied to `to`; -1 if there is none. A `key` of 0 is any with this hash. */
export function segmentFind(segment: Segment, key: u32, length: u32, hash: u64, to: u32): i32 {
  if (segment.count == 0) return -1;
  segmentLoad(segment);
  const count = <u32>segment.slots;
  for (let i: u32 = 0; (i = nextMatch(i, count, TAG | DEAD, <u32>(hash >> 32) & TAG)) < count; i++) {
    slotRead(i, to);
    const isFound = key == 0
      ? recordHash(to) == hash
      : entryKeyLength(to) == length && bytesEqual(entryKey(to), key, length);
    if (isFound) return <i32>i;
  }
  return -1;
}

/** Notes the cache lines of the first two records with the tag of a hash for prefetching. */
export function segmentPrefetchRecord(segment: Segment, hash: u64): void {
  segmentLoad(segment);
  const count = <u32>segment.slots;
  const capacity = blockCapacity(loaded);
  for (let i: u32 = 0, left = 2; left != 0; i++, left--) {
    i = nextMatch(i, count, TAG | DEAD, <u32>(hash >> 32) & TAG);
    if (i >= count) return;
    const last = capacity - distanceAt(i - 1) - 1;
    const start = capacity - distanceAt(i);
    for (let at = start; at < min<u32>(last, start + PREFETCHED_BYTES_MAX); at += CACHE_LINE_BYTES) blockPrefetch(loaded, at);
    blockPrefetch(loaded, last);
  }
}

function slotWrite(index: u32, word: u32): void {
  store<u32>(slots + (index << 2), word);
  blockWrite(loaded, index << 2, slots + (index << 2), 4);
}

/** Marks a record as dead. */
export function segmentRemove(segment: Segment, index: u32): void {
  segmentLoad(segment);
  segment.count--;
  segment.bytes -= slotLength(index) + 4;
  slotWrite(index, load<u32>(slots + (index << 2)) | DEAD);
}

/** Adds a record whose key is not there; false when out of memory, nothing changed. */
export function segmentAdd(segment: Segment, index: u32, record: u32, length: u32, hash: u64): bool {
  const dueMs = recordDue(record);
  if (dueMs != NEVER && !segment.isScheduled && !expiresReserve(index)) return false;
  const tag = <u32>(hash >> 32) & TAG;
  segmentLoad(segment);
  const count = <u32>segment.slots;
  let at: u32 = segment.count == segment.slots ? count : 0;
  while ((at = nextMatch(at, count, DEAD, DEAD)) < count && slotLength(at) != length) at++;
  at = min<u32>(at, count);
  const distance = distanceAt(at - 1) + length;
  const capacity = blockCapacity(loaded);
  if (at == count && (distance + (count + 1 << 2) > capacity || count == SLOTS_MAX)) {
    if (!buildBegin(segment.bytes + length) || !buildFrom(segment, 0, 0)) return false;
    return buildAdd(record, length, tag) && buildEnd(segment, index);
  }
  blockWrite(loaded, capacity - distance, record, length);
  slotWrite(at, tag | distance);
  if (at == count) segment.slots++;
  segment.count++;
  segment.bytes += length + 4;
  if (dueMs != NEVER && (!segment.isScheduled || dueMs < expiresWhenAt(index, segment.place))) {
    segmentSchedule(segment, index, dueMs);
  }
  return true;
}

/** Sets the time of a segment in the expiry index, which must have room for it. */
export function segmentSchedule(segment: Segment, index: u32, dueMs: i64): void {
  if (!segment.isScheduled) {
    if (dueMs != NEVER) expiresAddAt(index, address(segment), dueMs);
  } else if (dueMs == NEVER) expiresRemoveAt(index, segment.place);
  else expiresUpdateAt(index, segment.place, address(segment), dueMs);
  segment.isScheduled = dueMs != NEVER;
}

/** Empties a segment. The blocks of its records are the caller's. */
export function segmentClear(segment: Segment, index: u32): void {
  segmentSchedule(segment, index, NEVER);
  blockFree(address(segment));
  segment.count = segment.slots = 0;
  segment.bytes = 0;
  loaded = 0;
}

/** Gives back the space of dead records, if there is much of it. */
export function segmentTrim(segment: Segment, index: u32): void {
  if (segment.count == 0) segmentClear(segment, index);
  else if (blockIsSparse(address(segment), segment.bytes)) {
    if (buildBegin(segment.bytes) && buildFrom(segment, 0, 0)) buildEnd(segment, index);
  }
}

// ---------------------------------------------------------------------- images

/** Copies the whole block into a buffer (base/buffer.ts); false when out of memory. */
export function imageRead(segment: Segment, buffer: u32): bool {
  const capacity = blockCapacity(address(segment));
  if (!bufferReserve(buffer, capacity)) return false;
  blockRead(address(segment), 0, bufferData(buffer), capacity);
  return true;
}

/** Copies an image back, of which only bytes within records have changed. */
export function imageWrite(segment: Segment, buffer: u32): void {
  blockWrite(address(segment), 0, bufferData(buffer), blockCapacity(address(segment)));
}

/** The record of a slot in an image; 0 if it is dead. */
// @ts-ignore: decorator
@inline
export function imageRecord(segment: Segment, buffer: u32, index: u32): u32 {
  const word = load<u32>(bufferData(buffer) + (index << 2));
  return word & DEAD ? 0 : bufferData(buffer) + blockCapacity(address(segment)) - (word & DISTANCE);
}

// -------------------------------------------------------------------- building

/** Begins a segment of at most so many bytes of records; false when out of memory. */
export function buildBegin(bytes: u32): bool {
  // The end is aligned as that of a block is.
  bytes = bytes + 7 & ~7;
  if (bytes > BYTES_MAX || !bufferReserve(built, bytes)) return false;
  builtEnd = bufferData(built) + bytes;
  builtCount = builtBytes = 0;
  builtDue = NEVER;
  return true;
}

function buildAdd(record: u32, length: u32, tag: u32): bool {
  if (builtCount == SLOTS_MAX) return false;
  builtBytes += length;
  memory.copy(builtEnd - builtBytes, record, length);
  store<u32>(builtSlots + (builtCount++ << 2), tag | builtBytes);
  builtDue = min<i64>(builtDue, recordDue(record));
  return true;
}

/** Adds the records of a segment whose hashes have the `wanted` bits under `mask`. */
export function buildFrom(segment: Segment, mask: u32, wanted: u32): bool {
  if (!imageRead(segment, source)) return false;
  const end = bufferData(source) + blockCapacity(address(segment));
  let before: u32 = 0;
  for (let i: u32 = 0; i < <u32>segment.slots; i++) {
    const word = load<u32>(bufferData(source) + (i << 2));
    const record = end - (word & DISTANCE);
    const length = (word & DISTANCE) - before;
    before += length;
    if (word & DEAD || mask != 0 && (<u32>recordHash(record) & mask) != wanted) continue;
    if (!buildAdd(record, length, word & TAG)) return false;
  }
  return true;
}

/** Makes what has been built the contents of a segment; false when out of memory, nothing changed. */
export function buildEnd(segment: Segment, index: u32): bool {
  if (builtCount == 0) {
    segmentClear(segment, index);
    return true;
  }
  const handle = address(segment);
  const bytes = builtBytes + (builtCount << 2);
  if (builtDue != NEVER && !segment.isScheduled && !expiresReserve(index)) return false;
  const hasShortRecords = builtBytes <= builtCount * SHORT_RECORD_BYTES_MAX;
  if (!blockRenew(handle, hasShortRecords ? blockRoomFor(bytes) : bytes)) return false;
  blockWrite(handle, 0, builtSlots, builtCount << 2);
  blockWrite(handle, blockCapacity(handle) - builtBytes, builtEnd - builtBytes, builtBytes);
  segment.count = segment.slots = <u16>builtCount;
  segment.bytes = bytes;
  segmentSchedule(segment, index, builtDue);
  loaded = 0;
  return true;
}
