/**
 * Prefetching in the second tier, as commands/lane_ahead.ts does in the first. A lookup
 * waits for a descriptor, then for slots, then for a record. Here each of these steps is
 * made for many keys at once, so that their cache misses overlap. Nothing is changed.
 */
import { CACHE_LINE_BYTES, keepLoads } from "../base/bytes";
import { keysBucket } from "../keyspace/database_keys";
import { usedMask } from "../structures/dict/dict";
import { blockCapacity, blockPrefetch } from "./blocks";
import { hashSlotOf, tableOf, tierOf } from "./keys";
import { pagesPrefetchAll } from "./pages";
import { recordHash } from "./record";
import { Segment, segmentPrefetchRecord } from "./segment";
import { segmentOf } from "./table";

const KEYS_MAX: u32 = 32;
/** Slots beyond these bytes are not prefetched. */
const SLOTS_BYTES_MAX: u32 = 4 * CACHE_LINE_BYTES;

/** Of each key: u64 hash, u32 segment, u32 bucket in the first tier. */
const wanted: u32 = <u32>memory.data(KEYS_MAX * 16, 8);
const SEGMENT: u32 = 8;
const BUCKET: u32 = 12;

/** Notes a key at `at`, unless its table is empty; returns where the next one goes. */
// @ts-ignore: decorator
@inline
function want(at: u32, keys: u32, hash: u64): u32 {
  const table = tableOf(tierOf(keys), hashSlotOf(hash));
  if (table.count == 0 || at == wanted + KEYS_MAX * 16) return at;
  store<u64>(at, hash);
  store<u32>(at, changetype<u32>(segmentOf(table, hash)), SEGMENT);
  store<u32>(at, keysBucket(keys, hash), BUCKET);
  return at + 16;
}

/** Reads each key's descriptor or bucket. Only a loop this short has many misses under way at once. */
function readWanted(end: u32, field: u32): void {
  let sum: u32 = 0;
  for (let at = wanted; at != end; at += 16) sum += load<u32>(load<u32>(at + field), 4);
  keepLoads(sum);
}

/** Notes the slots of all segments, line by line: the first line of each misses the TLB, too. */
function prefetchSlots(end: u32): void {
  for (let offset: u32 = 0; offset < SLOTS_BYTES_MAX; offset += CACHE_LINE_BYTES) {
    for (let at = wanted; at != end; at += 16) {
      const segment = changetype<Segment>(load<u32>(at, SEGMENT));
      const bytes = <u32>segment.slots << 2;
      if (bytes != 0 && offset < bytes + (CACHE_LINE_BYTES >> 1)) blockPrefetch(load<u32>(at, SEGMENT), min<u32>(offset, bytes - 1));
    }
  }
}

function hasTag(bucket: u32, hash: u64): bool {
  const matches = <u32>i8x16.bitmask(i8x16.eq(v128.load(bucket), i8x16.splat(<i8>(hash >> 56))));
  return (matches >> 4 & usedMask(bucket)) != 0;
}

/** Prefetches for lookups of the hashes at `first`, `first + step`… before `behind`. */
export function tierLookAhead(keys: u32, first: u32, behind: u32, step: u32): void {
  let end = wanted;
  for (let at = first; at != behind; at += step) end = want(end, keys, load<u64>(at));
  readWanted(end, BUCKET);
  let kept = wanted;
  for (let at = wanted; at != end; at += 16) {
    v128.store(kept, v128.load(at));
    kept += <u32>!hasTag(load<u32>(at, BUCKET), load<u64>(at)) << 4;
  }
  readWanted(kept, SEGMENT);
  prefetchSlots(kept);
  pagesPrefetchAll();
  for (let at = wanted; at != kept; at += 16) segmentPrefetchRecord(changetype<Segment>(load<u32>(at, SEGMENT)), load<u64>(at));
  pagesPrefetchAll();
}

/** Prefetches for the demotion of the entries from `first` to `behind`, u32 each. */
export function tierPrepareFor(keys: u32, first: u32, behind: u32): void {
  let end = wanted;
  for (let at = first; at != behind; at += 4) end = want(end, keys, recordHash(load<u32>(at)));
  readWanted(end, BUCKET);
  readWanted(end, SEGMENT);
  prefetchSlots(end);
  for (let at = wanted; at != end; at += 16) {
    const handle = load<u32>(at, SEGMENT);
    const segment = changetype<Segment>(handle);
    // The next record ends here, unless some are dead.
    if (segment.count != 0) blockPrefetch(handle, blockCapacity(handle) - segment.bytes + (<u32>segment.count << 2) - 1);
  }
  pagesPrefetchAll();
}
