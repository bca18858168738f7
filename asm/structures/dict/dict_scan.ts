/**
 * Elements of a dict, emitted into one list: by SCAN, a few at a time, or taken out to be
 * freed. The cursor is Redis's reverse-binary one (dict.c, dictScan): every element that
 * is there during the whole scan is emitted at least once.
 */
import { arenaCopy, arenaFree, arenaPtr } from "../../base/arena";
import { alloc, free } from "../../base/memory";
import {
  bits,
  bucketClear,
  bucketOf,
  CHILD,
  childOf,
  dictCount,
  hasChild,
  LAST_SLOT,
  slotAddress,
  SLOTS,
  table,
  target,
  targetBits,
  usedMask,
} from "./dict";

/** Room for emitted elements: at first, and at most between scans. */
const EMITTED_FIRST: u32 = 256;
const EMITTED_KEEP: u32 = 16384;

/** Elements of the last scan step, u32 each, and how many. */
let emitted: u32 = 0;
let emittedCapacity: u32 = 0;
export let emittedCount: u32 = 0;
/** True once an element could not be emitted for lack of memory. */
export let emittedLost: bool = false;

/** The copies that have been emitted (base/arena.ts). */
let copies: u32 = 0;

export function emittedAt(index: u32): u32 {
  return load<u32>(emitted + (index << 2));
}

export function emittedPut(index: u32, element: u32): void {
  store<u32>(emitted + (index << 2), element);
}

/** Forgets those behind the first `count`. */
export function emittedSetCount(count: u32): void {
  emittedCount = count;
}

/** Takes the last scan step back, after which `emittedLost` was found set. */
export function emittedTakeBack(count: u32): void {
  emittedCount = count;
  emittedLost = false;
}

export function emittedTotal(): u32 {
  return emittedCount;
}

export function emittedWasLost(): bool {
  return emittedLost;
}

/** Makes room for the elements of one more bucket; false when out of memory. */
function emitReserve(): bool {
  if (emittedCount + SLOTS <= emittedCapacity) return true;
  const capacity = max<u32>(EMITTED_FIRST, emittedCapacity << 1);
  const larger = alloc(capacity << 2);
  if (larger == 0) return false;
  memory.copy(larger, emitted, emittedCount << 2);
  free(emitted);
  emitted = larger;
  emittedCapacity = capacity;
  return true;
}

/** Sets up the list of emitted elements, so that a bucket's always find room. */
export function emittedInit(): bool {
  return emitReserve();
}

/** Emits the elements of one bucket; `emitReserve` must have succeeded. */
function emitBucket(bucket: u32): void {
  let slots = usedMask(bucket);
  while (slots != 0) {
    const element = load<u32>(slotAddress(bucket, ctz(slots)));
    store<u32>(emitted + (emittedCount << 2), element);
    emittedCount++;
    slots &= slots - 1;
  }
}

function emitChain(bucket: u32): void {
  while (true) {
    if (!emitReserve()) {
      emittedLost = true;
      return;
    }
    emitBucket(bucket);
    if (!hasChild(bucket)) return;
    bucket = childOf(bucket);
  }
}

/** Notes that an element could not be emitted. */
export function emittedLose(): void {
  emittedLost = true;
}

/** Emits a copy of bytes, which lasts until `emittedReset`. */
export function emitCopy(ptr: u32, length: u32): void {
  const arena = emitReserve() ? arenaCopy(copies, ptr, length) : 0;
  if (arena == 0) return emittedLose();
  copies = arena;
  emittedPut(emittedCount++, arenaPtr);
}

export function reverse32(value: u32): u32 {
  value = value >> 1 & 0x55555555 | (value & 0x55555555) << 1;
  value = value >> 2 & 0x33333333 | (value & 0x33333333) << 2;
  value = value >> 4 & 0x0f0f0f0f | (value & 0x0f0f0f0f) << 4;
  return bswap(value);
}

// @ts-ignore: decorator
@inline
export function nextCursor(cursor: u32, mask: u32): u32 {
  return reverse32(reverse32(cursor | ~mask) + 1);
}

/** Forgets the elements emitted so far; gives back what a large scan took. */
export function emittedReset(): void {
  emittedCount = 0;
  emittedLost = false;
  if (copies != 0) arenaFree(copies);
  copies = 0;
  if (emittedCapacity <= EMITTED_KEEP) return;
  const smaller = alloc(EMITTED_FIRST << 2);
  if (smaller == 0) return;
  free(emitted);
  emitted = smaller;
  emittedCapacity = EMITTED_FIRST;
}

