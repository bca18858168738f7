/** Replies of commands that read arrays. `entry` is 0 where there is no key. */
import { writeU64 } from "../../../base/number";
import { frameArgc } from "../../../resp/frame";
import {
  replyArray,
  replyBigNumber,
  replyBulk,
  replyDeferred,
  replyDeferredArray,
  replyInteger,
  replyNull,
} from "../../../resp/reply";
import {
  arrayGet,
  arrayLength,
  numberOf,
  placeOf,
  walkBegin,
  walkIndex,
  walkNext,
  walkWord,
} from "../array";
import {
  ARRAY_CURSOR,
  arrayCount,
  arrayIsPaged,
  arrayOf,
  INDEX_MAX,
  NOWHERE,
} from "../layout";
import { sliceGet } from "../slice";
import { textLength, textPtr, wordView } from "../word";
import { idFind } from "../../../structures/id_tree";
import { indexAt } from "./indexes";

const TEXT: u32 = <u32>memory.data(40, 16);

/** Replies the value of a word, or null for a hole. */
export function replyWord(word: u64): void {
  if (word == 0) return replyNull();
  wordView(word);
  replyBulk(textPtr, textLength);
}

/** Replies an index, or a number of them. */
export function replyIndex(index: u64): void {
  if (index <= <u64>i64.MAX_VALUE) replyInteger(<i64>index);
  else replyBigNumber(TEXT, writeU64(TEXT, index));
}

/** ARGET: replies the value at the index in an argument. */
export function arrayGetReply(entry: u32, argument: u32): void {
  replyWord(entry == 0 ? 0 : arrayGet(arrayOf(entry), indexAt(argument)));
}

/** ARMGET: replies the values at the indexes from an argument on. */
export function arrayGetManyReply(entry: u32, first: u32): void {
  replyArray(frameArgc - first);
  for (let i = first; i < frameArgc; i++) arrayGetReply(entry, i);
}

export function arrayLengthReply(entry: u32): void {
  replyIndex(entry == 0 ? 0 : arrayLength(arrayOf(entry)));
}

/** Replies where ARINSERT writes next; `orNull` if that is nowhere, else 0 then. */
export function arrayNextReply(entry: u32, orNull: bool): void {
  const cursor = entry == 0 ? NOWHERE : load<u64>(arrayOf(entry), ARRAY_CURSOR);
  if (cursor != INDEX_MAX) replyIndex(cursor + 1);
  else if (orNull) replyNull();
  else replyInteger(0);
}

/** Replies the index that was written at the cursor last. */
export function arrayCursorReply(entry: u32): void {
  replyIndex(load<u64>(arrayOf(entry), ARRAY_CURSOR));
}

// --------------------------------------------------------------------- ranges

/** Indexes from that in one argument to that in another, both included. */
export function arraySpan(from: u32, to: u32): f64 {
  const start = indexAt(from);
  const end = indexAt(to);
  return (start > end ? <f64>(start - end) : <f64>(end - start)) + 1;
}

function replyPagedRange(array: u32, from: u64, to: u64, step: u64): void {
  walkBegin(array, from, to);
  let hasValue = walkNext();
  for (let index = from;; index += step) {
    if (hasValue && walkIndex == index) {
      replyWord(walkWord);
      hasValue = walkNext();
    } else replyNull();
    if (index == to) return;
  }
}

/** Replies what is at each index from one to another, either way, without the head of an array. */
function replyRange(array: u32, from: u64, to: u64): void {
  const step: u64 = from > to ? u64.MAX_VALUE : 1;
  if (array != 0 && arrayIsPaged(array)) return replyPagedRange(array, from, to, step);
  let slice: u32 = 0;
  let number = NOWHERE;
  for (let index = from;; index += step) {
    if (array != 0 && numberOf(array, index) != number) {
      number = numberOf(array, index);
      slice = idFind(array, number, 0);
    }
    replyWord(slice == 0 ? 0 : sliceGet(slice, placeOf(array, index)));
    if (index == to) return;
  }
}

/** ARGETRANGE: replies all from the index in one argument to that in another. */
export function arrayRangeReply(entry: u32, from: u32, to: u32): void {
  replyArray(<u32>arraySpan(from, to));
  replyRange(entry == 0 ? 0 : arrayOf(entry), indexAt(from), indexAt(to));
}

/**
 * ARLASTITEMS: replies what is at the last `count` indexes before the cursor, this
 * included, as if the end of the array came before its beginning. There are not
 * more of them than values.
 */
export function arrayLastReply(entry: u32, count: f64, newestFirst: bool): void {
  const array = arrayOf(entry);
  const length = arrayLength(array);
  const wanted = <u64>min<f64>(count, <f64>arrayCount(array));
  const cursor = load<u64>(array, ARRAY_CURSOR);
  const anchor = cursor == NOWHERE ? length - 1 : cursor;
  const near = min<u64>(wanted, anchor + 1);
  const far = wanted - near;
  replyArray(<u32>wanted);
  if (newestFirst) replyRange(array, anchor, anchor - near + 1);
  if (far != 0) {
    if (newestFirst) replyRange(array, length - 1, length - far);
    else replyRange(array, length - far, length - 1);
  }
  if (!newestFirst) replyRange(array, anchor - near + 1, anchor);
}

/** ARSCAN: replies pairs of index and value, `limit` at most. */
export function arrayScanReply(
  entry: u32,
  from: u32,
  to: u32,
  limit: f64,
): void {
  const handle = replyDeferred();
  let count: u32 = 0;
  walkBegin(arrayOf(entry), indexAt(from), indexAt(to));
  while (<f64>count < limit && walkNext()) {
    replyPair(walkIndex, walkWord);
    count++;
  }
  replyDeferredArray(handle, count);
}

/** Replies an array of an index and the value there. */
export function replyPair(index: u64, word: u64): void {
  replyArray(2);
  replyIndex(index);
  replyWord(word);
}
