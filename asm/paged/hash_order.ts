/**
 * The elements of a dict in the order of a tree that is keyed by `nameHash`. Added in that
 * order, they fill one page after the other, so each page is swapped out once. Batches are
 * sorted by an in-place radix sort (American flag sort). All of it can pause.
 *
 *   item, 8 bytes: u32 element, u32 hash of its name
 */
import { keepLoads } from "../base/bytes";
import { allocBuffer } from "../base/memory";
import { childOf, dictCount, hasChild, slotAddress, usedMask } from "../structures/dict/dict";
import { walkBucket, walkEnd } from "../structures/dict/dict_walk";
import { BulkLoad } from "./bulk_load";
import { hostPageFailed, PAGE_NO_MEMORY } from "./host";

const ITEM_BYTES: u32 = 8;
/** A batch takes at most 256 MiB. */
const BATCH_MAX: u32 = 1 << 25;
const INSERTION_SORT_MAX: u32 = 32;
/** Elements whose cache misses overlap. */
const PREFETCHED: u32 = 16;

/** The next place and the end of 256 buckets, u32 each. */
const BOUNDS_BYTES: u32 = 2048;
/** The digit that a batch is first distributed by. */
const TOP_DIGIT: u32 = 3;
/** The work of hashing an element, and of moving or sorting an item, in bytes of a tree. */
const HASH_WORK: u32 = 16;
const MOVE_WORK: u32 = 2;
const MOVES_A_STEP: u32 = 1024;

/** The phases of a batch. */
const GATHERING: u32 = 0;
const DISTRIBUTING: u32 = 1;
const ADDING: u32 = 2;

/** The block of the progress. The bounds of the top digit follow it, and then the items. */
@unmanaged
export class Batch {
  phase!: u32;
  /** The next position in the dict, and the count of the elements before it. */
  position!: u32;
  gathered!: u32;
  /** Addresses: behind the room for items, behind the last item, and of the next item to add. */
  roomEnd!: u32;
  end!: u32;
  next!: u32;
  /** The address of the bounds of the first bucket that is not distributed, or not sorted. */
  bound!: u32;
  /** The items before this address are sorted. */
  sortedEnd!: u32;

  get bounds(): u32 {
    return changetype<u32>(this) + <u32>offsetof<Batch>();
  }

  get items(): u32 {
    return this.bounds + BOUNDS_BYTES;
  }
}

/** The bounds for each of the lower digits. */
const bounds: u32 = <u32>memory.data(TOP_DIGIT * BOUNDS_BYTES, 8);

function insertionSort(start: u32, end: u32): void {
  for (let next = start + ITEM_BYTES; next < end; next += ITEM_BYTES) {
    const item = load<u64>(next);
    let at = next;
    for (; at > start && load<u64>(at - ITEM_BYTES) > item; at -= ITEM_BYTES) store<u64>(at, load<u64>(at - ITEM_BYTES));
    store<u64>(at, item);
  }
}

/** Adds the items between two addresses to the sizes of their buckets by a digit. */
function countItems(first: u32, start: u32, end: u32, digit: u32): void {
  for (let at = start; at < end; at += ITEM_BYTES) {
    const bound = first + (<u32>load<u8>(at + digit, 4) << 3);
    store<u32>(bound, load<u32>(bound, 4) + ITEM_BYTES, 4);
  }
}

/** Turns the sizes that `countItems` has left into addresses from `start` on. */
function placeBuckets(first: u32, start: u32): void {
  for (let bound = first, at = start; bound < first + BOUNDS_BYTES; bound += 8) {
    store<u32>(bound, at);
    at += load<u32>(bound, 4);
    store<u32>(bound, at, 4);
  }
}

/** Moves at most `moves` items to their buckets, from the one at `bound` on. Returns the first that is not full. */
function distribute(first: u32, bound: u32, digit: u32, moves: u32): u32 {
  const shift = <u64>(32 + (digit << 3));
  for (; bound < first + BOUNDS_BYTES; bound += 8) {
    while (load<u32>(bound) < load<u32>(bound, 4)) {
      if (moves-- == 0) return bound;
      const from = load<u32>(bound);
      const item = load<u64>(from);
      const home = first + ((<u32>(item >> shift) & 255) << 3);
      const to = load<u32>(home);
      store<u64>(from, load<u64>(to));
      store<u64>(to, item);
      store<u32>(home, to + ITEM_BYTES);
    }
  }
  return bound;
}

/** Sorts the items between two addresses by byte `digit` of their hashes, and by those below. */
function radixSort(start: u32, end: u32, digit: u32): void {
  if (end - start <= INSERTION_SORT_MAX * ITEM_BYTES) return insertionSort(start, end);
  const first = bounds + digit * BOUNDS_BYTES;
  memory.fill(first, 0, BOUNDS_BYTES);
  countItems(first, start, end, digit);
  placeBuckets(first, start);
  distribute(first, first, digit, u32.MAX_VALUE);
  for (let bound = first, at = start; bound < first + BOUNDS_BYTES && digit != 0; bound += 8) {
    radixSort(at, load<u32>(bound, 4), digit - 1);
    at = load<u32>(bound, 4);
  }
}

