/**
 * The primitives of the `CF.*` commands. Those that can fail return CUCKOO_*. `sizeMax`
 * is the size in bytes that the filter may reach. A write ends with `touched`.
 */
import { entryIsPaged } from "../../keyspace/entry";
import { entryToPagesNow } from "../../keyspace/paging";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { flatBytesMax, flatPagesFor, flatWrite } from "../../paged/flat";
import { pagingBytes } from "../../paged/value";
import { argLength, argPtr } from "../../resp/frame";
import { replyInteger, replyNull } from "../../resp/reply";
import { HEADER_ITERATOR, replyChunk, SCAN_CHUNK_BYTES_MAX } from "../../rewrite/load_chunk";
import { flatStore } from "../flat_type";
import { countItem, findItem, hashOf } from "./buckets";
import { locate, locatedBytes } from "./chunks";
import {
  CUCKOO_DONE,
  CUCKOO_HEADER_BYTES,
  CUCKOO_INVALID,
  CUCKOO_NO_MEMORY,
  CUCKOO_TOO_LARGE,
  CUCKOO_UNCHANGED,
} from "./constants";
import { filterCompact, filterDelete } from "./deletion";
import { filterLike } from "./filter";
import { headerOf, readHeader } from "./header";
import { filterAdd } from "./insertion";
import { areValid, Filter, filterOf, fits, sharedDraft, sizeWith } from "./layout";
import { TYPE_CUCKOO } from "./tag";

export { cuckooTotal } from "./filter";
export { cuckooSetExpansionsMax } from "./lane";

function hashAt(argument: u32): u64 {
  return hashOf(argPtr(argument), argLength(argument));
}

/** Checks a draft, and stores its filter with empty sub-filters under the absent key at argument 1. */
function storeNew(db: u32, draft: Filter, subFilters: u64, sizeMax: f64): i32 {
  if (!areValid(draft, subFilters)) return CUCKOO_INVALID;
  const count = <u32>subFilters;
  if (!fits(draft, count - 1, flatBytesMax()) || sizeWith(draft, count) > sizeMax) return CUCKOO_TOO_LARGE;
  const pages = flatPagesFor(TYPE_CUCKOO, sizeWith(draft, count));
  const wasOpen = undoSuspend();
  const filter = filterLike(draft, count, pages);
  undoResume(wasOpen);
  return flatStore(db, TYPE_CUCKOO, pages, changetype<u32>(filter)) != 0 ? CUCKOO_DONE : CUCKOO_NO_MEMORY;
}

/** The next power of two; 0 stays 0. */
function roundUp(value: u32): u32 {
  return value <= 1 ? value : 1 << 32 - clz<u32>(value - 1);
}

/** Creates an empty filter under the absent key at argument 1. */
export function cuckooCreate(
  db: u32,
  capacity: u32,
  bucketSize: u32,
  iterationsMax: u32,
  expansion: u32,
  sizeMax: f64,
): i32 {
  const draft = sharedDraft();
  draft.itemCount = 0;
  draft.deletionCount = 0;
  draft.bucketCount = <u64>max<u32>(roundUp(capacity / bucketSize), 1);
  draft.bucketSize = bucketSize;
  draft.iterationsMax = iterationsMax;
  draft.expansion = roundUp(expansion);
  return storeNew(db, draft, 1, sizeMax);
}

/** Creates the filter of the header at an argument under the absent key at argument 1. */
export function cuckooLoadHeader(db: u32, argument: u32, sizeMax: f64): i32 {
  if (argLength(argument) != CUCKOO_HEADER_BYTES) return CUCKOO_INVALID;
  const draft = sharedDraft();
  return storeNew(db, draft, readHeader(draft, argPtr(argument)), sizeMax);
}

/** Overwrites slots with the chunk at an argument. */
export function cuckooLoadChunk(entry: u32, iterator: i64, argument: u32): i32 {
  const length = argLength(argument);
  if (length == 0 || iterator < HEADER_ITERATOR + <i64>length) return CUCKOO_INVALID;
  const target = locate(filterOf(entry), <u64>(iterator - HEADER_ITERATOR - <i64>length));
  if (length > locatedBytes) return CUCKOO_INVALID;
  return flatWrite(filterOf(entry).pages, target, argPtr(argument), length) ? CUCKOO_DONE : CUCKOO_NO_MEMORY;
}

/** Adds the item at an argument; with `isIfAbsent`, only if the filter does not have it. */
export function cuckooAdd(entry: u32, argument: u32, isIfAbsent: bool, sizeMax: f64): i32 {
  const hash = hashAt(argument);
  if (isIfAbsent && findItem(filterOf(entry), hash) != 0) return CUCKOO_UNCHANGED;
  if (!entryIsPaged(entry) && pagingBytes < sizeMax) {
    const result = filterAdd(filterOf(entry), hash, pagingBytes);
    if (result != CUCKOO_TOO_LARGE) return result;
    entryToPagesNow(entry);
  }
  return filterAdd(filterOf(entry), hash, sizeMax);
}

/** Deletes the item at an argument once. After CUCKOO_NO_MEMORY, the caller rolls back. */
export function cuckooDelete(entry: u32, argument: u32): i32 {
  return filterDelete(filterOf(entry), hashAt(argument));
}

/** Compacts all sub-filters. After CUCKOO_NO_MEMORY, the caller rolls back. */
export function cuckooCompact(entry: u32): i32 {
  return filterCompact(filterOf(entry), true);
}

/** Whether the item at an argument may be in the filter. */
export function cuckooHas(entry: u32, argument: u32): bool {
  return findItem(filterOf(entry), hashAt(argument)) != 0;
}

/** How often the item at an argument may be in the filter. */
export function cuckooCount(entry: u32, argument: u32): u32 {
  return countItem(filterOf(entry), hashAt(argument));
}

export function cuckooSubFilterCount(entry: u32): u32 {
  return filterOf(entry).subFilterCount;
}

export function cuckooSize(entry: u32): f64 {
  const filter = filterOf(entry);
  return sizeWith(filter, filter.subFilterCount);
}

/** The address of a filter's header, which is valid until the next call of the core. */
export function cuckooHeader(entry: u32): u32 {
  return headerOf(filterOf(entry));
}

/**
 * Replies with the iterator and the bytes that follow an iterator, which is not negative;
 * with 0 and null at the end. As in Redis, a filter without items has no chunks.
 */
export function cuckooChunkReply(entry: u32, iterator: i64): void {
  const filter = filterOf(entry);
  const isHeader = iterator == 0;
  const data = isHeader ? <u64>headerOf(filter) : locate(filter, <u64>(iterator - HEADER_ITERATOR));
  if (data == 0 || filter.itemCount == 0) {
    replyInteger(0);
    return replyNull();
  }
  const length = isHeader ? CUCKOO_HEADER_BYTES : min<u32>(locatedBytes, SCAN_CHUNK_BYTES_MAX);
  replyInteger(isHeader ? HEADER_ITERATOR : iterator + <i64>length);
  replyChunk(isHeader ? 0 : filter.pages, data, length);
}
