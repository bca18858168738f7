/** Verifies what must hold of an array: for tests of the invariants build. */
import { idFirst, idNext, treeCheck } from "../../structures/id_tree";
import {
  arrayBits,
  arrayCount,
  NO_PLACE,
  sliceCount,
  sliceFirst,
  sliceIsSparse,
  sliceNumber,
  sliceRoom,
} from "./layout";
import { placeFrom, sliceGet } from "./slice";
import { blockLength, blockPtr, wordIsBlock, wordWithin } from "./word";

const CHECK_TREE: u32 = 1;
const CHECK_EMPTY: u32 = 2;
const CHECK_COUNT: u32 = 3;
const CHECK_WINDOW: u32 = 4;
const CHECK_WORD: u32 = 5;
const CHECK_NUMBER: u32 = 6;

function checkSlice(slice: u32, size: u32): u32 {
  const count = sliceCount(slice);
  const room = sliceRoom(slice);
  if (count == 0) return CHECK_EMPTY;
  if (sliceIsSparse(slice) ? count > room : sliceFirst(slice) + room > size) {
    return CHECK_WINDOW;
  }
  let counted: u32 = 0;
  for (let place = placeFrom(slice, 0); place != NO_PLACE; counted++) {
    const word = sliceGet(slice, place);
    if (place >= size || word == 0) return CHECK_WINDOW;
    // A text that fits a word is in one.
    if (
      wordIsBlock(word) && wordWithin(blockPtr(word), blockLength(word)) != 0
    ) return CHECK_WORD;
    place = placeFrom(slice, place + 1);
  }
  return counted == count ? 0 : CHECK_COUNT;
}

/** 0 if the array is sound, else the number of what is wrong. */
export function arrayCheck(array: u32): u32 {
  if (!treeCheck(array)) return CHECK_TREE;
  const bits = arrayBits(array);
  let counted: u32 = 0;
  for (let slice = idFirst(array); slice != 0; slice = idNext(array, slice)) {
    if (sliceNumber(slice) > u64.MAX_VALUE >> <u64>bits) return CHECK_NUMBER;
    const problem = checkSlice(slice, 1 << bits);
    if (problem != 0) return problem;
    counted += sliceCount(slice);
  }
  return counted == arrayCount(array) && counted != 0 ? 0 : CHECK_COUNT;
}
