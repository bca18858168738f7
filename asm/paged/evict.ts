/**
 * Pages leave memory: clean ones by CLOCK, and dirty ones to the swap file. That
 * happens between commands, and within one that has filled the memory. As in S3-FIFO, a
 * leaf that was fetched leaves first unless it is used again, so inner pages stay.
 *
 * Within a command, two kinds of page stay: those that the last RECENT_OPERATIONS
 * operations on trees have used, and the leaves that cursors stand on.
 */
import { heapBytes, memoryDataFree, memoryHeadroom } from "../base/memory";
import { countedBytes } from "../base/temporary";
import { changedBytes, frameRequeue, leavingPeriod, parkedAdd, parkedBytes } from "./checkpoint";
import {
  blockBytes,
  CHANGED,
  CLEAN,
  enqueue,
  FRAME_BYTES,
  FRAME_REFERENCED,
  FRAME_USED,
  frameCount,
  frameFree,
  frameHas,
  frameSet,
  PROBATION,
  probationCount,
  queueFirst,
  UNUSED,
  WRITTEN,
} from "./frame";
import { swapOut } from "./swap";
import { pagesInTier } from "./tier_swap";

const RECENT_OPERATIONS: u32 = 16;
/** Leaves on probation may keep an eighth of the frames. */
const PROBATION_SHIFT: u32 = 3;
/** One eviction in so many applies a smaller share, or leaves would stay there for as long as only writes fetch. */
const DECAY_PERIOD: u32 = 16;
const DECAYED_PROBATION_SHIFT: u32 = 6;
const HOLDERS_MAX: u32 = 64;
/** Frames that CLOCK passes over before it takes a referenced one, and before it gives up. */
const SECOND_CHANCES_MAX: u32 = 256;
const STEPS_MAX: u32 = 512;
/** Pages that leave for the second tier to make room for one. */
const SWAPS_MAX: i32 = 256;

/** Addresses of the words in which cursors keep their leaf's frame. */
const holders: u32 = <u32>memory.data(HOLDERS_MAX * 4, 4);
let holderCount: u32 = 0;
let evictions: u32 = 0;
let operation: u32 = 0;
/** The operations to come that still count as the present one. */
let joinedOperations: u32 = 0;
/** Memory in use from which a command evicts pages, and the bytes of pages that it leaves. */
let commandBytesMax: u64 = u64.MAX_VALUE;
let keptBytes: u64 = 0;

/** Sets the memory in use from which a command evicts pages, and the bytes of pages that it leaves. Above the second tier, only the heap counts. */
export function pagesSetBudget(bytesMax: f64, kept: f64): void {
  commandBytesMax = <u64>bytesMax;
  keptBytes = <u64>kept;
}

/** Whether even a running command must give memory back. */
export function memoryIsOverBudget(): bool {
  return countedBytes() > commandBytesMax;
}

/** Whether reads may dirty pages: just far enough for a checkpoint to begin, and not while it runs, so no writer stalls. */
export function hasRoomForChanges(): bool {
  return leavingPeriod == 0 && changedBytes * 3 < <i64>commandBytesMax;
}

/** Bytes of memory that the pool takes. */
export function pagesBytes(): f64 {
  return <f64>(blockBytes + <u64>frameCount * FRAME_BYTES);
}

/** An operation on a tree begins. */
// @ts-ignore: decorator
@inline
export function operationBegin(): void {
  if (joinedOperations == 0) operation++;
  else joinedOperations--;
}

/** The next `count` operations count as one, so the pages of the first stay until the last. */
export function operationsJoin(count: u32): void {
  operation++;
  joinedOperations = count;
}

/** Registers a word of static memory. The frame that it names stays in memory. */
export function holderAdd(word: u32): void {
  if (holderCount == HOLDERS_MAX) unreachable();
  store<u32>(holders + (holderCount++ << 2), word);
}

// @ts-ignore: decorator
@inline
function isRecent(frame: u32): bool {
  return operation - load<u32>(frame, FRAME_USED) < RECENT_OPERATIONS;
}

/** Notes the first use of a page that has come into memory. */
// @ts-ignore: decorator
@inline
export function frameUseFirst(frame: u32): void {
  store<u32>(frame, operation, FRAME_USED);
}

/** Notes a use. Uses in quick succession count as one, so a scan displaces no hot page. */
// @ts-ignore: decorator
@inline
export function frameUse(frame: u32): void {
  if (!isRecent(frame)) frameSet(frame, FRAME_REFERENCED, true);
  frameUseFirst(frame);
}

function isPinned(frame: u32): bool {
  if (isRecent(frame)) return true;
  for (let i: u32 = 0; i < holderCount; i++) {
    if (load<u32>(load<u32>(holders + (i << 2))) == frame) return true;
  }
  return false;
}

