/**
 * Frames of the buffer pool: one for each page that is in memory, or that differs from
 * what the store has. A linear hash table (Litwin) finds them by value and page number.
 *
 *   frame, 64 bytes
 *   +0  u64 page number     +8  u32 value        +12 u32 next in its bucket
 *   +16 u32 block; 0 if the page is deleted, or in the swap file only
 *   +20 u32 length          +24 u32, u32 previous and next in its queue
 *   +32 u32, u32 previous and next of its value; of an orphan, the u64 ID of the value
 *   +40 u32 period of its last change (checkpoint.ts)
 *   +44 u32 operation that used it last (evict.ts)
 *   +48 u32 mark of its last record in the undo log, or 0
 *   +52 u32 CRC-32C of its copy in the swap file, or the handle of that in the second tier
 *   +56 u16 FRAME_* flags   +58 u48 offset in the swap file
 *
 * A queue is a circular list with a sentinel. Every frame is in exactly one.
 */
import { allocBuffer, free, resizeBuffer, usableSize } from "../base/memory";
import { HEAD_FRAMES, pagedId } from "./layout";
import { pagesInTier, tierSwapFree } from "./tier_swap";

export const FRAME_BYTES: u32 = 64;
export const FRAME_VALUE: u32 = 8;
export const FRAME_BLOCK: u32 = 16;
export const FRAME_LENGTH: u32 = 20;
export const FRAME_PERIOD: u32 = 40;
export const FRAME_USED: u32 = 44;
export const FRAME_LOGGED: u32 = 48;
export const FRAME_CRC: u32 = 52;
const FRAME_FLAGS: u32 = 56;

const CHAIN: u32 = 12;
const PREVIOUS: u32 = 24;
const NEXT: u32 = 28;
const VALUE_PREVIOUS: u32 = 32;
const VALUE_NEXT: u32 = 36;

/** The store has no page of this number. */
export const FRAME_NEW: u32 = 1;
export const FRAME_DELETED: u32 = 2;
/** The swap file has the page as it is. */
export const FRAME_SWAPPED: u32 = 4;
/** The reference bit of CLOCK. */
export const FRAME_REFERENCED: u32 = 8;
/** The frame is in PROBATION. */
export const FRAME_ON_PROBATION: u32 = 16;
/** The page was made as a delta (chain.ts). */
export const FRAME_DELTA: u32 = 32;
/** The leaf was fetched with so many deltas that a reader should consolidate them. */
export const FRAME_LONG_CHAIN: u32 = 64;

const sentinels: u32 = <u32>memory.data(8 * 32, 8);
/** Pages that the store has as they are. */
export const CLEAN: u32 = sentinels;
/** Dirty pages that wait for the next checkpoint, with a block and without one. */
export const CHANGED: u32 = sentinels + 32;
export const PARKED: u32 = sentinels + 64;
/** Dirty pages that the running checkpoint has yet to write. */
export const LEAVING: u32 = sentinels + 96;
/** Dirty pages that it has written, with a block and without one. */
export const WRITTEN: u32 = sentinels + 128;
export const SPENT: u32 = sentinels + 160;
/** Clean frames without a block, to be freed. */
export const UNUSED: u32 = sentinels + 192;
/** Clean leaves that have been used only when they were fetched. */
export const PROBATION: u32 = sentinels + 224;

const BUCKETS_MIN: u32 = 256;

let buckets: u32 = 0;
/** Buckets in use, and the least power of two above that, less one. */
let bucketCount: u32 = BUCKETS_MIN;
let bucketMask: u32 = 2 * BUCKETS_MIN - 1;
export let frameCount: u32 = 0;
export let probationCount: u32 = 0;
/** Bytes of the blocks of all pages in memory. */
export let blockBytes: u64 = 0;
/** Frames and undo images that refer to the swap file. */
export let swappedCount: u32 = 0;

/** False when out of memory. */
export function framesInit(): bool {
  if (buckets != 0) return true;
  for (let queue = CLEAN; queue <= PROBATION; queue += 32) queueReset(queue);
  buckets = allocBuffer(BUCKETS_MIN << 2);
  if (buckets != 0) memory.fill(buckets, 0, BUCKETS_MIN << 2);
  return buckets != 0;
}

// @ts-ignore: decorator
@inline
export function frameBlock(frame: u32): u32 {
  return load<u32>(frame, FRAME_BLOCK);
}

// @ts-ignore: decorator
@inline
export function frameLength(frame: u32): u32 {
  return load<u32>(frame, FRAME_LENGTH);
}

// @ts-ignore: decorator
@inline
export function frameHas(frame: u32, flag: u32): bool {
  return (<u32>load<u16>(frame, FRAME_FLAGS) & flag) != 0;
}

