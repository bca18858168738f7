/**
 * The dict: a hash table of 64-byte buckets holding pointers to elements.
 *
 *   bucket
 *   +0  u16  slots in use (bits 0-11); bit 15: slot 11 points to a child bucket
 *   +2  u16  snapshot epoch
 *   +4  u8   tag of slot 0..11 (top byte of the hash)
 *   +16 u32  element of slot 0..11
 *
 * A look-up is one 16-byte compare of the tags in one cache line. A full
 * bucket moves its last slot to a child bucket and points to it there.
 *
 *   dict, 32 bytes
 *   +0  u32  table      buckets; the source while resizing
 *   +4  u32  target     buckets resized into; 0 = not resizing
 *   +8  u8   bits       log2 of the buckets of `table`
 *   +9  u8   targetBits
 *   +12 u32  moved      while resizing: buckets moved, counted by the index in
 *                       the smaller of the two tables
 *   +16 u32  count      elements
 *   +20 u32  freed      while it is freed: position to go on from (dict_walk.ts)
 *   +24 u32  children   child buckets
 *   +28 u32  kind       what the elements are (KIND_* of element.ts)
 *
 * Resizing is incremental, and at any moment a hash has exactly one bucket:
 * with s the smaller table's mask, it is in the target if (hash & s) < moved
 * and in the table otherwise. So a look-up never probes twice, and target
 * buckets are first written when their source is moved: starting to resize
 * touches no memory, however large the table.
 * */
import { allocZeroed } from "../../base/blocks";
import { alloc, allocTable, free, reserveOpen } from "../../base/memory";
import { siphash } from "../../base/siphash";
import { bytesEqual, keepLoads } from "../../base/bytes";
import { elementKey, elementKeyLength } from "./element_key";
import {
  UNDO_ELEMENT_ADDED,
  UNDO_ELEMENT_REMOVED,
  UNDO_ELEMENT_REPLACED,
  undoOpen,
  undoRecord,
} from "../../keyspace/undo";

export const DICT_BYTES: u32 = 32;

export const BUCKET_BYTES: u32 = 64;
export const SLOTS: u32 = 12;
const SLOT_MASK: u32 = 0xfff;
export const CHILD: u32 = 0x8000;
export const LAST_SLOT: u32 = 11;
/** 2 GiB of buckets. */
const BITS_MAX: u32 = 25;

/** Mean elements a bucket that make the table grow, and shrink (per 16). */
const GROW_AT: u32 = 10;
const SHRINK_BELOW_SIXTEENTHS: u32 = 16;

/** Where the last `dictFind` found its element: head of chain, bucket, slot. */
let foundHead: u32 = 0;
export let foundBucket: u32 = 0;
export let foundSlot: u32 = 0;

export function dictNew(kind: u32): u32 {
  const dict = allocZeroed(DICT_BYTES);
  if (dict == 0) return 0;
  store<u32>(dict, kind, 28);
  return dict;
}

// @ts-ignore: decorator
@inline
export function table(dict: u32): u32 {
  return load<u32>(dict);
}

// @ts-ignore: decorator
@inline
export function target(dict: u32): u32 {
  return load<u32>(dict, 4);
}

// @ts-ignore: decorator
@inline
export function bits(dict: u32): u32 {
  return <u32>load<u8>(dict, 8);
}

// @ts-ignore: decorator
@inline
export function targetBits(dict: u32): u32 {
  return <u32>load<u8>(dict, 9);
}

// @ts-ignore: decorator
@inline
export function dictCount(dict: u32): u32 {
  return load<u32>(dict, 16);
}

// @ts-ignore: decorator
@inline
export function dictResizing(dict: u32): bool {
  return target(dict) != 0;
}

/** Kind of the elements: KIND_*. */
// @ts-ignore: decorator
@inline
export function dictKind(dict: u32): u32 {
  return load<u32>(dict, 28);
}

// @ts-ignore: decorator
@inline
export function elementHash(dict: u32, element: u32): u64 {
  const kind = dictKind(dict);
  return siphash(elementKey(kind, element), elementKeyLength(kind, element));
}

