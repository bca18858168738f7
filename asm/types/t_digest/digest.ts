/** Building, compressing and merging digests. Nothing here writes undo records. */
import { alloc, allocBuffer, free } from "../../base/memory";
import { pagedOverwrite, pagedRead } from "../../paged/bytes";
import { SAVING_SLOT, scratchFree, scratchTake } from "../../paged/scratch";
import { bytesFor, capacityOf, Centroid, CENTROID_BYTES, centroidAt, HEADER_BYTES, TDigest } from "./layout";
import { sortCentroids } from "./sort";

let total: u32 = 0;

/** The number of digests in memory. */
export function tDigestTotal(): u32 {
  return total;
}

/** An empty digest for a head or 0; null when out of memory. */
export function digestNew(compression: u32, pages: u32 = 0): TDigest | null {
  const digest = changetype<TDigest | null>(alloc(bytesFor(pages == 0 ? capacityOf(compression) : 0)));
  if (!digest) return null;
  digest.compression = compression;
  digest.pages = pages;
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

/** A whole digest itself, or a whole copy of a paged one in SAVING_SLOT (paged/scratch.ts). */
export function wholeOf(digest: TDigest): TDigest {
  if (digest.pages == 0) return digest;
  const block = scratchTake(SAVING_SLOT, bytesFor(digest.count));
  memory.copy(block, changetype<u32>(digest), HEADER_BYTES);
  changetype<TDigest>(block).pages = 0;
  pagedRead(digest.pages, 0, digest.count * CENTROID_BYTES, block + HEADER_BYTES);
  return changetype<TDigest>(block);
}

/** Gives a paged digest the header and the centroids of a whole one. */
export function pageOut(digest: TDigest, whole: TDigest): void {
  const pages = digest.pages;
  memory.copy(changetype<u32>(digest), changetype<u32>(whole), HEADER_BYTES);
  digest.pages = pages;
  pagedOverwrite(pages, 0, changetype<u32>(whole) + HEADER_BYTES, whole.count * CENTROID_BYTES);
}

/** A sorted copy without spare capacity, which the caller passes to `free`; null when out of memory. */
export function sortedCopy(digest: TDigest): TDigest | null {
  const whole = wholeOf(digest);
  const block = allocBuffer(bytesFor(digest.count));
  if (block != 0) memory.copy(block, changetype<u32>(whole), bytesFor(digest.count));
  if (whole != digest) scratchFree(SAVING_SLOT);
  if (block == 0) return null;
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
  if (digest.pages != 0) {
    const whole = wholeOf(digest);
    compress(whole);
    pageOut(digest, whole);
    return scratchFree(SAVING_SLOT);
  }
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

/** A centroid on its way into pages. */
const appended: Centroid = changetype<Centroid>(memory.data(CENTROID_BYTES, 8));

/** Appends a centroid, after a compression if the array is full. */
export function append(digest: TDigest, mean: f64, weight: f64): void {
  if (!hasSpaceFor(digest, 1)) compress(digest);
  const centroid = digest.pages == 0 ? centroidAt(digest, digest.count) : appended;
  // Adding 0 turns -0 into 0.
  centroid.mean = mean + 0;
  centroid.weight = weight;
  if (digest.pages != 0) pagedOverwrite(digest.pages, digest.count * CENTROID_BYTES, changetype<u32>(centroid), CENTROID_BYTES);
  digest.count++;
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
