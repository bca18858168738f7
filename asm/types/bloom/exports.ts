/**
 * The primitives of the `BF.*` commands. Those that can fail return BLOOM_*. `sizeMax`
 * is the size in bytes that the filter may reach. A write ends with `touched`.
 */
import { entryIsPaged } from "../../keyspace/entry";
import { entryToPagesNow } from "../../keyspace/paging";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { flatPagesFor, flatWrite } from "../../paged/flat";
import { pagingBytes } from "../../paged/value";
import { argLength, argPtr } from "../../resp/frame";
import { replyInteger } from "../../resp/reply";
import { HEADER_ITERATOR, replyChunk, SCAN_CHUNK_BYTES_MAX } from "../../rewrite/load_chunk";
import { flatStore } from "../flat_type";
import { locate, locatedBytes } from "./chunks";
import { BLOOM_BAD_OFFSET, BLOOM_CHUNK_TOO_LONG, BLOOM_DONE, BLOOM_NO_MEMORY, BLOOM_TOO_LARGE } from "./constants";
import { append, filterAdd, filterFree, filterHas, filterNew, newestOf } from "./filter";
import { checkedSize, checkHeader, filterFromHeader, headerBytes, writeHeader } from "./header";
import {
  Filter,
  FILTER_SIZE_BYTES,
  filterOf,
  FLAG_EXACT_SIZE,
  FLAG_HASH_64,
  FLAG_NONSCALING,
  itemCount,
  sizeOf,
  SUB_FILTER_BYTES,
} from "./layout";
import { plan, sharedDraft, TIGHTENING_RATIO } from "./sizing";
import { TYPE_BLOOM } from "./tag";

export { bloomTotal } from "./filter";

/** Stores a filter under the absent key at argument 1, or frees it. Null stands for a lack of memory. */
function storeNew(db: u32, pages: u32, filter: Filter | null): i32 {
  return flatStore(db, TYPE_BLOOM, pages, changetype<u32>(filter)) != 0 ? BLOOM_DONE : BLOOM_NO_MEMORY;
}

/** Creates an empty filter under the absent key at argument 1. */
export function bloomCreate(
  db: u32,
  errorRate: f64,
  capacity: f64,
  expansion: u32,
  isScaling: bool,
  sizeMax: f64,
): i32 {
  const flags = FLAG_EXACT_SIZE | FLAG_HASH_64 | (isScaling ? 0 : FLAG_NONSCALING);
  // The error rates of all sub-filters are a geometric series whose sum is the one asked for.
  const firstRate = isScaling ? errorRate * TIGHTENING_RATIO : errorRate;
  const draft = sharedDraft();
  const result = plan(draft, capacity, firstRate, flags);
  if (result != BLOOM_DONE) return result;
  if (<f64>(FILTER_SIZE_BYTES + SUB_FILTER_BYTES + draft.bytes) > sizeMax) return BLOOM_TOO_LARGE;
  const pages = flatPagesFor(TYPE_BLOOM, <f64>draft.bytes);
  const filter = filterNew(flags, expansion, pages);
  const wasOpen = undoSuspend();
  const isWhole = filter ? append(filter, draft) : false;
  undoResume(wasOpen);
  if (filter && !isWhole) filterFree(filter);
  return storeNew(db, pages, isWhole ? filter : null);
}

/** Creates the filter of the header at an argument under the absent key at argument 1. */
export function bloomLoadHeader(db: u32, argument: u32, sizeMax: f64): i32 {
  const result = checkHeader(argPtr(argument), argLength(argument), sizeMax);
  if (result != BLOOM_DONE) return result;
  const pages = flatPagesFor(TYPE_BLOOM, checkedSize);
  const wasOpen = undoSuspend();
  const filter = filterFromHeader(argPtr(argument), argLength(argument), pages);
  undoResume(wasOpen);
  return storeNew(db, pages, filter);
}

/** Overwrites bits with the chunk at an argument. */
export function bloomLoadChunk(entry: u32, iterator: i64, argument: u32): i32 {
  const length = argLength(argument);
  const target = locate(filterOf(entry), <u64>(iterator - HEADER_ITERATOR - <i64>length));
  if (target == 0) return BLOOM_BAD_OFFSET;
  if (length > locatedBytes) return BLOOM_CHUNK_TOO_LONG;
  return flatWrite(filterOf(entry).pages, target, argPtr(argument), length) ? BLOOM_DONE : BLOOM_NO_MEMORY;
}

/** Adds the item at an argument. */
export function bloomAdd(entry: u32, argument: u32, sizeMax: f64): i32 {
  if (!entryIsPaged(entry) && pagingBytes < sizeMax) {
    const result = filterAdd(filterOf(entry), argPtr(argument), argLength(argument), pagingBytes);
    if (result != BLOOM_TOO_LARGE) return result;
    entryToPagesNow(entry);
  }
  return filterAdd(filterOf(entry), argPtr(argument), argLength(argument), sizeMax);
}

/** Whether the item at an argument may have been added. */
export function bloomHas(entry: u32, argument: u32): bool {
  return filterHas(filterOf(entry), argPtr(argument), argLength(argument));
}

/** Whether adding so many items could allocate a sub-filter. */
export function bloomMayGrow(entry: u32, items: u32): bool {
  const filter = filterOf(entry);
  const newest = newestOf(filter);
  return (filter.flags & FLAG_NONSCALING) == 0 && newest.count + <u64>items > newest.capacity;
}

export function bloomCount(entry: u32): u64 {
  return itemCount(filterOf(entry));
}

export function bloomSize(entry: u32): f64 {
  return sizeOf(filterOf(entry));
}

export function bloomHeaderBytes(entry: u32): u32 {
  return headerBytes(filterOf(entry));
}

export function bloomWriteHeader(entry: u32, target: u32): void {
  writeHeader(filterOf(entry), target);
}

/** Replies with the iterator and the bytes of the chunk after an iterator; 0 and none at the end. */
export function bloomChunkReply(entry: u32, iterator: i64): void {
  const data = locate(filterOf(entry), <u64>(iterator - HEADER_ITERATOR));
  const length = min<u32>(locatedBytes, SCAN_CHUNK_BYTES_MAX);
  replyInteger(data == 0 ? 0 : iterator + <i64>length);
  replyChunk(filterOf(entry).pages, data, length);
}
