/** Sorted sets that are made whole and then put in place of what a key holds. */
import { collectionStore } from "../../keyspace/collection";
import {
  ENCODING_LISTPACK,
  entryEncoding,
  valuePtr,
} from "../../keyspace/entry";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { pagingBytes } from "../../paged/value";
import { valueFree } from "../value";
import { resultBuilder } from "./builder";
import { belongsSmall, smallCount } from "./limits";
import { listpackOf } from "./mod";
import { BY_SCORE } from "./paged";
import { walkFrom, walkLength, walkNext, walkPtr, walkScore } from "./walk";
import { TYPE_ZSET } from "./tag";

/**
 * A large or paged set of `count` elements from a rank on; 0 when out of memory. Of
 * those from `unsignedFrom` to below `unsignedTo` scores lose the sign of zero.
 */
function largeOf(
  encoding: u32,
  ptr: u32,
  start: u32,
  count: u32,
  unsignedFrom: u32,
  unsignedTo: u32,
): u32 {
  let done = resultBuilder.begin(BY_SCORE, pagingBytes);
  walkFrom(encoding, ptr, start, false);
  for (let i: u32 = 0; i < count && done; i++) {
    walkNext();
    const isUnsigned = walkScore == 0 && i >= unsignedFrom && i < unsignedTo;
    done = resultBuilder.add(walkPtr, walkLength, isUnsigned ? 0 : walkScore);
  }
  if (done && resultBuilder.finish()) return resultBuilder.take();
  resultBuilder.discard();
  return 0;
}

/** The key holds a value of nobody's; false when out of memory, and it is freed. */
function storeValue(
  db: u32,
  key: u32,
  keyLength: u32,
  encoding: u32,
  value: u32,
): bool {
  if (value == 0) return false;
  const entry = collectionStore(db, key, keyLength, TYPE_ZSET, encoding, value);
  if (entry == 0) valueFree(TYPE_ZSET, encoding, value);
  return entry != 0;
}

/**
 * The key holds the finished set of `resultBuilder`, which is not empty; false when out
 * of memory. The set is the key's then, or freed.
 */
export function storeResult(db: u32, key: u32, keyLength: u32): bool {
  const wasOpen = undoSuspend();
  const value = resultBuilder.take();
  undoResume(wasOpen);
  return storeValue(db, key, keyLength, resultBuilder.encoding, value);
}

/**
 * ZRANGESTORE: the key holds `count` elements, at least one, of the set of an
 * entry from a rank on; false when out of memory.
 *
 * Redis adds one after another, the last first if `isReverse`, to a set that is
 * small until an element does not fit, and small sets know no -0. Only how many
 * a range of ranks holds does it know beforehand (`isCounted`).
 */
export function zsetStoreRange(
  db: u32,
  key: u32,
  keyLength: u32,
  entry: u32,
  start: u32,
  count: u32,
  isReverse: bool,
  isCounted: bool,
): bool {
  const from = entryEncoding(entry);
  const value = valuePtr(entry);
  const small = fitting(from, value, start, count, isReverse, isCounted);
  const isLarge = small < count;
  const wasOpen = undoSuspend();
  const made = !isLarge
    ? listpackOf(from, value, start, count)
    : isReverse
    ? largeOf(from, value, start, count, count - small, count)
    : largeOf(from, value, start, count, 0, small);
  undoResume(wasOpen);
  const encoding = isLarge ? resultBuilder.encoding : ENCODING_LISTPACK;
  return storeValue(db, key, keyLength, encoding, made);
}

/** How many elements of a range, in the order they are added, a small set takes. */
function fitting(
  encoding: u32,
  ptr: u32,
  start: u32,
  count: u32,
  isReverse: bool,
  isCounted: bool,
): u32 {
  if (isCounted && !belongsSmall(count, 0)) return 0;
  // No more than a small set takes are looked at.
  const looked = smallCount(count);
  walkFrom(encoding, ptr, isReverse ? start + count - max<u32>(looked, 1) : start, false);
  let fits: u32 = 0;
  for (let i: u32 = 0; i < looked; i++) {
    walkNext();
    const isFit = belongsSmall(1, walkLength);
    if (isReverse) fits = isFit ? fits + 1 : 0;
    else if (isFit) fits++;
    else break;
  }
  return fits;
}