// @ts-ignore: decorator
@inline
export function frameSet(frame: u32, flag: u32, isSet: bool): void {
  const flags = <u32>load<u16>(frame, FRAME_FLAGS);
  store<u16>(frame, <u16>(isSet ? flags | flag : flags & ~flag), FRAME_FLAGS);
}

/** The ID of the frame's value, which an orphan has outlived. */
export function frameId(frame: u32): u64 {
  const value = load<u32>(frame, FRAME_VALUE);
  return value == 0 ? load<u64>(frame, VALUE_PREVIOUS) : pagedId(value);
}

// ---------------------------------------------------------------------- queues

function queueReset(queue: u32): void {
  store<u32>(queue, queue, PREVIOUS);
  store<u32>(queue, queue, NEXT);
}

/** The frame that has been in a queue longest; 0 if it is empty. */
// @ts-ignore: decorator
@inline
export function queueFirst(queue: u32): u32 {
  const first = load<u32>(queue, NEXT);
  return first == queue ? 0 : first;
}

function dequeue(frame: u32): void {
  if (frameHas(frame, FRAME_ON_PROBATION)) {
    frameSet(frame, FRAME_ON_PROBATION, false);
    probationCount--;
  }
  const previous = load<u32>(frame, PREVIOUS);
  const next = load<u32>(frame, NEXT);
  store<u32>(previous, next, NEXT);
  store<u32>(next, previous, PREVIOUS);
}

/** Moves a frame to the end of a queue. */
export function enqueue(queue: u32, frame: u32): void {
  dequeue(frame);
  const last = load<u32>(queue, PREVIOUS);
  store<u32>(frame, last, PREVIOUS);
  store<u32>(frame, queue, NEXT);
  store<u32>(last, frame, NEXT);
  store<u32>(queue, frame, PREVIOUS);
}

/** Moves a clean frame to the end of PROBATION. */
export function frameOnProbation(frame: u32): void {
  enqueue(PROBATION, frame);
  frameSet(frame, FRAME_ON_PROBATION, true);
  probationCount++;
}

/** Moves all frames of a queue to the front of another. */
export function queueMoveToFront(from: u32, to: u32): void {
  queueMove(from, load<u32>(to, NEXT));
}

/** Moves all frames of a queue to the end of another, or before one of its frames. */
export function queueMove(from: u32, to: u32): void {
  const first = queueFirst(from);
  if (first == 0) return;
  const last = load<u32>(from, PREVIOUS);
  const end = load<u32>(to, PREVIOUS);
  store<u32>(end, first, NEXT);
  store<u32>(first, end, PREVIOUS);
  store<u32>(last, to, NEXT);
  store<u32>(to, last, PREVIOUS);
  queueReset(from);
}

// ------------------------------------------------------------------ hash table

// @ts-ignore: decorator
@inline
function bucketOf(value: u32, number: u64): u32 {
  const mixed = (number + (<u64>value << 24)) * 0x9e3779b97f4a7c15;
  const index = <u32>((mixed ^ mixed >> 29) * 0x9e3779b97f4a7c15 >> 32) & bucketMask;
  return buckets + ((index < bucketCount ? index : index & bucketMask >> 1) << 2);
}

/** The frame of a page; 0 if there is none. */
// @ts-ignore: decorator
@inline
export function frameFind(value: u32, number: u64): u32 {
  let frame = load<u32>(bucketOf(value, number));
  while (
    frame != 0 &&
    (load<u64>(frame) != number || load<u32>(frame, FRAME_VALUE) != value)
  ) frame = load<u32>(frame, CHAIN);
  return frame;
}

function chain(frame: u32): void {
  const bucket = bucketOf(load<u32>(frame, FRAME_VALUE), load<u64>(frame));
  store<u32>(frame, load<u32>(bucket), CHAIN);
  store<u32>(bucket, frame);
}

/** Adds a bucket, if there is memory for it. */
function splitBucket(): void {
  if (bucketCount << 2 >= usableSize(buckets)) {
    const grown = resizeBuffer(buckets, bucketMask + 1 << 2);
    if (grown == 0) return;
    buckets = grown;
  }
  const split = buckets + ((bucketCount & bucketMask >> 1) << 2);
  let frame = load<u32>(split);
  store<u32>(split, 0);
  store<u32>(buckets + (bucketCount << 2), 0);
  if (++bucketCount > bucketMask) bucketMask = bucketMask << 1 | 1;
  while (frame != 0) {
    const next = load<u32>(frame, CHAIN);
    chain(frame);
    frame = next;
  }
}

/** Gives back the memory of the hash table if it is large and empty. */
export function framesTrim(): void {
  if (frameCount != 0 || bucketCount == BUCKETS_MIN) return;
  const small = resizeBuffer(buckets, BUCKETS_MIN << 2);
  if (small != 0) buckets = small;
  bucketCount = BUCKETS_MIN;
  bucketMask = 2 * BUCKETS_MIN - 1;
}

