/** Building a filter, adding items to it and looking them up. */
import { alloc, free } from "../../base/memory";
import { put32, put64, undoAlloc, undoReserve } from "../../keyspace/undo";
import { FIRST_PLACE, flatKeep } from "../../paged/flat";
import { firstHash, hasBits, secondHash, setBits } from "./bits";
import {
  BLOOM_DONE,
  BLOOM_FULL,
  BLOOM_IMPOSSIBLE,
  BLOOM_NO_MEMORY,
  BLOOM_PRESENT,
  BLOOM_TOO_LARGE,
} from "./constants";
import {
  bitsOf,
  Filter,
  FLAG_NONSCALING,
  HASH_COUNT_MAX,
  nextOf,
  sizeOf,
  SUB_FILTER_BYTES,
  SUB_FILTERS_MAX,
  SubFilter,
} from "./layout";
import { plan, sharedDraft, TIGHTENING_RATIO } from "./sizing";

/** The undo records of `append`: the block, two links and a count. */
const APPEND_RECORDS: u32 = 4;

let total: u32 = 0;

/** The number of filters in memory. */
export function bloomTotal(): u32 {
  return total;
}

/** A filter that has no sub-filter yet; null when out of memory. */
export function filterNew(flags: u32, expansion: u32, pages: u32): Filter | null {
  const filter = changetype<Filter | null>(alloc(<u32>offsetof<Filter>()));
  if (!filter) return null;
  filter.oldest = null;
  filter.newest = null;
  filter.subFilterCount = 0;
  filter.flags = flags;
  filter.expansion = expansion;
  filter.pages = pages;
  total++;
  return filter;
}

export function filterFree(filter: Filter): void {
  let sub = filter.oldest;
  while (sub) {
    const next: SubFilter | null = sub.next;
    free(changetype<u32>(sub));
    sub = next;
  }
  free(changetype<u32>(filter));
  total--;
}

/** Appends a sub-filter with the parameters of a valid draft, and no bits set. False when out of memory. */
export function append(filter: Filter, draft: SubFilter): bool {
  if (!undoReserve(APPEND_RECORDS)) return false;
  const block = undoAlloc(SUB_FILTER_BYTES + (filter.pages == 0 ? draft.bytes : 8));
  if (block == 0) return false;
  memory.copy(block, changetype<u32>(draft), SUB_FILTER_BYTES);
  const sub = changetype<SubFilter>(block);
  sub.next = null;
  sub.modulus = sub.exponent != 0 ? <u64>1 << <u64>sub.exponent : <u64>sub.bytes << 3;
  sub.overflow = (0 - sub.modulus) % sub.modulus;
  const last = filter.newest;
  if (filter.pages == 0) memory.fill(block + SUB_FILTER_BYTES, 0, sub.bytes);
  else store<u64>(block, last ? bitsOf(filter, last) + last.bytes : FIRST_PLACE, SUB_FILTER_BYTES);
  const address = changetype<u32>(filter);
  const link = filter.newest
    ? changetype<u32>(filter.newest) + <u32>offsetof<SubFilter>("next")
    : address + <u32>offsetof<Filter>("oldest");
  put32(link, block);
  put32(address + <u32>offsetof<Filter>("newest"), block);
  put32(address + <u32>offsetof<Filter>("subFilterCount"), filter.subFilterCount + 1);
  return true;
}

/** Appends an empty sub-filter, unless the filter would be larger than `sizeMax`. Returns BLOOM_*. */
export function grow(filter: Filter, capacity: f64, errorRate: f64, sizeMax: f64): i32 {
  if (filter.subFilterCount == SUB_FILTERS_MAX) return BLOOM_IMPOSSIBLE;
  const draft = sharedDraft();
  const result = plan(draft, capacity, errorRate, filter.flags);
  if (result != BLOOM_DONE) return result;
  if (sizeOf(filter) + <f64>(SUB_FILTER_BYTES + draft.bytes) > sizeMax) return BLOOM_TOO_LARGE;
  return append(filter, draft) ? BLOOM_DONE : BLOOM_NO_MEMORY;
}

// @ts-ignore: decorator
@inline
export function newestOf(filter: Filter): SubFilter {
  return changetype<SubFilter>(filter.newest);
}

/** Whether one of the sub-filters before the newest has an item. */
// @ts-ignore: decorator
@inline
function olderHave(filter: Filter, first: u64, second: u64): bool {
  for (let sub = filter.oldest; sub != filter.newest; sub = nextOf(sub)) {
    if (hasBits(filter, changetype<SubFilter>(sub), first, second)) return true;
  }
  return false;
}

/** Whether an item may have been added. */
export function filterHas(filter: Filter, item: u32, length: u32): bool {
  const first = firstHash(filter.flags, item, length);
  const second = secondHash(filter.flags, item, length, first);
  return hasBits(filter, newestOf(filter), first, second) || olderHave(filter, first, second);
}

/**
 * Adds an item; a full filter grows, to at most `sizeMax` bytes. Returns BLOOM_*. If it
 * `readsFirst`, pages throw before the first bit is set, and too many give BLOOM_NO_MEMORY.
 */
export function filterAdd(filter: Filter, item: u32, length: u32, sizeMax: f64, readsFirst: bool = false): i32 {
  const first = firstHash(filter.flags, item, length);
  const second = secondHash(filter.flags, item, length, first);
  if (olderHave(filter, first, second)) return BLOOM_PRESENT;
  let sub = newestOf(filter);
  if (sub.count >= sub.capacity) {
    if (hasBits(filter, sub, first, second)) return BLOOM_PRESENT;
    if ((filter.flags & FLAG_NONSCALING) != 0) return BLOOM_FULL;
    if (!undoReserve(APPEND_RECORDS + HASH_COUNT_MAX + 1)) return BLOOM_NO_MEMORY;
    const capacity = <f64>sub.capacity * <f64>filter.expansion;
    const result = grow(filter, capacity, sub.errorRate * TIGHTENING_RATIO, sizeMax);
    if (result != BLOOM_DONE) return result;
    sub = newestOf(filter);
  }
  if (!undoReserve(sub.hashCount + 1)) return BLOOM_NO_MEMORY;
  if (readsFirst) {
    if (!flatKeep(sub.hashCount)) return BLOOM_NO_MEMORY;
    if (hasBits(filter, sub, first, second, true)) return BLOOM_PRESENT;
  }
  if (!setBits(filter, sub, first, second)) return BLOOM_PRESENT;
  put64(changetype<u32>(sub) + <u32>offsetof<SubFilter>("count"), sub.count + 1);
  return BLOOM_DONE;
}
