/** The primitives of the `TDIGEST.*` commands. Those that can fail return T_DIGEST_*. */
import { free } from "../../base/memory";
import { collectionStore } from "../../keyspace/collection";
import { ENCODING_RAW, entryIsPaged } from "../../keyspace/entry";
import { touched } from "../../keyspace/touched";
import { undoOpen } from "../../keyspace/undo";
import { argLength, argPtr } from "../../resp/frame";
import { remember } from "./add";
import { T_DIGEST_DONE, T_DIGEST_NO_MEMORY, T_DIGEST_OVERFLOW } from "./constants";
import { clear, compress, digestFree, digestNew, merge, sortedCopy } from "./digest";
import { capacityOf, centroidAt, TDigest, tDigestOf, WEIGHT_MAX } from "./layout";
import { sortCentroids } from "./sort";
import { TYPE_T_DIGEST } from "./tag";

export { tDigestAdd } from "./add";
export { tDigestTotal } from "./digest";

/** An empty digest for `tDigestStore` or `tDigestDiscard`; 0 when out of memory. */
export function tDigestDraft(compression: u32): u32 {
  return changetype<u32>(digestNew(compression));
}

export function tDigestDiscard(draft: u32): void {
  digestFree(changetype<TDigest>(draft));
}

/** Merges an entry's digest into a draft. */
export function tDigestMerge(draft: u32, entry: u32): i32 {
  const target = changetype<TDigest>(draft);
  if (tDigestOf(entry).weight > WEIGHT_MAX - target.weight) return T_DIGEST_OVERFLOW;
  return merge(target, tDigestOf(entry)) ? T_DIGEST_DONE : T_DIGEST_NO_MEMORY;
}

/** Stores a draft under the key at argument 1, whatever that held. After a failure it is still a draft. */
export function tDigestStore(db: u32, draft: u32): i32 {
  const entry = collectionStore(db, argPtr(1), argLength(1), TYPE_T_DIGEST, ENCODING_RAW, draft);
  return entry != 0 ? T_DIGEST_DONE : T_DIGEST_NO_MEMORY;
}

export function tDigestReset(db: u32, entry: u32): i32 {
  const digest = tDigestOf(entry);
  // Later additions overwrite the centroids without recording them.
  if (!remember(digest, digest.count)) return T_DIGEST_NO_MEMORY;
  clear(digest);
  touched(db, entry, 1);
  return T_DIGEST_DONE;
}

/** A compressed copy of an entry's digest for `tDigestSummaryFree`; 0 when out of memory. */
export function tDigestSummary(entry: u32): u32 {
  // Sorting in place speeds up the next read, but an undo log relies on the order.
  if (!undoOpen && !entryIsPaged(entry)) sortCentroids(tDigestOf(entry));
  const copy = sortedCopy(tDigestOf(entry));
  if (copy) compress(copy);
  return changetype<u32>(copy);
}

export function tDigestSummaryCount(summary: u32): u32 {
  return changetype<TDigest>(summary).count;
}

/** The address of a summary's centroids: pairs of doubles, a mean and a weight. */
export function tDigestSummaryCentroids(summary: u32): u32 {
  return changetype<u32>(centroidAt(changetype<TDigest>(summary), 0));
}

export function tDigestSummaryFree(summary: u32): void {
  free(summary);
}

export function tDigestCapacity(compression: u32): u32 {
  return capacityOf(compression);
}

export function tDigestCompression(entry: u32): u32 {
  return tDigestOf(entry).compression;
}

export function tDigestCount(entry: u32): u32 {
  return tDigestOf(entry).count;
}

export function tDigestMergedCount(entry: u32): u32 {
  return tDigestOf(entry).mergedCount;
}

export function tDigestWeight(entry: u32): f64 {
  return tDigestOf(entry).weight;
}

export function tDigestMergedWeight(entry: u32): f64 {
  return tDigestOf(entry).mergedWeight;
}

export function tDigestCompressions(entry: u32): f64 {
  return <f64>tDigestOf(entry).compressions;
}

/** The smallest observation; NaN if there is none. */
export function tDigestMin(entry: u32): f64 {
  return tDigestOf(entry).count == 0 ? NaN : tDigestOf(entry).min;
}

/** The largest observation; NaN if there is none. */
export function tDigestMax(entry: u32): f64 {
  return tDigestOf(entry).count == 0 ? NaN : tDigestOf(entry).max;
}
