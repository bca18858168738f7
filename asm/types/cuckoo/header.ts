/**
 * The header that `CF.SCANDUMP` returns first and `CF.LOADCHUNK` takes first: all of a
 * filter except its slots. It is little-endian and has no padding.
 *
 *   +0 u64 items   +8 u64 buckets   +16 u64 deletions   +24 u64 sub-filters
 *   +32 u16 bucket size   +34 u16 iterations   +36 u16 expansion
 */
import { CUCKOO_HEADER_BYTES } from "./constants";
import { Filter } from "./layout";

const BUCKETS: u32 = 8;
const DELETIONS: u32 = 16;
const SUB_FILTERS: u32 = 24;
const BUCKET_SIZE: u32 = 32;
const ITERATIONS: u32 = 34;
const EXPANSION: u32 = 36;

const HEADER: u32 = <u32>memory.data(CUCKOO_HEADER_BYTES, 8);

/** The address of a filter's header, which is valid until the next call. */
export function headerOf(filter: Filter): u32 {
  store<u64>(HEADER, filter.itemCount);
  store<u64>(HEADER, filter.bucketCount, BUCKETS);
  store<u64>(HEADER, filter.deletionCount, DELETIONS);
  store<u64>(HEADER, <u64>filter.subFilterCount, SUB_FILTERS);
  store<u16>(HEADER, <u16>filter.bucketSize, BUCKET_SIZE);
  store<u16>(HEADER, <u16>filter.iterationsMax, ITERATIONS);
  store<u16>(HEADER, <u16>filter.expansion, EXPANSION);
  return HEADER;
}

/** Reads a header into a draft without checking it, and returns its number of sub-filters. */
export function readHeader(draft: Filter, header: u32): u64 {
  draft.itemCount = load<u64>(header);
  draft.bucketCount = load<u64>(header, BUCKETS);
  draft.deletionCount = load<u64>(header, DELETIONS);
  draft.bucketSize = <u32>load<u16>(header, BUCKET_SIZE);
  draft.iterationsMax = <u32>load<u16>(header, ITERATIONS);
  draft.expansion = <u32>load<u16>(header, EXPANSION);
  return load<u64>(header, SUB_FILTERS);
}
