/** Arrays as RDB, as Redis 8.8 writes them (docs/internals/formats/rdb.md). */
import {
  ARRAY_CURSOR,
  arrayCount,
  indexOf,
  NO_PLACE,
  NOWHERE,
} from "./layout";
import { placeFrom, sliceGet } from "./slice";
import {
  blockLength,
  blockPtr,
  wordDouble,
  wordInteger,
  wordIsBlock,
  wordIsDouble,
  wordIsInteger,
  wordWrite,
} from "./word";
import { idFirst, idNext } from "../../structures/id_tree";
import { ELEMENT_DOUBLE, ELEMENT_INTEGER, ELEMENT_SHORT, ELEMENT_TEXT } from "../../rdb/layout";
import { put64Bits, putLength, putString } from "../../rdb/out";

const TEXT: u32 = <u32>memory.data(8, 16);

export function encodeText(ptr: u32, length: u32): void {
  putLength(ELEMENT_TEXT);
  putString(ptr, length);
}

export function encodeWord(word: u64): void {
  if (wordIsInteger(word)) {
    putLength(ELEMENT_INTEGER);
    put64Bits(<u64>wordInteger(word));
  } else if (wordIsDouble(word)) {
    putLength(ELEMENT_DOUBLE);
    put64Bits(reinterpret<u64>(wordDouble(word)));
  } else if (wordIsBlock(word)) {
    encodeText(blockPtr(word), blockLength(word));
  } else {
    putLength(ELEMENT_SHORT);
    putString(TEXT, wordWrite(TEXT, word));
  }
}

/** Writes what precedes the elements. */
export function encodeHead(array: u32): void {
  const cursor = load<u64>(array, ARRAY_CURSOR);
  putLength(arrayCount(array));
  putLength(cursor == NOWHERE ? 0 : 1);
  if (cursor != NOWHERE) putLength(cursor);
}

export function encodeArray(array: u32): void {
  encodeHead(array);
  for (let slice = idFirst(array); slice != 0; slice = idNext(array, slice)) {
    for (let place = placeFrom(slice, 0); place != NO_PLACE;) {
      putLength(indexOf(array, slice, place));
      encodeWord(sliceGet(slice, place));
      place = placeFrom(slice, place + 1);
    }
  }
}