/** The frame of a queue that CLOCK chooses; 0 if there is none. */
function victim(queue: u32, isInCommand: bool): u32 {
  // The first of the latest run of pinned frames. If it comes up again, all are pinned.
  let firstPinned: u32 = 0;
  for (let step: u32 = 0; step < STEPS_MAX; step++) {
    const frame = queueFirst(queue);
    if (frame == 0 || frame == firstPinned) return 0;
    const isSpared = step < SECOND_CHANCES_MAX && frameHas(frame, FRAME_REFERENCED);
    if (isInCommand && isPinned(frame)) {
      if (firstPinned == 0) firstPinned = frame;
    } else if (isSpared) firstPinned = 0;
    else return frame;
    frameSet(frame, FRAME_REFERENCED, false);
    enqueue(queue == PROBATION ? CLEAN : queue, frame);
  }
  return 0;
}

/** The oldest leaf on probation that has not been used again; 0 if there is none. */
function probationVictim(isInCommand: bool): u32 {
  for (let step: u32 = 0; step < STEPS_MAX; step++) {
    const frame = queueFirst(PROBATION);
    if (frame == 0) return 0;
    if (!frameHas(frame, FRAME_REFERENCED)) return isInCommand && isPinned(frame) ? 0 : frame;
    frameSet(frame, FRAME_REFERENCED, false);
    enqueue(CLEAN, frame);
  }
  return 0;
}

/** Frees a clean frame; false if there is none. */
export function pagesEvictOne(isInCommand: bool): bool {
  let frame = queueFirst(UNUSED);
  const shift = ++evictions % DECAY_PERIOD == 0 ? DECAYED_PROBATION_SHIFT : PROBATION_SHIFT;
  if (frame == 0 && probationCount > frameCount >> shift) frame = probationVictim(isInCommand);
  if (frame == 0) frame = victim(CLEAN, isInCommand);
  if (frame == 0) frame = victim(PROBATION, isInCommand);
  if (frame != 0) frameFree(frame);
  return frame != 0;
}

/** Frees all clean frames. Only between commands. */
export function pagesEvictAll(): void {
  while (pagesEvictOne(false));
}

/** Frees up to `limit` frames that a checkpoint has made needless; true while more remain. */
export function pagesTidy(limit: u32): bool {
  for (; limit != 0 && queueFirst(UNUSED) != 0; limit--) frameFree(queueFirst(UNUSED));
  return queueFirst(UNUSED) != 0;
}

/** Leaves a dirty page of a queue in the swap file only; false if none can go. */
function swapOne(queue: u32, isInCommand: bool = true): bool {
  const frame = victim(queue, isInCommand);
  if (frame == 0) return false;
  if (!swapOut(frame)) {
    // It may be too large for a block.
    if (pagesInTier) enqueue(queue, frame);
    return false;
  }
  parkedAdd(frame, 1);
  frameRequeue(frame);
  return true;
}

/** Moves pages of so many bytes to the second tier, or fewer; the bytes. Only between commands. */
export function pagesDemote(bytes: f64): f64 {
  const before = blockBytes;
  while (<f64>(before - blockBytes) < bytes && swapOne(CHANGED, false));
  return <f64>(before - blockBytes);
}

/** Whether the heap has so few free pages that a command must reuse slots. */
function heapIsFull(): bool {
  return memoryDataFree() < memoryHeadroom();
}

/** Whether a command is to move pages to the second tier. */
export function heapIsTight(): bool {
  return <u64>heapBytes() > commandBytesMax || heapIsFull();
}

function makeRoomAboveTier(): void {
  // A page that leaves frees a slot, and seldom a page of the heap.
  for (let i = 0; i < 2 && blockBytes > keptBytes && heapIsFull(); i++) swapOne(CHANGED);
  for (let i = 0; i < SWAPS_MAX && blockBytes > keptBytes && <u64>heapBytes() > commandBytesMax; i++) {
    if (!swapOne(CHANGED)) return;
  }
}

/** Called before a command brings a page into memory, or makes one. */
export function pagesMakeRoom(): void {
  if (pagesInTier) return makeRoomAboveTier();
  while (memoryIsOverBudget() && blockBytes > keptBytes) {
    const dirtyBytes = <u64>max<i64>(changedBytes - parkedBytes, 0);
    // Clean pages that the command needs again and again stay while many are dirty.
    if (dirtyBytes > blockBytes - (blockBytes >> 2) && swapOne(CHANGED)) continue;
    if (!pagesEvictOne(true) && !swapOne(WRITTEN) && !swapOne(CHANGED)) return;
  }
}
