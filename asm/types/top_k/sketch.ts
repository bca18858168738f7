/** Building a sketch, counting items in it and looking them up. */
import { allocZeroed } from "../../base/blocks";
import { alloc, free, usableSize } from "../../base/memory";
import { murmurHash2 } from "../../base/murmur";
import { put32, put64, UNDO_FRESH, undoOpen, undoRecord, undoReserve } from "../../keyspace/undo";
import { flatLoad, flatPut } from "../../paged/flat";
import { TOP_K_NO_MEMORY, TOP_K_NONE_EXPELLED } from "./constants";
import { contest, seedDraws } from "./decay";
import { findSlot, NOT_IN_HEAP, replaceSlot, SIFT_RECORDS } from "./heap";
import { BUCKET_BYTES, bucketsOf, bytesFor, itemBytesFor, itemWrite, Slot, slotAt, TopK } from "./layout";

/** The seed of the hash that is an item's fingerprint. The seed for a row is its index. */
const FINGERPRINT_SEED: u32 = 1919;
/** The undo records of an addition besides buckets and slots: two fields, a new and an expelled item. */
const OTHER_RECORDS: u32 = 4;

let total: u32 = 0;

/** The number of sketches in memory. */
export function topKTotal(): u32 {
  return total;
}

/** An empty sketch with dimensions within the limits, for a head or 0; null when out of memory. */
export function sketchNew(k: u32, width: u32, depth: u32, decay: f64, pages: u32): TopK | null {
  const bytes = bytesFor(k, width, pages == 0 ? depth : 0);
  const block = allocZeroed(bytes);
  if (block == 0) return null;
  const sketch = changetype<TopK>(block);
  sketch.k = k;
  sketch.width = width;
  sketch.depth = depth;
  sketch.decay = decay;
  sketch.logDecay = NativeMath.log(decay);
  sketch.pages = pages;
  total++;
  return sketch;
}

/** Frees up to `limit` items, and the sketch with the last; true while more remain. */
export function sketchFreeSome(sketch: TopK, limit: u32): bool {
  for (; sketch.k != 0 && limit != 0; limit--) free(slotAt(sketch, --sketch.k).item);
  if (sketch.k != 0) return true;
  free(changetype<u32>(sketch));
  total--;
  return false;
}

export function sketchFree(sketch: TopK): void {
  sketchFreeSome(sketch, sketch.k);
}

/** Gives a slot of a sketch that no key holds yet its item; false when out of memory. */
export function fillSlot(sketch: TopK, slot: Slot, data: u32, length: u32): bool {
  if (slot.item != 0) sketch.itemBytes -= usableSize(slot.item);
  free(slot.item);
  slot.item = alloc(itemBytesFor(length));
  if (slot.item == 0) return false;
  itemWrite(slot.item, data, length);
  sketch.itemBytes += usableSize(slot.item);
  return true;
}

// @ts-ignore: decorator
@inline
function bucketFor(sketch: TopK, row: u32, data: u32, length: u32): u64 {
  const column = murmurHash2(data, length, row) % sketch.width;
  return bucketsOf(sketch) + <u64>((row * sketch.width + column) * BUCKET_BYTES);
}

// @ts-ignore: decorator
@inline
function putBucket(sketch: TopK, at: u64, fingerprint: u32, count: u32): void {
  flatPut<u64>(sketch.pages, at, <u64>count << 32 | <u64>fingerprint);
}

/** Counts an item in every row, and returns its highest count. Counts saturate. */
function countInRows(sketch: TopK, fingerprint: u32, data: u32, length: u32, increment: u32): u32 {
  let highest: u32 = 0;
  let hasCollided = false;
  seedDraws(sketch, fingerprint);
  for (let row: u32 = 0; row < sketch.depth; row++) {
    const at = bucketFor(sketch, row, data, length);
    const bucket = flatLoad<u64>(sketch.pages, at);
    const had = <u32>(bucket >> 32);
    let count: u32;
    if (had == 0 || <u32>bucket == fingerprint) {
      count = had + min(increment, u32.MAX_VALUE - had);
    } else {
      hasCollided = true;
      const outcome = contest(sketch, had, increment);
      if (outcome > 0) {
        if (<u32>outcome != had) putBucket(sketch, at, <u32>bucket, <u32>outcome);
        continue;
      }
      count = <u32>-outcome;
    }
    putBucket(sketch, at, fingerprint, count);
    highest = max(highest, count);
  }
  if (hasCollided) put32(changetype<u32>(sketch) + <u32>offsetof<TopK>("draws"), sketch.draws + 1);
  return highest;
}

/**
 * Counts `increment` occurrences of an item. Returns TOP_K_*, or the block of the item that
 * has left the heap, which the caller passes to `undoFree`. `isKept` says that the item's
 * pages have been read after `flatKeep`.
 */
export function sketchAdd(sketch: TopK, data: u32, length: u32, increment: u32, isKept: bool = false): u32 {
  if (!undoReserve(sketch.depth + SIFT_RECORDS + OTHER_RECORDS)) return TOP_K_NO_MEMORY;
  const fingerprint = murmurHash2(data, length, FINGERPRINT_SEED);
  // Pages may throw, and are rolled back. Otherwise nothing can fail after the first change.
  const mayThrow = sketch.pages != 0 && !isKept;
  let count = mayThrow ? countInRows(sketch, fingerprint, data, length, increment) : 0;
  const item = alloc(itemBytesFor(length));
  if (item == 0) return TOP_K_NO_MEMORY;
  if (!mayThrow) count = countInRows(sketch, fingerprint, data, length, increment);
  if (count >= slotAt(sketch, 0).count) {
    const index = findSlot(sketch, fingerprint, data, length);
    if (index == NOT_IN_HEAP) {
      itemWrite(item, data, length);
      return replaceRoot(sketch, fingerprint, count, item);
    }
    replaceSlot(sketch, index, fingerprint, count, slotAt(sketch, index).item);
  }
  free(item);
  return TOP_K_NONE_EXPELLED;
}

/** Puts a new item into the heap, and returns the one with the lowest count, or 0. */
function replaceRoot(sketch: TopK, fingerprint: u32, count: u32, item: u32): u32 {
  const expelled = slotAt(sketch, 0).item;
  if (undoOpen) undoRecord(UNDO_FRESH, 0, item, 0, 0);
  const itemBytes = sketch.itemBytes + usableSize(item) - (expelled == 0 ? 0 : usableSize(expelled));
  put64(changetype<u32>(sketch) + <u32>offsetof<TopK>("itemBytes"), itemBytes);
  replaceSlot(sketch, 0, fingerprint, count, item);
  return expelled;
}

export function sketchHas(sketch: TopK, data: u32, length: u32): bool {
  return findSlot(sketch, murmurHash2(data, length, FINGERPRINT_SEED), data, length) != NOT_IN_HEAP;
}

/** An item's highest count in any row. As in Redis, it is 0 if it has decayed below the heap that holds the item. */
export function sketchCount(sketch: TopK, data: u32, length: u32): u32 {
  const fingerprint = murmurHash2(data, length, FINGERPRINT_SEED);
  let highest: u32 = 0;
  for (let row: u32 = 0; row < sketch.depth; row++) {
    const bucket = flatLoad<u64>(sketch.pages, bucketFor(sketch, row, data, length));
    if (<u32>bucket == fingerprint) highest = max(highest, <u32>(bucket >> 32));
  }
  const isStale = highest != 0 && highest < slotAt(sketch, 0).count &&
    findSlot(sketch, fingerprint, data, length) != NOT_IN_HEAP;
  return isStale ? 0 : highest;
}
