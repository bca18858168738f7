/** Building, compressing and merging digests. Nothing here writes undo records. */
import { alloc, allocBuffer, free } from "../../base/memory";
import { bytesFor, capacityOf, Centroid, centroidAt, TDigest } from "./layout";
import { sortCentroids } from "./sort";

let total: u32 = 0;

/** The number of digests in memory. */
export function tDigestTotal(): u32 {
  return total;
}

/** An empty digest; null when out of memory. */
export function digestNew(compression: u32): TDigest | null {
  const digest = changetype<TDigest | null>(alloc(bytesFor(capacityOf(compression))));
  if (!digest) return null;
  digest.compression = compression;
  clear(digest);
  total++;
  return digest;
}

export function digestFree(digest: TDigest): void {
  free(changetype<u32>(digest));
  total--;
}

export function clear(digest: TDigest): void {
  digest.count = 0;
  digest.mergedCount = 0;
  digest.mergedWeight = 0;
  digest.weight = 0;
  digest.min = f64.MAX_VALUE;
  digest.max = -f64.MAX_VALUE;
  digest.compressions = 0;
}

/** A sorted copy without spare capacity, which the caller passes to `free`; null when out of memory. */
export function sortedCopy(digest: TDigest): TDigest | null {
  const block = allocBuffer(bytesFor(digest.count));
  if (block == 0) return null;
  memory.copy(block, changetype<u32>(digest), bytesFor(digest.count));
  sortCentroids(changetype<TDigest>(block));
  return changetype<TDigest>(block);
}

/** Adds a centroid to one whose mean is not larger. */
function absorb(cluster: Centroid, next: Centroid): void {
  cluster.weight += next.weight;
  let mean = cluster.mean + (next.mean - cluster.mean) * next.weight / cluster.weight;
  if (!isFinite(mean)) {
    const share = next.weight / cluster.weight;
    mean = cluster.mean * (1 - share) + next.mean * share;
  }
  cluster.mean = min(max(mean, cluster.mean), next.mean) + 0;
}

/**
 * Joins sorted neighbours while a cluster's weight times `scale` is at most q (1 - q) at
 * both of its ends, where q is the quantile. This is the paper's scale function k2.
 */
function joinNeighbours(digest: TDigest, scale: f64): void {
  let last: u32 = 0;
  let before: f64 = 0;
  for (let i: u32 = 1; i < digest.count; i++) {
    const cluster = centroidAt(digest, last);
    const next = centroidAt(digest, i);
    const joined = cluster.weight + next.weight;
    const start = before / digest.weight;
    const end = (before + joined) / digest.weight;
    if (joined * scale <= min(start * (1 - start), end * (1 - end))) {
      absorb(cluster, next);
      continue;
    }
    before += cluster.weight;
    const opened = centroidAt(digest, ++last);
    opened.mean = next.mean;
    opened.weight = next.weight;
  }
  digest.count = last + 1;
}

/** Whether so many centroids can be appended without a compression. As in Redis, one place stays free. */
// @ts-ignore: decorator
@inline
export function hasSpaceFor(digest: TDigest, centroids: u32): bool {
  return digest.count + centroids < capacityOf(digest.compression);
}

/** Sorts the centroids and joins as many as the compression allows. */
export function compress(digest: TDigest): void {
  const weight = digest.weight;
  if (digest.count > 1) {
    sortCentroids(digest);
    let scale = <f64>digest.compression / (2 * NativeMath.PI * weight * NativeMath.log(weight));
    // A tiny compression with an enormous weight can leave the array full after one pass.
    do {
      joinNeighbours(digest, scale);
      scale /= 2;
    } while (!hasSpaceFor(digest, 1));
  }
  digest.mergedCount = digest.count;
  digest.mergedWeight = weight;
  digest.compressions++;
}

/** Appends a centroid, after a compression if the array is full. */
export function append(digest: TDigest, mean: f64, weight: f64): void {
  if (!hasSpaceFor(digest, 1)) compress(digest);
  const centroid = centroidAt(digest, digest.count++);
  // Adding 0 turns -0 into 0.
  centroid.mean = mean + 0;
  centroid.weight = weight;
  digest.weight += weight;
  digest.min = min(digest.min, centroid.mean);
  digest.max = max(digest.max, centroid.mean);
}

/** Adds the compressed centroids of `source`, which stays as it is; false when out of memory. */
export function merge(target: TDigest, source: TDigest): bool {
  const copy = sortedCopy(source);
  if (!copy) return false;
  compress(copy);
  if (target.count != target.mergedCount) compress(target);
  for (let i: u32 = 0; i < copy.count; i++) {
    append(target, centroidAt(copy, i).mean, centroidAt(copy, i).weight);
  }
  target.min = min(target.min, source.min);
  target.max = max(target.max, source.max);
  free(changetype<u32>(copy));
  return true;
}
