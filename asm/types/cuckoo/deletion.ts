/**
 * Deleting an item, and compaction, which moves fingerprints into the empty slots of older
 * sub-filters. Only the undo log takes memory: after CUCKOO_NO_MEMORY, the caller rolls back.
 */
import { put64, undoReserve } from "../../keyspace/undo";
import { flatPut, flatRead } from "../../paged/flat";
import { EMPTY, findInSubFilter, findItem } from "./buckets";
import { CUCKOO_DONE, CUCKOO_FULL, CUCKOO_NO_MEMORY, CUCKOO_UNCHANGED } from "./constants";
import { removeNewest } from "./filter";
import { bytesOf, Filter, slotsOf } from "./layout";

/** A deletion starts a compaction when deletions exceed this share of the items. */
const COMPACTION_RATIO: f64 = 0.1;

/** The slots that `drain` looks at. */
const BATCH_BYTES: u32 = 1024;
const BATCH: u32 = <u32>memory.data(BATCH_BYTES, 16);

function setDeletionCount(filter: Filter, count: u64): void {
  put64(changetype<u32>(filter) + <u32>offsetof<Filter>("deletionCount"), count);
}

/** Moves what it can of a sub-filter into older ones. CUCKOO_FULL if a fingerprint has to stay. */
function drain(filter: Filter, sub: u32): i32 {
  const slots = slotsOf(filter, sub);
  let result = CUCKOO_DONE;
  for (let offset: u32 = 0, bytes = bytesOf(filter, sub); offset < bytes; offset++) {
    if (offset % BATCH_BYTES == 0) flatRead(filter.pages, slots + offset, min(bytes - offset, BATCH_BYTES), BATCH);
    const fingerprint = <u32>load<u8>(BATCH + offset % BATCH_BYTES);
    if (fingerprint == EMPTY) continue;
    const position = offset / filter.bucketSize;
    let target: u64 = 0;
    for (let older: u32 = 0; older < sub && target == 0; older++) {
      target = findInSubFilter(filter, older, position, fingerprint, EMPTY);
    }
    if (target == 0) {
      result = CUCKOO_FULL;
      continue;
    }
    if (!undoReserve(2)) return CUCKOO_NO_MEMORY;
    flatPut<u8>(filter.pages, target, <u8>fingerprint);
    flatPut<u8>(filter.pages, slots + offset, <u8>EMPTY);
  }
  return result;
}

/**
 * Drains sub-filters, the newest first, and frees those at the end that are empty then.
 * Unless `isThorough`, it stops at the first that cannot be emptied. Returns CUCKOO_*.
 */
export function filterCompact(filter: Filter, isThorough: bool): i32 {
  for (let sub = filter.subFilterCount - 1; sub != 0; sub--) {
    const result = drain(filter, sub);
    if (result == CUCKOO_NO_MEMORY) return result;
    if (result == CUCKOO_FULL && !isThorough) break;
    const isFreed = result == CUCKOO_DONE && sub == filter.subFilterCount - 1;
    if (isFreed && !removeNewest(filter)) return CUCKOO_NO_MEMORY;
  }
  if (!undoReserve(1)) return CUCKOO_NO_MEMORY;
  setDeletionCount(filter, 0);
  return CUCKOO_DONE;
}

/** Deletes one copy of an item's fingerprint. Returns CUCKOO_*. */
export function filterDelete(filter: Filter, hash: u64): i32 {
  const slot = findItem(filter, hash);
  if (slot == 0) return CUCKOO_UNCHANGED;
  if (!undoReserve(3)) return CUCKOO_NO_MEMORY;
  flatPut<u8>(filter.pages, slot, <u8>EMPTY);
  put64(changetype<u32>(filter) + <u32>offsetof<Filter>("itemCount"), filter.itemCount - 1);
  setDeletionCount(filter, filter.deletionCount + 1);
  const isDue = filter.subFilterCount > 1 &&
    <f64>filter.deletionCount > <f64>filter.itemCount * COMPACTION_RATIO;
  return isDue ? filterCompact(filter, false) : CUCKOO_DONE;
}
