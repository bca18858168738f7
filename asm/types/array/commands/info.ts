/** ARINFO: figures of an array, named as Redis does. */
import { replyDouble, replyInteger, replyMap, replyText } from "../../../resp/reply";
import { arrayLength, numberOf } from "../array";
import {
  arrayBits,
  arrayCount,
  arrayIsPaged,
  arrayOf,
  DIRECTORY_BITS,
  powerFrom,
  sliceCount,
  sliceIsSparse,
  sliceNumber,
  sliceRoom,
  sparseMax,
} from "../layout";
import { groupEnd, PAGED_DIRECTORIES, PAGED_SLICES, treeOf } from "../paged";
import { idAfter, idCount, idFirst, idNext } from "../../../structures/id_tree";
import { arrayLengthReply, arrayNextReply } from "./reply";

/** Values of an entry's array. */
export function arrayValues(entry: u32): u32 {
  return arrayCount(arrayOf(entry));
}

// --------------------------------------------------- the directory Redis would have

/** Entries that a new directory of directories has places for. */
const ENTRIES_MIN: u32 = 4;

function lastSlice(array: u32): u64 {
  return numberOf(array, arrayLength(array) - 1);
}

/** Directories of which a slice is in use, if one is not enough; else 0. */
function directories(array: u32): u32 {
  if (lastSlice(array) >> DIRECTORY_BITS == 0) return 0;
  if (arrayIsPaged(array)) return load<u32>(array, PAGED_DIRECTORIES);
  let count: u32 = 0;
  for (let slice = idFirst(array); slice != 0; count++) {
    slice = idAfter(
      array,
      sliceNumber(slice) | (1 << DIRECTORY_BITS) - 1,
      u64.MAX_VALUE,
    );
  }
  return count;
}

/** Places of the directory of slices, or of that of directories. */
function directorySize(array: u32, directories: u32): u32 {
  return directories == 0
    ? powerFrom(<u32>lastSlice(array) + 1)
    : max<u32>(ENTRIES_MIN, powerFrom(directories));
}

function count(name: string, value: u32): void {
  replyText(name);
  replyInteger(<i64>value);
}

/** An average, 0 of nothing. */
function average(name: string, sum: f64, number: f64): void {
  replyText(name);
  replyDouble(number == 0 ? 0 : sum / number);
}

/** Replies a map of the entry's figures; `full`: also of its slices. */
export function arrayInfoReply(entry: u32, full: bool): void {
  const array = arrayOf(entry);
  replyMap(full ? 12 : 7);
  count("count", arrayCount(array));
  replyText("len");
  arrayLengthReply(entry);
  replyText("next-insert-index");
  arrayNextReply(entry, false);
  count("slices", arrayIsPaged(array) ? load<u32>(array, PAGED_SLICES) : idCount(array));
  const entries = directories(array);
  count("directory-size", directorySize(array, entries));
  count("super-dir-entries", entries);
  count("slice-size", 1 << arrayBits(array));
  if (full) replySlices(array);
}

function replySlices(array: u32): void {
  let dense: u32 = 0;
  let densePlaces: f64 = 0;
  let denseValues: f64 = 0;
  let sparse: u32 = 0;
  let sparsePlaces: f64 = 0;
  // A paged array has no slices: they are estimated from the number of their values.
  for (let rank: u32 = 0; arrayIsPaged(array) && rank < arrayCount(array);) {
    const values = groupEnd(treeOf(array), rank, <u64>arrayBits(array)) - rank;
    rank += values;
    if (values <= sparseMax) {
      sparse++;
      sparsePlaces += <f64>min<u32>(powerFrom(values), sparseMax);
    } else {
      dense++;
      densePlaces += <f64>powerFrom(values);
      denseValues += <f64>values;
    }
  }
  for (let slice: u32 = arrayIsPaged(array) ? 0 : idFirst(array); slice != 0; slice = idNext(array, slice)) {
    if (sliceIsSparse(slice)) {
      sparse++;
      sparsePlaces += <f64>sliceRoom(slice);
    } else {
      dense++;
      densePlaces += <f64>sliceRoom(slice);
      denseValues += <f64>sliceCount(slice);
    }
  }
  count("dense-slices", dense);
  count("sparse-slices", sparse);
  average("avg-dense-size", densePlaces, <f64>dense);
  average("avg-dense-fill", denseValues, densePlaces);
  average("avg-sparse-size", sparsePlaces, <f64>sparse);
}
