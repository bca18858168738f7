/**
 * HeavyKeeper (Gong et al., "HeavyKeeper: An Accurate Algorithm for Finding Top-k Elephant
 * Flows", 2018): rows of buckets that each count one fingerprint, and a min-heap of the
 * `k` items with the highest counts.
 *
 *   one block, owned by the entry of a key
 *   | TopK | k Slots | depth * width Buckets, row by row |
 *                 |
 *                 +--> | u32 length | bytes | 0 |   a block that the slot owns
 *
 * The buckets of a paged sketch are a flat array (paged/flat.ts).
 *
 * Complexity: an addition takes O(depth), and O(k) more if the item belongs in the heap.
 * Invariants: the dimensions are within the limits of constants.ts. A slot without an item
 * is all zeros. As in Redis, a count that falls is not sifted up, so the heap order can be
 * violated below the root.
 */
import { FIRST_PLACE } from "../../paged/flat";
import { entryRest } from "../../paged/layout";

export const HEADER_BYTES: u32 = <u32>offsetof<TopK>();
/** A bucket is a u32 fingerprint and a u32 count, as in RDB. It is free while its count is 0. */
export const BUCKET_BYTES: u32 = 8;
export const SLOT_BYTES: u32 = 12;
const ITEM_HEADER_BYTES: u32 = 4;

/** The value of a key. */
@unmanaged
export class TopK {
  k: u32;
  width: u32;
  depth: u32;
  /** The number of additions that have drawn random numbers, modulo 2 ** 32. It seeds the next. */
  draws: u32;
  /** A colliding item lowers a count `c` with the probability `decay ** c`. */
  decay: f64;
  /** The natural logarithm of `decay`. */
  logDecay: f64;
  /** The sum of the sizes of the items' blocks. */
  itemBytes: u64;
  /** The head of a paged sketch, or 0. */
  pages: u32;
}

/** A place in the heap. */
@unmanaged
export class Slot {
  fingerprint: u32;
  count: u32;
  /** The item's block, or 0. */
  item: u32;
}

// @ts-ignore: decorator
@inline
export function topKOf(entry: u32): TopK {
  return changetype<TopK>(entryRest(entry));
}

// @ts-ignore: decorator
@inline
export function bucketsOf(sketch: TopK): u64 {
  return sketch.pages == 0 ? <u64>changetype<u32>(slotAt(sketch, sketch.k)) : FIRST_PLACE;
}

// @ts-ignore: decorator
@inline
export function bucketBytesOf(sketch: TopK): u32 {
  return sketch.width * sketch.depth * BUCKET_BYTES;
}

// @ts-ignore: decorator
@inline
export function slotAt(sketch: TopK, index: u32): Slot {
  return changetype<Slot>(changetype<u32>(sketch) + HEADER_BYTES + index * SLOT_BYTES);
}

/** The size of a sketch's block. A paged one has no rows in it. */
export function bytesFor(k: u32, width: u32, depth: u32): u32 {
  return HEADER_BYTES + width * depth * BUCKET_BYTES + k * SLOT_BYTES;
}

/** The size of the block for an item of a length. The final zero byte is part of the RDB form. */
// @ts-ignore: decorator
@inline
export function itemBytesFor(length: u32): u32 {
  return ITEM_HEADER_BYTES + length + 1;
}

// @ts-ignore: decorator
@inline
export function itemLength(item: u32): u32 {
  return load<u32>(item);
}

// @ts-ignore: decorator
@inline
export function itemData(item: u32): u32 {
  return item + ITEM_HEADER_BYTES;
}

/** Fills an item's block. */
export function itemWrite(item: u32, data: u32, length: u32): void {
  store<u32>(item, length);
  memory.copy(itemData(item), data, length);
  store<u8>(itemData(item) + length, 0);
}