// @ts-ignore: decorator
@inline
export function bucketOf(dict: u32, hash: u64): u32 {
  const mask: u32 = (1 << bits(dict)) - 1;
  if (target(dict) == 0) {
    return table(dict) + ((<u32>hash & mask) << 6);
  }
  const targetMask: u32 = (1 << targetBits(dict)) - 1;
  const small = min<u32>(mask, targetMask);
  if ((<u32>hash & small) < load<u32>(dict, 12)) {
    return target(dict) + ((<u32>hash & targetMask) << 6);
  }
  return table(dict) + ((<u32>hash & mask) << 6);
}

// @ts-ignore: decorator
@inline
export function bucketClear(bucket: u32): void {
  store<u32>(bucket, 0);
}

// @ts-ignore: decorator
@inline
export function slotAddress(bucket: u32, slot: u32): u32 {
  return bucket + 16 + (slot << 2);
}

// @ts-ignore: decorator
@inline
export function hasChild(bucket: u32): bool {
  return (<u32>load<u16>(bucket) & CHILD) != 0;
}

// @ts-ignore: decorator
@inline
export function childOf(bucket: u32): u32 {
  return load<u32>(slotAddress(bucket, LAST_SLOT));
}

// @ts-ignore: decorator
@inline
export function usedMask(bucket: u32): u32 {
  const word = <u32>load<u16>(bucket);
  return word & (word & CHILD ? SLOT_MASK >> 1 : SLOT_MASK);
}

/** The element with this key, or 0. Sets `foundBucket` and `foundSlot`. */
export function dictFind(dict: u32, key: u32, length: u32, hash: u64): u32 {
  if (table(dict) == 0) return 0;
  return chainFind(bucketOf(dict, hash), dictKind(dict), key, length, hash);
}

/** `dictFind` in the chain of the bucket that the hash belongs to. */
// @ts-ignore: decorator
@inline
export function chainFind(
  bucket: u32,
  kind: u32,
  key: u32,
  length: u32,
  hash: u64,
): u32 {
  foundHead = bucket;
  const tags = i8x16.splat(<i8>(hash >> 56));
  while (true) {
    let match = <u32>i8x16.bitmask(i8x16.eq(v128.load(bucket), tags)) >> 4;
    match &= usedMask(bucket);
    while (match != 0) {
      const slot = ctz(match);
      const element = load<u32>(slotAddress(bucket, slot));
      if (
        elementKeyLength(kind, element) == length &&
        bytesEqual(elementKey(kind, element), key, length)
      ) {
        foundBucket = bucket;
        foundSlot = slot;
        return element;
      }
      match &= match - 1;
    }
    if (!hasChild(bucket)) return 0;
    bucket = childOf(bucket);
  }
}

/**
 * The element that a key with this hash, which belongs to `bucket`, most likely
 * is: there, the first one with the same tag. `absent` if there is none.
 */
// @ts-ignore: decorator
@inline
export function bucketPeek(bucket: u32, hash: u64, absent: u32): u32 {
  const tags = i8x16.splat(<i8>(hash >> 56));
  const match = <u32>i8x16.bitmask(i8x16.eq(v128.load(bucket), tags)) >> 4 &
    usedMask(bucket);
  const element = load<u32>(slotAddress(bucket, ctz(match | 1 << LAST_SLOT)));
  // No branch, which would have to be guessed.
  return select<u32>(element, absent, match != 0);
}

/** Finds the slot that holds this very element; false if none does. */
export function dictLocate(dict: u32, element: u32, hash: u64): bool {
  return table(dict) != 0 && chainLocate(bucketOf(dict, hash), element);
}

/** `dictLocate` in the chain of the bucket that the element belongs to. */
export function chainLocate(bucket: u32, element: u32): bool {
  foundHead = bucket;
  while (true) {
    let slots = usedMask(bucket);
    while (slots != 0) {
      const slot = ctz(slots);
      if (load<u32>(slotAddress(bucket, slot)) == element) {
        foundBucket = bucket;
        foundSlot = slot;
        return true;
      }
      slots &= slots - 1;
    }
    if (!hasChild(bucket)) return false;
    bucket = childOf(bucket);
  }
}

/** Puts another element with the same key where one was found. */
// @ts-ignore: decorator
@inline
export function dictPutFound(element: u32): void {
  store<u32>(slotAddress(foundBucket, foundSlot), element);
}

