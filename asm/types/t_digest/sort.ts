/** Sorting centroids in place, by mean and then by weight. The order is total, so the result is unique. */
import { Centroid, centroidAt, TDigest } from "./layout";

/** Up to so many centroids after a sorted prefix are inserted one by one. */
const INSERTIONS_MAX: u32 = 16;

// @ts-ignore: decorator
@inline
function precedes(mean: f64, weight: f64, other: Centroid): bool {
  return mean < other.mean || mean == other.mean && weight < other.weight;
}

// @ts-ignore: decorator
@inline
function isAscending(digest: TDigest, first: u32, second: u32): bool {
  const centroid = centroidAt(digest, first);
  return precedes(centroid.mean, centroid.weight, centroidAt(digest, second));
}

// @ts-ignore: decorator
@inline
function set(digest: TDigest, index: u32, mean: f64, weight: f64): void {
  const centroid = centroidAt(digest, index);
  centroid.mean = mean;
  centroid.weight = weight;
}

// @ts-ignore: decorator
@inline
function move(digest: TDigest, to: u32, source: u32): void {
  const centroid = centroidAt(digest, source);
  set(digest, to, centroid.mean, centroid.weight);
}

function insertionSort(digest: TDigest, sortedCount: u32): void {
  for (let next = sortedCount; next < digest.count; next++) {
    const mean = centroidAt(digest, next).mean;
    const weight = centroidAt(digest, next).weight;
    let hole = next;
    for (; hole != 0 && precedes(mean, weight, centroidAt(digest, hole - 1)); hole--) {
      move(digest, hole, hole - 1);
    }
    set(digest, hole, mean, weight);
  }
}

/** Puts a centroid into the max-heap that has a hole at `root`, bottom-up. */
function sift(digest: TDigest, root: u32, end: u32, mean: f64, weight: f64): void {
  let hole = root;
  for (let child: u32 = 2 * hole + 1; child < end; child = 2 * hole + 1) {
    if (child + 1 < end) child += <u32>isAscending(digest, child, child + 1);
    move(digest, hole, child);
    hole = child;
  }
  while (hole != root) {
    const parent = (hole - 1) >> 1;
    if (precedes(mean, weight, centroidAt(digest, parent))) break;
    move(digest, hole, parent);
    hole = parent;
  }
  set(digest, hole, mean, weight);
}

/** Heapsort needs no memory, and no input makes it slow. */
function heapSort(digest: TDigest): void {
  for (let root = digest.count >> 1; root-- != 0;) {
    const centroid = centroidAt(digest, root);
    sift(digest, root, digest.count, centroid.mean, centroid.weight);
  }
  for (let end = digest.count - 1; end != 0; end--) {
    const mean = centroidAt(digest, end).mean;
    const weight = centroidAt(digest, end).weight;
    move(digest, end, 0);
    sift(digest, 0, end, mean, weight);
  }
}

/** Sorts the centroids, without undo records. It takes linear time if few are out of place. */
export function sortCentroids(digest: TDigest): void {
  let sortedCount = min<u32>(1, digest.count);
  while (sortedCount < digest.count && !isAscending(digest, sortedCount, sortedCount - 1)) {
    sortedCount++;
  }
  if (digest.count - sortedCount <= INSERTIONS_MAX) insertionSort(digest, sortedCount);
  else heapSort(digest);
}