/** A clean frame without a block, for a page that has none; 0 when out of memory. */
export function frameNew(value: u32, number: u64): u32 {
  const frame = allocBuffer(FRAME_BYTES);
  if (frame == 0) return 0;
  memory.fill(frame, 0, FRAME_BYTES);
  store<u64>(frame, number);
  store<u32>(frame, value, FRAME_VALUE);
  queueReset(frame);
  enqueue(UNUSED, frame);
  const first = load<u32>(value, HEAD_FRAMES);
  store<u32>(frame, first, VALUE_NEXT);
  if (first != 0) store<u32>(first, frame, VALUE_PREVIOUS);
  store<u32>(value, frame, HEAD_FRAMES);
  // Two buckets for each frame keep the chains short, whose links are cache misses.
  frameCount++;
  for (let i = 0; i < 2 && frameCount << 1 > bucketCount; i++) splitBucket();
  chain(frame);
  return frame;
}

/** Parts a frame from its value. It stays in its queue. */
export function frameOrphan(frame: u32): void {
  const value = load<u32>(frame, FRAME_VALUE);
  let link = bucketOf(value, load<u64>(frame));
  while (load<u32>(link) != frame) link = load<u32>(link) + CHAIN;
  store<u32>(link, load<u32>(frame, CHAIN));
  const previous = load<u32>(frame, VALUE_PREVIOUS);
  const next = load<u32>(frame, VALUE_NEXT);
  store<u32>(previous == 0 ? value + HEAD_FRAMES : previous + VALUE_NEXT, next);
  if (next != 0) store<u32>(next, previous, VALUE_PREVIOUS);
  store<u64>(frame, pagedId(value), VALUE_PREVIOUS);
  store<u32>(frame, 0, FRAME_VALUE);
}

/** An orphan with the page of a frame, in no queue; 0 when out of memory. It shares the copy in the swap file. */
export function frameClone(frame: u32): u32 {
  const clone = allocBuffer(FRAME_BYTES);
  if (clone == 0) return 0;
  memory.copy(clone, frame, FRAME_BYTES);
  store<u32>(clone, 0, FRAME_VALUE);
  store<u32>(clone, 0, FRAME_BLOCK);
  store<u64>(clone, frameId(frame), VALUE_PREVIOUS);
  if (frameHas(frame, FRAME_SWAPPED)) swappedCount++;
  else if (frameBlock(frame) != 0) {
    if (!frameResize(clone, frameLength(frame))) {
      free(clone);
      return 0;
    }
    memory.copy(frameBlock(clone), frameBlock(frame), frameLength(frame));
  }
  queueReset(clone);
  frameCount++;
  return clone;
}

export function frameFree(frame: u32): void {
  if (load<u32>(frame, FRAME_VALUE) != 0) frameOrphan(frame);
  dequeue(frame);
  frameClear(frame);
  frameCount--;
  free(frame);
}

// -------------------------------------------------------------------- contents

/** Gives a frame, or an undo image, a block of a length; false when out of memory. */
export function frameResize(frame: u32, length: u32): bool {
  const old = frameBlock(frame);
  const have: u32 = old == 0 ? 0 : usableSize(old);
  if (length > have || length < have >> 1) {
    const block = resizeBuffer(old, length);
    if (block != 0) {
      blockBytes += <u64>usableSize(block) - <u64>have;
      store<u32>(frame, block, FRAME_BLOCK);
    } else if (length > have) return false;
  }
  store<u32>(frame, length, FRAME_LENGTH);
  return true;
}

export function frameDropBlock(frame: u32): void {
  const block = frameBlock(frame);
  if (block == 0) return;
  const bytes = usableSize(block);
  if (INVARIANTS) memory.fill(block, 0xdb, min<u32>(bytes, 4096));
  blockBytes -= bytes;
  free(block);
  store<u32>(frame, 0, FRAME_BLOCK);
}

/** The swap file has the page at an offset. */
export function frameSetSwapped(frame: u32, offset: u64, crc: u32): void {
  const flags = <u64>load<u16>(frame, FRAME_FLAGS) | FRAME_SWAPPED;
  store<u64>(frame, offset << 16 | flags, FRAME_FLAGS);
  store<u32>(frame, crc, FRAME_CRC);
  swappedCount++;
}

export function frameSwapOffset(frame: u32): u64 {
  return load<u64>(frame, FRAME_FLAGS) >> 16;
}

// @ts-ignore: decorator
@inline
export function frameDropSwapped(frame: u32): void {
  if (!frameHas(frame, FRAME_SWAPPED)) return;
  frameSet(frame, FRAME_SWAPPED, false);
  swappedCount--;
  if (pagesInTier) tierSwapFree(load<u32>(frame, FRAME_CRC));
}

/** Drops the page from memory and from the swap file. */
export function frameClear(frame: u32): void {
  frameDropBlock(frame);
  frameDropSwapped(frame);
}
