/**
 * A scalable cuckoo filter (Fan et al., "Cuckoo Filter: Practically Better Than Bloom",
 * 2014). A sub-filter is an array of buckets, and a bucket has `bucketSize` slots of one
 * byte. A slot holds the fingerprint of an item, or 0 if it is empty.
 *
 *   Filter         directory     sub-filters, the oldest first
 *   directory ---> | 0 | ------> | bucket | bucket |
 *                  | 1 | ------> | bucket | bucket | bucket | bucket |
 *                  |   |
 *
 * The entry of a key owns the filter, and the filter its directory and sub-filters. A paged
 * filter has no directory, and its sub-filters are flat arrays (paged/flat.ts).
 *
 * Complexity: a lookup reads two buckets of each sub-filter.
 * Invariants: the parameters are valid (`areValid`). Sub-filter `i` has
 * `bucketCount * expansion ** i` buckets, a power of two. So an item's buckets in an
 * older sub-filter follow from those in a newer one, which compaction relies on.
 */
import { FIRST_PLACE } from "../../paged/flat";
import { entryRest } from "../../paged/layout";
import {
  CUCKOO_BUCKET_SIZE_MAX,
  CUCKOO_EXPANSION_MAX,
  CUCKOO_ITERATIONS_MAX,
  CUCKOO_SUB_FILTERS_MAX,
} from "./constants";

/** The bytes that `CF.INFO` counts for a filter and for each sub-filter, besides the slots. */
const FILTER_SIZE_BYTES: f64 = 40;
const SUB_FILTER_SIZE_BYTES: f64 = 16;

/** The value of a key. */
@unmanaged
export class Filter {
  /** Insertions minus deletions. */
  itemCount: u64;
  /** Deletions since the last compaction. */
  deletionCount: u64;
  /** The number of buckets of the oldest sub-filter. */
  bucketCount: u64;
  /** The address of an array with the address of each sub-filter. */
  directory: u32;
  /** The number of addresses that fit the directory. */
  directoryCapacity: u32;
  subFilterCount: u32;
  bucketSize: u32;
  /** The number of fingerprints that an insertion may displace before the filter grows. */
  iterationsMax: u32;
  /** The factor by which each sub-filter exceeds the one before; 0 if the filter does not grow. */
  expansion: u32;
  /** The head of a paged filter, or 0. */
  pages: u32;
}

const DRAFT: u32 = <u32>memory.data(offsetof<Filter>(), 8);

/** The place for the parameters of a filter that is about to be built. It has no sub-filters. */
export function sharedDraft(): Filter {
  return changetype<Filter>(DRAFT);
}

// @ts-ignore: decorator
@inline
export function filterOf(entry: u32): Filter {
  return changetype<Filter>(entryRest(entry));
}

/** The place in the directory that holds the address of a sub-filter. */
// @ts-ignore: decorator
@inline
export function directorySlot(filter: Filter, sub: u32): u32 {
  return filter.directory + (sub << 2);
}

/** The place of a sub-filter's first slot. */
// @ts-ignore: decorator
@inline
export function slotsOf(filter: Filter, sub: u32): u64 {
  return filter.pages == 0 ? <u64>load<u32>(directorySlot(filter, sub)) : FIRST_PLACE + slotsBefore(filter, sub);
}

/** The number of buckets of a sub-filter that `fits`. */
// @ts-ignore: decorator
@inline
export function bucketsOf(filter: Filter, sub: u32): u32 {
  // Without expansion, `sub` is 0.
  return <u32>filter.bucketCount << sub * ctz<u32>(filter.expansion);
}

/** The length of a sub-filter that `fits`. */
export function bytesOf(filter: Filter, sub: u32): u32 {
  return bucketsOf(filter, sub) * filter.bucketSize;
}

/** Whether a sub-filter would have at most so many bytes. */
export function fits(filter: Filter, sub: u32, bytesMax: f64): bool {
  const bucketBits = <u32>ctz<u64>(filter.bucketCount) + sub * ctz<u32>(filter.expansion);
  return bucketBits < 32 && <f64>(<u64>filter.bucketSize << <u64>bucketBits) <= bytesMax;
}

/** The slots of the first sub-filters, all of which fit. Their lengths are a geometric series. */
function slotsBefore(filter: Filter, subFilters: u32): u64 {
  const first = <u64>bytesOf(filter, 0);
  const factor = <u64>filter.expansion;
  if (factor <= 1 || subFilters == 0) return first * subFilters;
  return (<u64>bytesOf(filter, subFilters - 1) * factor - first) / (factor - 1);
}

/** The size with so many sub-filters, all of which fit, as `CF.INFO` reports it. */
export function sizeWith(filter: Filter, subFilters: u32): f64 {
  return FILTER_SIZE_BYTES + SUB_FILTER_SIZE_BYTES * <f64>subFilters + <f64>slotsBefore(filter, subFilters);
}

/** Whether a filter can have these parameters and so many sub-filters, whatever their size. */
export function areValid(filter: Filter, subFilters: u64): bool {
  return popcnt<u64>(filter.bucketCount) == 1 &&
    filter.bucketSize != 0 && filter.bucketSize <= CUCKOO_BUCKET_SIZE_MAX &&
    filter.iterationsMax != 0 && filter.iterationsMax <= CUCKOO_ITERATIONS_MAX &&
    popcnt<u32>(filter.expansion) <= 1 && filter.expansion <= CUCKOO_EXPANSION_MAX &&
    subFilters != 0 && subFilters <= <u64>subFiltersMax(filter);
}

export function subFiltersMax(filter: Filter): u32 {
  return filter.expansion == 0 ? 1 : CUCKOO_SUB_FILTERS_MAX;
}
