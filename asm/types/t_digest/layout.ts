/**
 * A merging t-digest (Dunning and Ertl, "Computing Extremely Accurate Quantiles Using
 * t-Digests", 2019). Observations are appended as centroids of weight 1, and all centroids
 * are compressed when the array is full.
 *
 *   one block, owned by the entry of a key
 *   | TDigest | mean weight | mean weight | ... unused ... |
 *             |<--- `count` centroids --->|
 *             |<------------ `capacityOf` ---------------->|
 *
 * The `rest` of a paged digest is the header, and its bytes (paged/bytes.ts) are the centroids.
 * An addition writes one centroid; all else works on a copy, as reads do anyway.
 *
 * No estimate and no later compression depends on the order of the centroids, or on
 * `mergedCount` and `mergedWeight` (decision 0002).
 *
 * Complexity: adding takes amortized O(1), or O(log compression) without memory to sort in.
 * Invariants: means are finite and never -0; weights are whole numbers from 1 on, and
 * `weight` is their sum, at most WEIGHT_MAX.
 */
import { entryRest } from "../../paged/layout";

/** The most observations, 2 ** 53 - 1: RDB holds weights as doubles. */
export const WEIGHT_MAX: f64 = 9007199254740991;

export const CENTROID_BYTES: u32 = 16;
export const HEADER_BYTES: u32 = <u32>offsetof<TDigest>();

/** A cluster of neighbouring observations. */
@unmanaged
export class Centroid {
  mean: f64;
  /** The number of observations. */
  weight: f64;
}

/** The value of a key. */
@unmanaged
export class TDigest {
  compression: u32;
  /** The number of centroids. */
  count: u32;
  /** The number of centroids after the last compression or load, for `TDIGEST.INFO`. */
  mergedCount: u32;
  /** The head of a paged digest, or 0. */
  pages: u32;
  /** The sum of their weights. */
  mergedWeight: f64;
  /** The number of observations. */
  weight: f64;
  /** The extreme observations; the largest double and its negative while there are none. */
  min: f64;
  max: f64;
  /** The number of compressions since the digest was created or reset. */
  compressions: u64;
}

// @ts-ignore: decorator
@inline
export function tDigestOf(entry: u32): TDigest {
  return changetype<TDigest>(entryRest(entry));
}

// @ts-ignore: decorator
@inline
export function centroidAt(digest: TDigest, index: u32): Centroid {
  return changetype<Centroid>(changetype<u32>(digest) + bytesFor(index));
}

/** The number of centroids that a digest has space for, as in Redis. */
// @ts-ignore: decorator
@inline
export function capacityOf(compression: u32): u32 {
  return 6 * compression + 10;
}

/** The size of a digest with so many centroids. */
// @ts-ignore: decorator
@inline
export function bytesFor(centroids: u32): u32 {
  return HEADER_BYTES + centroids * CENTROID_BYTES;
}

/** Whether the centroids and the extremes keep the invariants. */
export function isValid(digest: TDigest): bool {
  let total: f64 = 0;
  for (let i: u32 = 0; i < digest.count; i++) {
    const centroid = centroidAt(digest, i);
    const weight = centroid.weight;
    if (!isFinite(centroid.mean) || !(weight >= 1) || weight != floor(weight)) return false;
    total += weight;
  }
  if (total != digest.weight || total > WEIGHT_MAX) return false;
  if (total == 0) return digest.min == f64.MAX_VALUE && digest.max == -f64.MAX_VALUE;
  return isFinite(digest.min) && isFinite(digest.max) && digest.min <= digest.max;
}