/** Adds to a bucket chain; false when a child bucket is needed and none is to be had. */
function chainAdd(dict: u32, bucket: u32, element: u32, tag: u8): bool {
  while (true) {
    const word = <u32>load<u16>(bucket);
    const free = ~word & (word & CHILD ? SLOT_MASK >> 1 : SLOT_MASK);
    if (free != 0) {
      const slot = ctz(free);
      store<u16>(bucket, <u16>(word | 1 << slot));
      store<u8>(bucket + slot, tag, 4);
      store<u32>(slotAddress(bucket, slot), element);
      return true;
    }
    if (word & CHILD) {
      bucket = childOf(bucket);
      continue;
    }
    const child = alloc(BUCKET_BYTES);
    if (child == 0) return false;
    store<u32>(child, 1);
    store<u8>(child, load<u8>(bucket + LAST_SLOT, 4), 4);
    store<u32>(slotAddress(child, 0), load<u32>(slotAddress(bucket, LAST_SLOT)));
    store<u32>(slotAddress(bucket, LAST_SLOT), child);
    store<u16>(bucket, <u16>(word & (SLOT_MASK >> 1) | CHILD));
    store<u32>(dict, load<u32>(dict, 24) + 1, 24);
    bucket = child;
  }
}

function resizeTo(dict: u32, newBits: u32): bool {
  const fresh = allocTable(BUCKET_BYTES << newBits);
  if (fresh == 0) return false;
  store<u32>(dict, fresh, 4);
  store<u8>(dict, <u8>newBits, 9);
  store<u32>(dict, 0, 12);
  return true;
}

/**
 * Adds an element whose key is not there. False when out of memory, nothing
 * changed.
 */
export function dictAdd(dict: u32, element: u32, hash: u64): bool {
  if (table(dict) == 0) {
    const first = alloc(BUCKET_BYTES);
    if (first == 0) return false;
    bucketClear(first);
    store<u32>(dict, first);
    store<u8>(dict, 0, 8);
  }
  if (target(dict) != 0) dictMove(dict, 1);
  else if (
    dictCount(dict) >= GROW_AT << bits(dict) && bits(dict) < BITS_MAX &&
    !reserveOpen
  ) {
    // Growing is an optimisation: without memory for it, chains get longer.
    resizeTo(dict, bits(dict) + 1);
  }
  if (!chainAdd(dict, bucketOf(dict, hash), element, <u8>(hash >> 56))) {
    return false;
  }
  store<u32>(dict, dictCount(dict) + 1, 16);
  return true;
}

/** Takes the element at `foundBucket`/`foundSlot` out of the dict. */
export function dictRemoveFound(dict: u32): void {
  store<u32>(dict, dictCount(dict) - 1, 16);
  const hole = foundBucket;
  let parent: u32 = 0;
  let tail = foundHead;
  while (hasChild(tail)) {
    parent = tail;
    tail = childOf(tail);
  }
  let word = <u32>load<u16>(tail);
  if (tail != hole) {
    const last = 31 - clz(word & SLOT_MASK);
    store<u8>(hole + foundSlot, load<u8>(tail + last, 4), 4);
    store<u32>(
      slotAddress(hole, foundSlot),
      load<u32>(slotAddress(tail, last)),
    );
    word &= ~(1 << last);
  } else {
    word &= ~(1 << foundSlot);
  }
  store<u16>(tail, <u16>word);
  if (word != 0 || parent == 0) return;
  store<u16>(parent, <u16>(<u32>load<u16>(parent) & ~CHILD));
  free(tail);
  store<u32>(dict, load<u32>(dict, 24) - 1, 24);
}

function chainFree(dict: u32, bucket: u32): void {
  let child = hasChild(bucket) ? childOf(bucket) : 0;
  while (child != 0) {
    const next = hasChild(child) ? childOf(child) : 0;
    free(child);
    store<u32>(dict, load<u32>(dict, 24) - 1, 24);
    child = next;
  }
}

/** `usedMask` for a caller that reads the elements. It loads them together, so that their cache misses overlap. */
export function prefetchSlots(bucket: u32): u32 {
  let bytes: u32 = 0;
  for (let slots = usedMask(bucket); slots != 0; slots &= slots - 1) {
    bytes |= <u32>load<u8>(load<u32>(slotAddress(bucket, ctz(slots))));
  }
  keepLoads(bytes);
  return usedMask(bucket);
}

