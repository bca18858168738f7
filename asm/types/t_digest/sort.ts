/**
 * Sorting centroids in place, by mean and then by weight. The order is total, so the result is unique.
 *
 * Every read of a paged digest sorts its centroids, so long runs get a radix sort, in linear time.
 * Runs are given by the addresses of their first centroid and of their end.
 */
import { allocBuffer, free } from "../../base/memory";
import { heapify, sortHeap } from "../../base/priority_queue";
import { Centroid, CENTROID_BYTES, centroidAt, TDigest } from "./layout";

/** Up to so many centroids after a sorted prefix are inserted one by one. */
const INSERTIONS_MAX: u32 = 16;
/** Shorter runs do not repay clearing and summing the buckets of a radix sort. */
const RADIX_COUNT_MIN: u32 = 128;
const DIGIT_BITS: u32 = 11;
const DIGIT_MASK: u32 = (1 << DIGIT_BITS) - 1;
const BUCKETS_BYTES: u32 = 4 << DIGIT_BITS;

/** For the low and the high digit: the size of each bucket, and then the address of its next centroid. */
const lowBuckets: u32 = <u32>memory.data(BUCKETS_BYTES, 16);
const highBuckets: u32 = <u32>memory.data(BUCKETS_BYTES, 16);
/** The centroid that an insertion or a heapsort has taken out of the array. */
const taken: u32 = <u32>memory.data(offsetof<Centroid>(), 16);

// @ts-ignore: decorator
@inline
function precedes(first: u32, second: u32): bool {
  const a = changetype<Centroid>(first);
  const b = changetype<Centroid>(second);
  return a.mean < b.mean || a.mean == b.mean && a.weight < b.weight;
}

// @ts-ignore: decorator
@inline
function copy(to: u32, source: u32): void {
  v128.store(to, v128.load(source));
}

function insertionSort(start: u32, sortedEnd: u32, end: u32): void {
  for (let next = sortedEnd; next < end; next += CENTROID_BYTES) {
    copy(taken, next);
    let hole = next;
    for (; hole != start && precedes(taken, hole - CENTROID_BYTES); hole -= CENTROID_BYTES) {
      copy(hole, hole - CENTROID_BYTES);
    }
    copy(hole, taken);
  }
}

/** A run of centroids as a max-heap (base/priority_queue.ts). Its keys are their addresses. */
@unmanaged
export class CentroidHeap {
  @inline get arity(): u32 {
    return 2;
  }

  @inline keyAt(index: u32): u32 {
    return changetype<u32>(this) + index * CENTROID_BYTES;
  }

  @inline precedes(a: u32, b: u32): bool {
    return precedes(b, a);
  }

  @inline move(to: u32, source: u32): void {
    this.put(to, this.keyAt(source));
  }

  @inline take(index: u32): u32 {
    copy(taken, this.keyAt(index));
    return taken;
  }

  @inline put(index: u32, item: u32): void {
    copy(this.keyAt(index), item);
  }
}

/** Heapsort needs no memory, and no input makes it slow. */
function heapSort(start: u32, end: u32): void {
  const count = (end - start) / CENTROID_BYTES;
  heapify<CentroidHeap, u32>(changetype<CentroidHeap>(start), count);
  sortHeap<CentroidHeap, u32>(changetype<CentroidHeap>(start), count);
}

/** A number that orders centroids as their means do. Adding 0 makes the two zeros equal. */
// @ts-ignore: decorator
@inline
function keyOf(centroid: u32): u64 {
  const bits = reinterpret<i64>(changetype<Centroid>(centroid).mean + 0);
  return <u64>(bits ^ (bits >> 63 | i64.MIN_VALUE));
}

/** The address of the bucket for the digit at `shift` of a key's distance from the lowest. */
// @ts-ignore: decorator
@inline
function bucketOf(buckets: u32, centroid: u32, lowest: u64, shift: u64): u32 {
  return buckets + ((<u32>(keyOf(centroid) - lowest >> shift) & DIGIT_MASK) << 2);
}

/** Copies a run to `target`, stably sorted by the digit whose buckets have been counted. */
function distribute(buckets: u32, start: u32, end: u32, target: u32, lowest: u64, shift: u64): void {
  for (let bucket = buckets; bucket < buckets + BUCKETS_BYTES; bucket += 4) {
    const bytes = load<u32>(bucket);
    store<u32>(bucket, target);
    target += bytes;
  }
  for (let at = start; at < end; at += CENTROID_BYTES) {
    const bucket = bucketOf(buckets, at, lowest, shift);
    const to = load<u32>(bucket);
    store<u32>(bucket, to + CENTROID_BYTES);
    copy(to, at);
  }
}

/** Sorts by the two highest digits in which the keys differ, and then each run in which those are equal. */
function radixSort(start: u32, end: u32, spare: u32): void {
  let lowest = u64.MAX_VALUE;
  let highest: u64 = 0;
  for (let at = start; at < end; at += CENTROID_BYTES) {
    lowest = min(lowest, keyOf(at));
    highest = max(highest, keyOf(at));
  }
  if (lowest == highest) return heapSort(start, end);
  const shift = <u64>max<i32>(0, 64 - <i32>clz(highest - lowest) - 2 * <i32>DIGIT_BITS);
  memory.fill(lowBuckets, 0, BUCKETS_BYTES);
  memory.fill(highBuckets, 0, BUCKETS_BYTES);
  for (let at = start; at < end; at += CENTROID_BYTES) {
    const low = bucketOf(lowBuckets, at, lowest, shift);
    const high = bucketOf(highBuckets, at, lowest, shift + DIGIT_BITS);
    store<u32>(low, load<u32>(low) + CENTROID_BYTES);
    store<u32>(high, load<u32>(high) + CENTROID_BYTES);
  }
  distribute(lowBuckets, start, end, spare, lowest, shift);
  distribute(highBuckets, spare, spare + (end - start), start, lowest, shift + DIGIT_BITS);
  for (let next = start + CENTROID_BYTES; next < end; next += CENTROID_BYTES) {
    if (!precedes(next, next - CENTROID_BYTES)) continue;
    const digits = keyOf(next) - lowest >> shift;
    let first = next - CENTROID_BYTES;
    while (first != start && keyOf(first - CENTROID_BYTES) - lowest >> shift == digits) first -= CENTROID_BYTES;
    while (next + CENTROID_BYTES < end && keyOf(next + CENTROID_BYTES) - lowest >> shift == digits) next += CENTROID_BYTES;
    sortRun(first, next + CENTROID_BYTES, spare);
  }
}

/** Sorts a run. `spare` is a block of at least its size, or 0 if that is still to be allocated. */
function sortRun(start: u32, end: u32, spare: u32): void {
  let sortedEnd = min(start + CENTROID_BYTES, end);
  while (sortedEnd < end && !precedes(sortedEnd, sortedEnd - CENTROID_BYTES)) sortedEnd += CENTROID_BYTES;
  if (end - sortedEnd <= INSERTIONS_MAX * CENTROID_BYTES) return insertionSort(start, sortedEnd, end);
  if (end - start < RADIX_COUNT_MIN * CENTROID_BYTES) return heapSort(start, end);
  if (spare != 0) return radixSort(start, end, spare);
  const block = allocBuffer(end - start);
  if (block == 0) return heapSort(start, end);
  radixSort(start, end, block);
  free(block);
}

/** Sorts the centroids, without undo records. It cannot fail. */
export function sortCentroids(digest: TDigest): void {
  sortRun(changetype<u32>(centroidAt(digest, 0)), changetype<u32>(centroidAt(digest, digest.count)), 0);
}
