/** ARINFO: figures of an array, named as Redis does. */
import { valuePtr } from "../../../keyspace/entry";
import { replyDouble, replyInteger, replyMap, replyText } from "../../../resp/reply";
import {
  arrayBits,
  arrayCount,
  powerFrom,
  sliceCount,
  sliceIsSparse,
  sliceNumber,
  sliceRoom,
} from "../layout";
import { idAfter, idCount, idFirst, idLast, idNext } from "../../../structures/id_tree";
import { arrayLengthReply, arrayNextReply } from "./reply";

/** Values of an entry's array. */
export function arrayValues(entry: u32): u32 {
  return arrayCount(valuePtr(entry));
}

// --------------------------------------------------- the directory Redis would have

/** Slices that a directory has places for, and each entry of a directory of those. */
const DIRECTORY_BITS: u64 = 11;
/** Entries that a new directory of directories has places for. */
const ENTRIES_MIN: u32 = 4;

/** Directories of which a slice is in use, if one is not enough; else 0. */
function directories(array: u32): u32 {
  if (sliceNumber(idLast(array)) >> DIRECTORY_BITS == 0) return 0;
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
    ? powerFrom(<u32>sliceNumber(idLast(array)) + 1)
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
  const array = valuePtr(entry);
  replyMap(full ? 12 : 7);
  count("count", arrayCount(array));
  replyText("len");
  arrayLengthReply(entry);
  replyText("next-insert-index");
  arrayNextReply(entry, false);
  count("slices", idCount(array));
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
  for (let slice = idFirst(array); slice != 0; slice = idNext(array, slice)) {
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