/** Moves one source bucket into the target; false when memory ran out. */
function moveBucket(dict: u32, source: u32): bool {
  const into = target(dict);
  const mask: u32 = (1 << targetBits(dict)) - 1;
  let bucket = source;
  while (true) {
    let slots = prefetchSlots(bucket);
    while (slots != 0) {
      const slot = ctz(slots);
      const element = load<u32>(slotAddress(bucket, slot));
      const hash = elementHash(dict, element);
      if (
        !chainAdd(
          dict,
          into + ((<u32>hash & mask) << 6),
          element,
          <u8>(hash >> 56),
        )
      ) return false;
      slots &= slots - 1;
    }
    if (!hasChild(bucket)) break;
    bucket = childOf(bucket);
  }
  return true;
}

/** Moves up to `steps` buckets (of the smaller table). True while more remain. */
export function dictMove(dict: u32, steps: u32): bool {
  if (target(dict) == 0) return false;
  const from = bits(dict);
  const to = targetBits(dict);
  const small: u32 = 1 << min<u32>(from, to);
  let moved = load<u32>(dict, 12);
  const into = target(dict);
  while (steps > 0 && moved < small) {
    steps--;
    // Of the larger table, every `small`-th bucket belongs to this step.
    const targetEnd: u32 = 1 << to;
    const sourceEnd: u32 = 1 << from;
    for (let i = moved; i < targetEnd; i += small) bucketClear(into + (i << 6));
    let done = true;
    for (let i = moved; done && i < sourceEnd; i += small) {
      done = moveBucket(dict, table(dict) + (i << 6));
    }
    if (done) {
      for (let i = moved; i < sourceEnd; i += small) {
        chainFree(dict, table(dict) + (i << 6));
      }
    } else {
      for (let i = moved; i < targetEnd; i += small) {
        chainFree(dict, into + (i << 6));
      }
    }
    // Out of memory: the source is whole, try again at a later step.
    if (!done) return true;
    moved++;
    store<u32>(dict, moved, 12);
  }
  if (moved < small) return true;
  free(table(dict));
  store<u32>(dict, into);
  store<u32>(dict, 0, 4);
  store<u8>(dict, <u8>to, 8);
  return false;
}

/** Starts shrinking a table that has become mostly empty. */
export function dictShrinkIfSparse(dict: u32): bool {
  if (table(dict) == 0 || target(dict) != 0 || !dictIsSparse(dict)) return false;
  const have = bits(dict);
  const count = dictCount(dict);
  let want: u32 = 0;
  while ((GROW_AT - 2) << want < count) want++;
  if (want >= have) return false;
  // At most to an eighth at once: a step reads that many buckets.
  if (want + 3 < have) want = have - 3;
  return resizeTo(dict, want);
}

/** Whether the table has several buckets, and few elements for them. */
export function dictIsSparse(dict: u32): bool {
  const have = bits(dict);
  return have != 0 && <u64>dictCount(dict) << 4 < <u64>SHRINK_BELOW_SIXTEENTHS << have;
}

// --------------------------------------------------- elements of collections

/**
 * `dictAdd` that rolling back takes back; `undoReserve` must have succeeded.
 * The element itself is the caller's to free (a block of `undoAlloc` frees
 * itself).
 */
export function elementAdd(dict: u32, element: u32, hash: u64): bool {
  if (!dictAdd(dict, element, hash)) return false;
  if (undoOpen) undoRecord(UNDO_ELEMENT_ADDED, 0, dict, element, 0);
  return true;
}

/** Takes the element last found out, undoably; it is not freed. */
export function elementRemoveFound(dict: u32): void {
  if (undoOpen) {
    const element = load<u32>(slotAddress(foundBucket, foundSlot));
    undoRecord(UNDO_ELEMENT_REMOVED, 0, dict, element, 0);
  }
  dictRemoveFound(dict);
}

/** Puts an element of the same key in place of the one found, undoably. */
export function elementReplaceFound(dict: u32, element: u32): void {
  if (undoOpen) {
    const old = load<u32>(slotAddress(foundBucket, foundSlot));
    undoRecord(UNDO_ELEMENT_REPLACED, 0, dict, element, <i64>old);
  }
  dictPutFound(element);
}

/** Frees the buckets; the elements must have been drained. */
export function dictFree(dict: u32): void {
  dictFreeTables(dict);
  free(dict);
}

/** `dictFree` of a dict that is no block of its own. */
export function dictFreeTables(dict: u32): void {
  free(table(dict));
  free(target(dict));
}
