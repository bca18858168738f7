/**
 * The elements of a dict in the order of a tree that is keyed by `nameHash`. Added in that
 * order, they fill one page after the other, so each page is swapped out once. Batches are
 * sorted by an in-place radix sort (American flag sort).
 *
 *   item, 8 bytes: u32 element, u32 hash of its name
 */
import { allocBuffer, free } from "../base/memory";
import { childOf, dictCount, hasChild, slotAddress, usedMask } from "../structures/dict/dict";
import { walkBucket, walkEnd } from "../structures/dict/dict_walk";
import { hostPageFailed, PAGE_NO_MEMORY } from "./host";

const ITEM_BYTES: u32 = 8;
/** A batch takes at most 256 MiB. */
const BATCH_MAX: u32 = 1 << 25;
const INSERTION_SORT_MAX: u32 = 32;
/** Elements whose cache misses overlap. */
const PREFETCHED: u32 = 16;

/** For each of the four digits: the next place and the end of 256 buckets, u32 each. */
const bounds: u32 = <u32>memory.data(4 * 2048, 8);
/** Keeps the prefetching loads alive. */
const loaded: u32 = <u32>memory.data(4, 4);
let items: u32 = 0;

/** Frees the batch that a throw has left. */
export function hashOrderFree(): void {
  free(items);
  items = 0;
}

function insertionSort(start: u32, end: u32): void {
  for (let next = start + ITEM_BYTES; next < end; next += ITEM_BYTES) {
    const item = load<u64>(next);
    let at = next;
    for (; at > start && load<u64>(at - ITEM_BYTES) > item; at -= ITEM_BYTES) store<u64>(at, load<u64>(at - ITEM_BYTES));
    store<u64>(at, item);
  }
}

/** Sorts the items between two addresses by byte `digit` of their hashes, and by those below. */
function radixSort(start: u32, end: u32, digit: u32): void {
  if (end - start <= INSERTION_SORT_MAX * ITEM_BYTES) return insertionSort(start, end);
  const first = bounds + (digit << 11);
  const last = first + 2048;
  const shift = <u64>(32 + (digit << 3));
  memory.fill(first, 0, 2048);
  for (let at = start; at < end; at += ITEM_BYTES) {
    const bound = first + (<u32>load<u8>(at + digit, 4) << 3);
    store<u32>(bound, load<u32>(bound, 4) + ITEM_BYTES, 4);
  }
  for (let bound = first, at = start; bound < last; bound += 8) {
    store<u32>(bound, at);
    at += load<u32>(bound, 4);
    store<u32>(bound, at, 4);
  }
  for (let bound = first; bound < last; bound += 8) {
    while (load<u32>(bound) < load<u32>(bound, 4)) {
      const from = load<u32>(bound);
      const item = load<u64>(from);
      const home = first + ((<u32>(item >> shift) & 255) << 3);
      const to = load<u32>(home);
      store<u64>(from, load<u64>(to));
      store<u64>(to, item);
      store<u32>(home, to + ITEM_BYTES);
    }
  }
  for (let bound = first, at = start; bound < last && digit != 0; bound += 8) {
    radixSort(at, load<u32>(bound, 4), digit - 1);
    at = load<u32>(bound, 4);
  }
}

/** Loads the elements of the next items, if `at` is the first of a group. */
// @ts-ignore: decorator
@inline
function prefetch(at: u32, end: u32): void {
  if ((at - items) % (PREFETCHED * ITEM_BYTES) != 0) return;
  let bytes: u32 = 0;
  for (let i = at; i < min<u32>(end, at + PREFETCHED * ITEM_BYTES); i += ITEM_BYTES) bytes |= <u32>load<u8>(load<u32>(i));
  store<u32>(loaded, bytes);
}

function addBatch(end: u32, paged: u32, owner: u32, hashOf: ElementHash, add: ElementAdd): bool {
  for (let at = items; at < end; at += ITEM_BYTES) {
    prefetch(at, end);
    store<u32>(at, <u32>hashOf(load<u32>(at), owner), 4);
  }
  radixSort(items, end, 3);
  for (let at = items; at < end; at += ITEM_BYTES) {
    prefetch(at, end);
    if (!add(paged, load<u32>(at), owner)) return false;
  }
  return true;
}

type ElementHash = (element: u32, owner: u32) => u64;
type ElementAdd = (paged: u32, element: u32, owner: u32) => bool;

/** Calls `add` with each element, until that returns false. `owner` is passed on to both functions. */
export function addInHashOrder(paged: u32, dict: u32, owner: u32, hashOf: ElementHash, add: ElementAdd): bool {
  hashOrderFree();
  let room = min<u32>(dictCount(dict) + 1, BATCH_MAX);
  while ((items = allocBuffer(room * ITEM_BYTES)) == 0) {
    if ((room >>= 1) == 0) hostPageFailed(PAGE_NO_MEMORY);
  }
  let end = items;
  let isAdded = true;
  for (let position: u32 = 0; position < walkEnd(dict) && isAdded; position++) {
    for (let bucket = walkBucket(dict, position); bucket != 0; bucket = hasChild(bucket) ? childOf(bucket) : 0) {
      for (let slots = usedMask(bucket); slots != 0 && isAdded; slots &= slots - 1) {
        store<u32>(end, load<u32>(slotAddress(bucket, ctz(slots))));
        end += ITEM_BYTES;
        if (end - items < room * ITEM_BYTES) continue;
        isAdded = addBatch(end, paged, owner, hashOf, add);
        end = items;
      }
    }
  }
  isAdded = isAdded && addBatch(end, paged, owner, hashOf, add);
  hashOrderFree();
  return isAdded;
}
