/**
 * A scalable Bloom filter (Almeida et al., "Scalable Bloom Filters", 2007): a list of
 * sub-filters, each with half the error rate of the one before. An item is present if
 * any of them has it, and new items go into the newest.
 *
 *   Filter             SubFilter, 64 bytes, and its bit array in the same block
 *   oldest ----------> | next | ... | bits ...... |
 *                         |
 *   newest ----------> | null | ... | bits .................... |
 *
 * The entry of a key owns the filter, and the filter its sub-filters. Bit `p` is the
 * mask `1 << p % 8` of byte `p / 8`. In a paged filter, a sub-filter is followed by the u64
 * place of its bits (paged/flat.ts).
 *
 * Complexity: a lookup reads at most `hashCount` bits of each sub-filter.
 * Invariants: a filter has 1 to SUB_FILTERS_MAX sub-filters, each of which `isValid`.
 * Only counts, bits and the end of the list ever change.
 */
import { entryRest } from "../../paged/layout";

/** Flag: sizes are not rounded up to a power of two. */
export const FLAG_EXACT_SIZE: u32 = 1;
/** Flag: a capacity is the base-2 logarithm of a number of bits. */
export const FLAG_CAPACITY_IS_EXPONENT: u32 = 2;
/** Flag: items are hashed to 64 bits instead of 32. */
export const FLAG_HASH_64: u32 = 4;
/** Flag: a full filter refuses new items. */
export const FLAG_NONSCALING: u32 = 8;
export const FLAGS_ALL: u32 = 15;

/** An error rate can be halved 1,074 times before it is zero, so commands make fewer. */
export const SUB_FILTERS_MAX: u32 = 1100;
/** The hash count for the smallest error rate that a double can hold. */
export const HASH_COUNT_MAX: u32 = 1075;
/** The largest capacity or count of a sub-filter. Their sums fit a signed 64-bit reply. */
export const ITEMS_MAX: u64 = 1 << 52;

export const SUB_FILTER_BYTES: u32 = 64;
/** The bytes that `BF.INFO` counts for a filter without its sub-filters. */
export const FILTER_SIZE_BYTES: u32 = 32;

/** One plain Bloom filter. */
@unmanaged
export class SubFilter {
  /** The next newer sub-filter. */
  next: SubFilter | null;
  /** The length of the bit array. */
  bytes: u32;
  /** The number of bits that an item sets. */
  hashCount: u32;
  /** If this is not 0, only the first `2 ** exponent` bits are used. */
  exponent: u32;
  /** The number of bits that are used. */
  modulus: u64;
  /** `2 ** 64 % modulus`. */
  overflow: u64;
  /** The number of items at which the sub-filter is full. */
  capacity: u64;
  count: u64;
  errorRate: f64;
  bitsPerItem: f64;
}

/** The value of a key. */
@unmanaged
export class Filter {
  oldest: SubFilter | null;
  newest: SubFilter | null;
  subFilterCount: u32;
  /** A combination of FLAG_*. */
  flags: u32;
  /** The factor by which the capacity of each sub-filter exceeds that of the one before. */
  expansion: u32;
  /** The head of a paged filter, or 0. */
  pages: u32;
}

// @ts-ignore: decorator
@inline
export function filterOf(entry: u32): Filter {
  return changetype<Filter>(entryRest(entry));
}

/** The step of a loop over sub-filters, in which the compiler does not know that `sub` is not null. */
// @ts-ignore: decorator
@inline
export function nextOf(sub: SubFilter | null): SubFilter | null {
  return changetype<SubFilter>(sub).next;
}

/** The place of a sub-filter's bit array. */
// @ts-ignore: decorator
@inline
export function bitsOf(filter: Filter, sub: SubFilter): u64 {
  const behind = changetype<u32>(sub) + SUB_FILTER_BYTES;
  return filter.pages == 0 ? <u64>behind : load<u64>(behind);
}

/** The sub-filter at an index, the oldest first. */
export function subFilterAt(filter: Filter, index: u32): SubFilter {
  let sub = filter.oldest;
  for (; index != 0; index--) sub = nextOf(sub);
  return changetype<SubFilter>(sub);
}

/** The number of items that have been added. */
export function itemCount(filter: Filter): u64 {
  let count: u64 = 0;
  for (let sub = filter.oldest; sub; sub = nextOf(sub)) count += sub.count;
  return count;
}

/** The size in bytes, as `BF.INFO` reports it: without the allocator's rounding. */
export function sizeOf(filter: Filter): f64 {
  let bytes = <f64>FILTER_SIZE_BYTES;
  for (let sub = filter.oldest; sub; sub = nextOf(sub)) {
    bytes += <f64>(SUB_FILTER_BYTES + sub.bytes);
  }
  return bytes;
}
