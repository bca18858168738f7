/**
 * Commands that change arrays. They return a negative number when memory runs out,
 * and then an undo log must be open to take back what they have done; those that
 * only delete need none, unless the array is paged.
 */
import { collectionAdopt } from "../../../keyspace/collection";
import { touched } from "../../../keyspace/touched";
import { put64, undoReserve } from "../../../keyspace/undo";
import { argLength, argPtr, frameArgc } from "../../../resp/frame";
import {
  arrayCut,
  arrayExpect,
  arrayNew,
  arrayPut,
} from "../array";
import { ARRAY_CURSOR, arrayOf, INDEX_MAX, NOWHERE } from "../layout";
import { indexAt } from "./indexes";
import { ENCODING_SLICED_ARRAY, TYPE_ARRAY } from "../tag";

/** The key, which is not there, holds an array of nothing; 0 when out of memory. */
export function arrayCreate(db: u32, key: u32, keyLength: u32): u32 {
  return collectionAdopt(db, key, keyLength, TYPE_ARRAY, ENCODING_SLICED_ARRAY, arrayNew());
}

/** Whether the arguments from `first` on fit from an index on. */
function fits(index: u64, first: u32): bool {
  return index != NOWHERE && INDEX_MAX - index >= <u64>(frameArgc - first - 1);
}

/** Puts the arguments from `first` on at an index and those behind it; returns how many were holes. */
function putAll(db: u32, entry: u32, index: u64, first: u32): i32 {
  const array = arrayOf(entry);
  const count = frameArgc - first;
  if (count > 1 && !arrayExpect(array, index, index + count - 1)) return -1;
  let added: i32 = 0;
  for (let i = first; i < frameArgc; i++, index++) {
    const one = arrayPut(array, index, argPtr(i), argLength(i));
    if (one < 0) return -1;
    added += one;
  }
  touched(db, entry, count);
  return added;
}

/** Whether ARSET has indexes for all its values. */
export function arraySetFits(): bool {
  return fits(indexAt(2), 3);
}

/** ARSET: how many indexes were holes. */
export function arraySetArguments(db: u32, entry: u32): i32 {
  return putAll(db, entry, indexAt(2), 3);
}

/** ARMSET, with pairs of index and value from argument 2 on: how many indexes were holes. */
export function arraySetPairs(db: u32, entry: u32): i32 {
  const array = arrayOf(entry);
  let added: i32 = 0;
  for (let i: u32 = 2; i < frameArgc; i += 2) {
    const one = arrayPut(array, indexAt(i), argPtr(i + 1), argLength(i + 1));
    if (one < 0) return -1;
    added += one;
  }
  touched(db, entry, frameArgc - 2 >> 1);
  return added;
}

/** Whether ARINSERT has indexes for all its values in the entry's array. */
export function arrayInsertFits(entry: u32): bool {
  return fits(load<u64>(arrayOf(entry), ARRAY_CURSOR) + 1, 2);
}

/** ARINSERT: false when out of memory. The cursor is at the last value then. */
export function arrayInsert(db: u32, entry: u32): bool {
  const array = arrayOf(entry);
  const first = load<u64>(array, ARRAY_CURSOR) + 1;
  if (putAll(db, entry, first, 2) < 0 || !undoReserve(1)) return false;
  put64(array + ARRAY_CURSOR, first + frameArgc - 3);
  return true;
}

/** ARSEEK: ARINSERT goes on at the index in an argument, which may be one too many. */
export function arraySeek(db: u32, entry: u32, argument: u32): bool {
  if (!undoReserve(1)) return false;
  // Of 0, this is NOWHERE; and what is no index is the one after the last.
  put64(arrayOf(entry) + ARRAY_CURSOR, indexAt(argument) - 1);
  touched(db, entry, 1);
  return true;
}

/** ARDEL: how many of the indexes from argument 2 on had values. */
export function arrayDeleteIndexes(db: u32, entry: u32): f64 {
  return deleteRanges(db, entry, 1);
}

/** ARDELRANGE: how many values there were in the ranges from argument 2 on. */
export function arrayDeleteRanges(db: u32, entry: u32): f64 {
  return deleteRanges(db, entry, 2);
}

/** Deletes the ranges from argument 2 on, each of which takes `step` arguments. */
function deleteRanges(db: u32, entry: u32, step: u32): f64 {
  let deleted: f64 = 0;
  for (let i: u32 = 2; i < frameArgc; i += step) {
    const from = indexAt(i);
    const to = step == 1 ? from : indexAt(i + 1);
    const some = arrayCut(
      arrayOf(entry),
      min<u64>(from, to),
      max<u64>(from, to),
    );
    if (some < 0) return -1;
    deleted += some;
  }
  if (deleted != 0) touched(db, entry, <u32>deleted);
  return deleted;
}
