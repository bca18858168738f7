/**
 * Prefetching in the second tier, as commands/lane_ahead.ts does in the first. A lookup
 * waits for a descriptor, then for slots, then for a record. Here each of these steps is
 * made for many keys at once, so that their cache misses overlap. Nothing is changed.
 */
import { keysBucket } from "../keyspace/database_keys";
import { usedMask } from "../structures/dict/dict";
import { blockCapacity, blockPrefetch } from "./blocks";
import { hashSlotOf, tableOf, tierOf } from "./keys";
import { pagesPrefetchAll } from "./pages";
import { recordHash } from "./record";
import { Segment, segmentPrefetchRecord } from "./segment";
import { segmentOf } from "./table";

const KEYS_MAX: u32 = 32;
const LINE_BYTES: u32 = 64;
/** Slots beyond these bytes are not prefetched. */
const SLOTS_BYTES_MAX: u32 = 4 * LINE_BYTES;

/** Of each key: u64 hash, u32 segment, u32 a word that keeps the loads alive. */
const wanted: u32 = <u32>memory.data(KEYS_MAX * 16, 8);
let wantedEnd: u32 = 0;

/** Notes a key and reads its descriptor. */
function want(keys: u32, hash: u64): void {
  const table = tableOf(tierOf(keys), hashSlotOf(hash));
  if (table.count == 0 || wantedEnd == wanted + KEYS_MAX * 16) return;
  const segment = segmentOf(table, hash);
  store<u64>(wantedEnd, hash);
  store<u32>(wantedEnd, changetype<u32>(segment), 8);
  store<u32>(wantedEnd, <u32>segment.handle + segment.bytes + load<u32>(keysBucket(keys, hash)), 12);
  wantedEnd += 16;
}

function prefetchSlots(segment: Segment): void {
  const bytes = min<u32>(<u32>segment.slots << 2, SLOTS_BYTES_MAX);
  for (let offset: u32 = 0; offset < bytes; offset += LINE_BYTES) blockPrefetch(changetype<u32>(segment), offset);
  if (bytes != 0) blockPrefetch(changetype<u32>(segment), bytes - 1);
}

function hasTag(bucket: u32, hash: u64): bool {
  const matches = <u32>i8x16.bitmask(i8x16.eq(v128.load(bucket), i8x16.splat(<i8>(hash >> 56))));
  return (matches >> 4 & usedMask(bucket)) != 0;
}

/** Prefetches for lookups of the hashes at `first`, `first + step`… before `behind`. */
export function tierLookAhead(keys: u32, first: u32, behind: u32, step: u32): void {
  wantedEnd = wanted;
  for (let at = first; at != behind; at += step) want(keys, load<u64>(at));
  for (let at = wanted; at != wantedEnd; at += 16) {
    const hash = load<u64>(at);
    if (hasTag(keysBucket(keys, hash), hash)) store<u32>(at, 0, 8);
    else prefetchSlots(changetype<Segment>(load<u32>(at, 8)));
  }
  pagesPrefetchAll();
  for (let at = wanted; at != wantedEnd; at += 16) {
    if (load<u32>(at, 8) != 0) segmentPrefetchRecord(changetype<Segment>(load<u32>(at, 8)), load<u64>(at));
  }
  pagesPrefetchAll();
}

/** Prefetches for the demotion of the entries from `first` to `behind`, u32 each. */
export function tierPrepareFor(keys: u32, first: u32, behind: u32): void {
  wantedEnd = wanted;
  for (let at = first; at != behind; at += 4) want(keys, recordHash(load<u32>(at)));
  for (let at = wanted; at != wantedEnd; at += 16) {
    const handle = load<u32>(at, 8);
    const segment = changetype<Segment>(handle);
    if (segment.count == 0) continue;
    prefetchSlots(segment);
    // The next record ends here, unless some are dead.
    blockPrefetch(handle, blockCapacity(handle) - segment.bytes + (<u32>segment.count << 2) - 1);
  }
  pagesPrefetchAll();
}
