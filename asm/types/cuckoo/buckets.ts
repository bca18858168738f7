/**
 * The slots of an item, by partial-key cuckoo hashing: either of its two buckets follows
 * from the other and the fingerprint. A position is a bucket's index before it is reduced
 * to the size of a sub-filter.
 */
import { murmurHash64A } from "../../base/murmur";
import { flatPeek } from "../../paged/flat";
import { bucketsOf, Filter, slotsOf } from "./layout";

export const EMPTY: u32 = 0;
/** The factor that hashes a fingerprint. */
const FINGERPRINT_FACTOR: u32 = 0x5bd1e995;

/** The hash of an item. Its low bits are the item's first position. */
// @ts-ignore: decorator
@inline
export function hashOf(item: u32, length: u32): u64 {
  return murmurHash64A(item, length, 0);
}

/** A number from 1 to 255. */
// @ts-ignore: decorator
@inline
export function fingerprintOf(hash: u64): u32 {
  return <u32>(hash % 255) + 1;
}

// @ts-ignore: decorator
@inline
export function otherPosition(position: u32, fingerprint: u32): u32 {
  return position ^ fingerprint * FINGERPRINT_FACTOR;
}

/** The place of the bucket at a position in a sub-filter. */
// @ts-ignore: decorator
@inline
export function bucketAt(filter: Filter, sub: u32, position: u32): u64 {
  return slotsOf(filter, sub) + <u64>((position & bucketsOf(filter, sub) - 1) * filter.bucketSize);
}

/** The place of the first slot of a bucket that holds `wanted`, or 0. */
// @ts-ignore: decorator
@inline
export function findInBucket(filter: Filter, bucket: u64, wanted: u32): u64 {
  const slots = flatPeek(filter.pages, bucket, filter.bucketSize);
  for (let i: u32 = 0; i < filter.bucketSize; i++) {
    if (<u32>load<u8>(slots + i) == wanted) return bucket + i;
  }
  return 0;
}

/** The first slot that holds `wanted` in the two buckets of a fingerprint in a sub-filter, or 0. */
export function findInSubFilter(
  filter: Filter,
  sub: u32,
  position: u32,
  fingerprint: u32,
  wanted: u32,
): u64 {
  const slot = findInBucket(filter, bucketAt(filter, sub, position), wanted);
  if (slot != 0) return slot;
  return findInBucket(filter, bucketAt(filter, sub, otherPosition(position, fingerprint)), wanted);
}

/** `findInSubFilter` of all sub-filters, the newest first. */
export function findSlot(filter: Filter, position: u32, fingerprint: u32, wanted: u32): u64 {
  for (let sub = filter.subFilterCount; sub != 0; sub--) {
    const slot = findInSubFilter(filter, sub - 1, position, fingerprint, wanted);
    if (slot != 0) return slot;
  }
  return 0;
}

/** The place of a slot with the fingerprint of an item, or 0 if the item is absent. */
export function findItem(filter: Filter, hash: u64): u64 {
  const fingerprint = fingerprintOf(hash);
  return findSlot(filter, <u32>hash, fingerprint, fingerprint);
}

function countInBucket(filter: Filter, bucket: u64, fingerprint: u32): u32 {
  const slots = flatPeek(filter.pages, bucket, filter.bucketSize);
  let count: u32 = 0;
  for (let i: u32 = 0; i < filter.bucketSize; i++) {
    count += <u32>(<u32>load<u8>(slots + i) == fingerprint);
  }
  return count;
}

/** The copies of an item's fingerprint. As in Redis, they count twice if its two buckets are one. */
export function countItem(filter: Filter, hash: u64): u32 {
  const fingerprint = fingerprintOf(hash);
  const other = otherPosition(<u32>hash, fingerprint);
  let count: u32 = 0;
  for (let sub: u32 = 0; sub < filter.subFilterCount; sub++) {
    count += countInBucket(filter, bucketAt(filter, sub, <u32>hash), fingerprint) +
      countInBucket(filter, bucketAt(filter, sub, other), fingerprint);
  }
  return count;
}
