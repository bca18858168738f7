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
import { PIECE_BYTES } from "../../rewrite/progress";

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

/**
 * Writes a piece of an array from a place in a slice on, which are 0 at first. Returns the next
 * place in the upper half and its slice in the lower, or 0 after the last piece.
 */
export function encodeArrayFrom(array: u32, slice: u32, start: u32): u64 {
  if (slice == 0) {
    encodeHead(array);
    slice = idFirst(array);
  }
  for (let bytes: u32 = 0; slice != 0; slice = idNext(array, slice), start = 0) {
    for (let place = placeFrom(slice, start); place != NO_PLACE; place = placeFrom(slice, place + 1)) {
      if (bytes >= PIECE_BYTES) return <u64>place << 32 | slice;
      const word = sliceGet(slice, place);
      putLength(indexOf(array, slice, place));
      encodeWord(word);
      bytes += sizeof<u64>() + (wordIsBlock(word) ? blockLength(word) : 0);
    }
  }
  return 0;
}

export function encodeArray(array: u32): void {
  let next: u64 = 0;
  do next = encodeArrayFrom(array, <u32>next, <u32>(next >> 32));
  while (next != 0);
}
