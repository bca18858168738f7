/** Sorting centroids in place, by mean and then by weight. The order is total, so the result is unique. */
import { heapify, sortHeap } from "../../base/priority_queue";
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

/** The centroid that a heapsort has taken out of the array. */
const taken = changetype<Centroid>(memory.data(offsetof<Centroid>(), 16));

/** The centroids of a digest as a max-heap (base/priority_queue.ts). */
@unmanaged
export class CentroidHeap {
  @inline get arity(): u32 {
    return 2;
  }

  @inline keyAt(index: u32): Centroid {
    return centroidAt(changetype<TDigest>(this), index);
  }

  @inline precedes(a: Centroid, b: Centroid): bool {
    return precedes(b.mean, b.weight, a);
  }

  @inline move(to: u32, source: u32): void {
    this.put(to, this.keyAt(source));
  }

  @inline take(index: u32): Centroid {
    v128.store(changetype<u32>(taken), v128.load(changetype<u32>(this.keyAt(index))));
    return taken;
  }

  @inline put(index: u32, item: Centroid): void {
    set(changetype<TDigest>(this), index, item.mean, item.weight);
  }
}

/** Heapsort needs no memory, and no input makes it slow. */
function heapSort(digest: TDigest): void {
  const heap = changetype<CentroidHeap>(digest);
  heapify<CentroidHeap, Centroid>(heap, digest.count);
  sortHeap<CentroidHeap, Centroid>(heap, digest.count);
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
