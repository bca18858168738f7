/**
 * The parameters of a sub-filter, computed or loaded, before it is allocated. The
 * arithmetic must give Redis's results to the last bit: a filter cannot be resized.
 */
import { flatBytesMax } from "../../paged/flat";
import { BLOOM_DONE, BLOOM_IMPOSSIBLE, BLOOM_TOO_LARGE } from "./constants";
import { FLAG_CAPACITY_IS_EXPONENT, FLAG_EXACT_SIZE, HASH_COUNT_MAX, ITEMS_MAX, SubFilter } from "./layout";

/** ln 2 and its square, to the 15 digits that Redis uses. Exact values give other hash counts. */
const LN_2: f64 = 0.693147180559945;
const LN_2_SQUARED: f64 = 0.480453013918201;
const EXPONENT_MAX: u32 = 63;
const F64_EXPONENT_BIAS: u32 = 1023;

/** The error rate of a sub-filter relative to the one before. */
export const TIGHTENING_RATIO: f64 = 0.5;

const DRAFT: usize = memory.data(64, 8);

/** The one sub-filter without a bit array, in which parameters are collected. */
// @ts-ignore: decorator
@inline
export function sharedDraft(): SubFilter {
  return changetype<SubFilter>(DRAFT);
}

function hashCountFor(bitsPerItem: f64): f64 {
  return ceil(LN_2 * bitsPerItem);
}

/** Fills in the draft of an empty sub-filter, and returns BLOOM_DONE or the reason why there is none. */
export function plan(draft: SubFilter, capacity: f64, errorRate: f64, flags: u32): i32 {
  if (capacity == 0 || errorRate == 0) return BLOOM_IMPOSSIBLE;
  const bitsPerItem = -Math.log(errorRate) / LN_2_SQUARED;
  let bits = capacity * bitsPerItem;
  draft.exponent = 0;
  if ((flags & FLAG_CAPACITY_IS_EXPONENT) != 0) {
    if (capacity > <f64>EXPONENT_MAX) return BLOOM_IMPOSSIBLE;
    draft.exponent = <u32>capacity;
    bits = <f64>(<u64>1 << <u64>draft.exponent);
    capacity = trunc(bits / bitsPerItem);
  } else if ((flags & FLAG_EXACT_SIZE) == 0) {
    draft.exponent = <u32>(reinterpret<u64>(bits) >> 52) - F64_EXPONENT_BIAS + 1;
    if (draft.exponent > EXPONENT_MAX) return BLOOM_TOO_LARGE;
    const rounded = <f64>(<u64>1 << <u64>draft.exponent);
    capacity += trunc(trunc(rounded - bits) / bitsPerItem);
    bits = rounded;
  }
  const bytes = ceil(max<f64>(1, trunc(bits)) / 64) * 8;
  if (bytes > flatBytesMax()) return BLOOM_TOO_LARGE;
  draft.bytes = <u32>bytes;
  draft.hashCount = <u32>hashCountFor(bitsPerItem);
  draft.capacity = <u64>capacity;
  draft.count = 0;
  draft.errorRate = errorRate;
  draft.bitsPerItem = bitsPerItem;
  if (INVARIANTS) if (!isValid(draft)) unreachable();
  return BLOOM_DONE;
}

/** Whether every operation on a sub-filter with these parameters is bounded and stays inside it. */
export function isValid(sub: SubFilter): bool {
  return sub.errorRate > 0 && sub.errorRate < 1 &&
    sub.bytes != 0 &&
    sub.exponent <= EXPONENT_MAX &&
    <u64>1 << <u64>sub.exponent <= <u64>sub.bytes << 3 &&
    sub.hashCount != 0 && sub.hashCount <= HASH_COUNT_MAX &&
    <f64>sub.hashCount == hashCountFor(sub.bitsPerItem) &&
    sub.capacity <= ITEMS_MAX && sub.count <= ITEMS_MAX;
}