/** Loads the elements of the items between two addresses. */
function prefetch(start: u32, end: u32): void {
  let bytes: u32 = 0;
  for (let at = start; at < end; at += ITEM_BYTES) bytes |= <u32>load<u8>(load<u32>(at));
  keepLoads(bytes);
}

type ElementHash = (element: u32, owner: u32) => u64;
type ElementAdd = (paged: u32, element: u32, owner: u32) => bool;

function startBatch(batch: Batch): void {
  batch.phase = GATHERING;
  batch.end = batch.next = batch.sortedEnd = batch.items;
  memory.fill(batch.bounds, 0, BOUNDS_BYTES);
}

function batchNew(dict: u32): u32 {
  const headBytes = <u32>offsetof<Batch>() + BOUNDS_BYTES;
  for (let room = min<u32>(dictCount(dict) + 1, BATCH_MAX); room != 0; room >>= 1) {
    const batch = changetype<Batch>(allocBuffer(headBytes + room * ITEM_BYTES));
    if (changetype<u32>(batch) == 0) continue;
    batch.position = batch.gathered = 0;
    batch.roomEnd = batch.items + room * ITEM_BYTES;
    startBatch(batch);
    return changetype<u32>(batch);
  }
  hostPageFailed(PAGE_NO_MEMORY);
  return 0;
}

/** Appends the elements at the next position; false, without doing so, if there is none or they do not fit. */
function gatherPosition(batch: Batch, dict: u32): bool {
  if (batch.position >= walkEnd(dict)) return false;
  let end = batch.end;
  for (let bucket = walkBucket(dict, batch.position); bucket != 0; bucket = hasChild(bucket) ? childOf(bucket) : 0) {
    for (let slots = usedMask(bucket); slots != 0; slots &= slots - 1, end += ITEM_BYTES) {
      if (end == batch.roomEnd) {
        if (batch.end == batch.items) hostPageFailed(PAGE_NO_MEMORY);
        return false;
      }
      store<u32>(end, load<u32>(slotAddress(bucket, ctz(slots))));
    }
  }
  batch.gathered += (end - batch.end) / ITEM_BYTES;
  batch.end = end;
  batch.position++;
  return true;
}

/** Gathers and hashes some elements, and returns the work. */
function gatherSome(batch: Batch, dict: u32, owner: u32, hashOf: ElementHash): u32 {
  const start = batch.end;
  let hasMore = true;
  for (let i: u32 = 0; i < PREFETCHED && hasMore && batch.end - start < PREFETCHED * ITEM_BYTES; i++) {
    hasMore = gatherPosition(batch, dict);
  }
  prefetch(start, batch.end);
  for (let at = start; at < batch.end; at += ITEM_BYTES) store<u32>(at, <u32>hashOf(load<u32>(at), owner), 4);
  countItems(batch.bounds, start, batch.end, TOP_DIGIT);
  if (!hasMore) {
    placeBuckets(batch.bounds, batch.items);
    batch.bound = batch.bounds;
    batch.phase = DISTRIBUTING;
  }
  return (1 + (batch.end - start) / ITEM_BYTES) * HASH_WORK;
}

function distributeSome(batch: Batch): u32 {
  batch.bound = distribute(batch.bounds, batch.bound, TOP_DIGIT, MOVES_A_STEP);
  if (batch.bound == batch.items) {
    batch.bound = batch.bounds;
    batch.phase = ADDING;
  }
  return MOVES_A_STEP * MOVE_WORK;
}

/** Sorts the next bucket of the top digit, and returns the work. */
function sortBucket(batch: Batch): u32 {
  batch.sortedEnd = load<u32>(batch.bound, 4);
  batch.bound += 8;
  radixSort(batch.next, batch.sortedEnd, TOP_DIGIT - 1);
  return (batch.sortedEnd - batch.next) / ITEM_BYTES * MOVE_WORK;
}

function finish(progress: BulkLoad, result: bool): bool {
  progress.freeBlock();
  return result;
}

/**
 * Calls `add` with each element until the progress pauses. `owner` is passed on to both
 * functions. False if `add` returns that, or if the dict was rehashed during a pause.
 */
export function addInHashOrder(
  paged: u32,
  dict: u32,
  owner: u32,
  hashOf: ElementHash,
  add: ElementAdd,
  progress: BulkLoad,
): bool {
  if (progress.block == 0) progress.block = batchNew(dict);
  const batch = changetype<Batch>(progress.block);
  while (!progress.pausesAt(paged, 0)) {
    const at = batch.next;
    if (batch.phase == GATHERING) progress.spend(gatherSome(batch, dict, owner, hashOf));
    else if (batch.phase == DISTRIBUTING) progress.spend(distributeSome(batch));
    else if (at < batch.sortedEnd) {
      const isFirstOfGroup = (at - batch.items) % (PREFETCHED * ITEM_BYTES) == 0;
      if (isFirstOfGroup) prefetch(at, min<u32>(batch.sortedEnd, at + PREFETCHED * ITEM_BYTES));
      batch.next += ITEM_BYTES;
      if (!add(paged, load<u32>(at), owner)) return finish(progress, false);
    } else if (at < batch.end) progress.spend(sortBucket(batch));
    else if (batch.position < walkEnd(dict)) startBatch(batch);
    // `add` has refused any element that came twice, so the count tells whether one is missing.
    else return finish(progress, batch.gathered == dictCount(dict));
  }
  return true;
}
