/**
 * The header that `BF.SCANDUMP` returns first and `BF.LOADCHUNK` takes first: all of a
 * filter except its bits. It is little-endian and has no padding.
 *
 *   head, 20 bytes     +0 u64 items   +8 u32 sub-filters   +12 u32 flags   +16 u32 expansion
 *   record, 53 bytes   +0 u64 bytes   +8 u64 bits   +16 u64 items   +24 f64 error rate
 *   (one for each      +32 f64 bits per item   +40 u32 hash count   +44 u64 capacity
 *   sub-filter)        +52 u8 exponent
 */
import { flatBytesMax } from "../../paged/flat";
import { BLOOM_BAD_HEADER, BLOOM_DONE, BLOOM_TOO_LARGE } from "./constants";
import { append, filterFree, filterNew } from "./filter";
import {
  Filter,
  FILTER_SIZE_BYTES,
  FLAGS_ALL,
  itemCount,
  nextOf,
  SUB_FILTER_BYTES,
  SUB_FILTERS_MAX,
  SubFilter,
} from "./layout";
import { isValid, sharedDraft } from "./sizing";

const HEAD_BYTES: u32 = 20;
const HEAD_SUB_FILTERS: u32 = 8;
const HEAD_FLAGS: u32 = 12;
const HEAD_EXPANSION: u32 = 16;

const RECORD_BYTES: u32 = 53;
const RECORD_BITS: u32 = 8;
const RECORD_COUNT: u32 = 16;
const RECORD_ERROR_RATE: u32 = 24;
const RECORD_BITS_PER_ITEM: u32 = 32;
const RECORD_HASH_COUNT: u32 = 40;
const RECORD_CAPACITY: u32 = 44;
const RECORD_EXPONENT: u32 = 52;

export function headerBytes(filter: Filter): u32 {
  return HEAD_BYTES + filter.subFilterCount * RECORD_BYTES;
}

/** Writes `headerBytes` bytes. */
export function writeHeader(filter: Filter, header: u32): void {
  store<u64>(header, itemCount(filter));
  store<u32>(header, filter.subFilterCount, HEAD_SUB_FILTERS);
  store<u32>(header, filter.flags, HEAD_FLAGS);
  store<u32>(header, filter.expansion, HEAD_EXPANSION);
  let record = header + HEAD_BYTES;
  for (let sub = filter.oldest; sub; sub = nextOf(sub)) {
    store<u64>(record, <u64>sub.bytes);
    store<u64>(record, <u64>sub.bytes << 3, RECORD_BITS);
    store<u64>(record, sub.count, RECORD_COUNT);
    store<f64>(record, sub.errorRate, RECORD_ERROR_RATE);
    store<f64>(record, sub.bitsPerItem, RECORD_BITS_PER_ITEM);
    store<u32>(record, sub.hashCount, RECORD_HASH_COUNT);
    store<u64>(record, sub.capacity, RECORD_CAPACITY);
    store<u8>(record, <u8>sub.exponent, RECORD_EXPONENT);
    record += RECORD_BYTES;
  }
}

/** Reads a record into a draft, and returns BLOOM_DONE or what is wrong with it. */
function readRecord(draft: SubFilter, record: u32): i32 {
  const bytes = load<u64>(record);
  const bits = load<u64>(record, RECORD_BITS);
  if (bits >> 3 != bytes || (bits & 7) != 0) return BLOOM_BAD_HEADER;
  if (<f64>bytes > flatBytesMax()) return BLOOM_TOO_LARGE;
  draft.bytes = <u32>bytes;
  draft.count = load<u64>(record, RECORD_COUNT);
  draft.errorRate = load<f64>(record, RECORD_ERROR_RATE);
  draft.bitsPerItem = load<f64>(record, RECORD_BITS_PER_ITEM);
  draft.hashCount = load<u32>(record, RECORD_HASH_COUNT);
  draft.capacity = load<u64>(record, RECORD_CAPACITY);
  draft.exponent = <u32>load<u8>(record, RECORD_EXPONENT);
  return isValid(draft) ? BLOOM_DONE : BLOOM_BAD_HEADER;
}

/** The size of the filter that `checkHeader` has accepted. */
export let checkedSize: f64 = 0;

/** BLOOM_DONE if a header describes a valid filter of at most `sizeMax` bytes; else what is wrong. */
export function checkHeader(header: u32, length: u32, sizeMax: f64): i32 {
  if (length < HEAD_BYTES) return BLOOM_BAD_HEADER;
  const records = load<u32>(header, HEAD_SUB_FILTERS);
  if (
    records == 0 || records > SUB_FILTERS_MAX ||
    length != HEAD_BYTES + records * RECORD_BYTES ||
    load<u32>(header, HEAD_FLAGS) > FLAGS_ALL
  ) return BLOOM_BAD_HEADER;
  const draft = sharedDraft();
  let count: u64 = 0;
  let size = <f64>FILTER_SIZE_BYTES;
  for (let offset = HEAD_BYTES; offset < length; offset += RECORD_BYTES) {
    const result = readRecord(draft, header + offset);
    if (result != BLOOM_DONE) return result;
    count += draft.count;
    size += <f64>(SUB_FILTER_BYTES + draft.bytes);
  }
  if (count != load<u64>(header)) return BLOOM_BAD_HEADER;
  checkedSize = size;
  return size > sizeMax ? BLOOM_TOO_LARGE : BLOOM_DONE;
}

/** The filter of a checked header, with no bits set; null when out of memory. No undo log may be open. */
export function filterFromHeader(header: u32, length: u32, pages: u32): Filter | null {
  const filter = filterNew(load<u32>(header, HEAD_FLAGS), load<u32>(header, HEAD_EXPANSION), pages);
  if (!filter) return null;
  const draft = sharedDraft();
  for (let offset = HEAD_BYTES; offset < length; offset += RECORD_BYTES) {
    readRecord(draft, header + offset);
    if (!append(filter, draft)) {
      filterFree(filter);
      return null;
    }
  }
  return filter;
}