/**
 * Emits the elements of one cursor position (of all buckets that it stands
 * for while resizing) and returns the next cursor; 0 at the end.
 */
export function dictScan(dict: u32, cursor: u32): u32 {
  if (table(dict) == 0) return 0;
  const mask: u32 = (1 << bits(dict)) - 1;
  if (target(dict) == 0) {
    emitChain(table(dict) + ((cursor & mask) << 6));
    return nextCursor(cursor, mask);
  }
  const targetMask: u32 = (1 << targetBits(dict)) - 1;
  const small = min<u32>(mask, targetMask);
  const large = max<u32>(mask, targetMask);
  // All positions of the larger table that share the small position: each is
  // in exactly one of the two tables, the same one for all of them.
  const moved = (cursor & small) < load<u32>(dict, 12);
  const live = moved ? target(dict) : table(dict);
  const liveMask = moved ? targetMask : mask;
  if (liveMask == small) {
    emitChain(live + ((cursor & small) << 6));
    return nextCursor(cursor, small);
  }
  do {
    emitChain(live + ((cursor & large) << 6));
    cursor = nextCursor(cursor, large);
  } while ((cursor & (small ^ large)) != 0);
  return cursor;
}

/**
 * Goes through a table by a step that emits the elements of a cursor and returns the
 * next one, until `count` elements have been emitted, or ten times as many steps made;
 * fewer where memory does not suffice for their list, and `emittedLost` where it does not
 * for one step. Returns the next cursor; 0 at the end.
 */
export function scanSome(
  step: (table: u32, cursor: u64, flags: u32) => u64,
  table: u32,
  cursor: u64,
  count: f64,
  flags: u32,
): u64 {
  let stepsLeft = count * 10;
  do {
    const before = emittedCount;
    const next = step(table, cursor, flags);
    if (emittedLost) {
      // No memory for the list of so many: the next call goes on from here.
      if (before == 0) return next;
      emittedTakeBack(before);
      return cursor;
    }
    cursor = next;
  } while (cursor != 0 && stepsLeft-- > 0 && <f64>emittedCount < count);
  return cursor;
}

function scanDict(dict: u32, cursor: u64, _flags: u32): u64 {
  return <u64>dictScan(dict, <u32>cursor);
}

/** `scanSome` of a dict. */
export function dictScanSome(dict: u32, cursor: u32, count: f64): u32 {
  return <u32>scanSome(scanDict, dict, <u64>cursor, count, 0);
}

// ------------------------------------------------------------------- draining

/**
 * Takes the elements of a chain out and emits them, child buckets first. False
 * when there is no room to emit all: the rest stays in the chain.
 */
function drainChain(dict: u32, bucket: u32): bool {
  while (hasChild(bucket)) {
    if (!emitReserve()) return false;
    const child = childOf(bucket);
    emitBucket(child);
    if (hasChild(child)) {
      store<u32>(slotAddress(bucket, LAST_SLOT), childOf(child));
    } else store<u16>(bucket, <u16>(<u32>load<u16>(bucket) & ~CHILD));
    free(child);
    store<u32>(dict, load<u32>(dict, 24) - 1, 24);
  }
  if (!emitReserve()) return false;
  emitBucket(bucket);
  bucketClear(bucket);
  return true;
}

/**
 * Takes out up to `limit` elements in table order starting at bucket
 * `position` and emits them; returns the position to go on from, or -1 when
 * the dict is empty. For freeing a detached dict a slice at a time.
 */
export function dictDrain(dict: u32, position: u32, limit: u32): i32 {
  emittedReset();
  return dictDrainOn(dict, position, limit);
}

/** `dictDrain` until, with those emitted before, `limit` elements are. */
export function dictDrainOn(dict: u32, position: u32, limit: u32): i32 {
  if (table(dict) == 0 || dictCount(dict) == 0) return -1;
  const before = emittedCount;
  const mask: u32 = (1 << bits(dict)) - 1;
  const targetMask: u32 = target(dict) != 0 ? (1 << targetBits(dict)) - 1 : 0;
  const end = max<u32>(mask, targetMask) + 1;
  while (position < end && emittedCount < limit) {
    if (!drainChain(dict, bucketOf(dict, <u64>position))) break;
    position++;
  }
  store<u32>(dict, dictCount(dict) - (emittedCount - before), 16);
  return position < end ? <i32>position : -1;
}
