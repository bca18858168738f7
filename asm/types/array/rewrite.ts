/** Arrays as commands: values, a slice at least at a time, and then the cursor. */
import { writeU64 } from "../../base/number";
import {
  ARRAY_CURSOR,
  indexOf,
  NO_PLACE,
  NOWHERE,
  sliceCount,
} from "./layout";
import { placeFrom, sliceGet } from "./slice";
import {
  blockLength,
  blockPtr,
  wordIsBlock,
  wordWrite,
} from "./word";
import { idFirst, idNext } from "../../structures/id_tree";
import { bulk, bulkKey, bulkWord, command } from "../../rewrite/out";
import { goOnAt, PIECE, place } from "../../rewrite/progress";

/** Pairs of one command, as Redis's AOF_REWRITE_ITEMS_PER_CMD. */
export const PAIRS_MAX: u32 = 64;

const TEXT: u32 = <u32>memory.data(40, 16);

export function bulkIndex(index: u64): void {
  bulk(TEXT, writeU64(TEXT, index));
}

export function bulkValue(word: u64): void {
  if (wordIsBlock(word)) bulk(blockPtr(word), blockLength(word));
  else bulk(TEXT, wordWrite(TEXT, word));
}

/** Begins a command that sets so many values. */
export function beginPairs(entry: u32, count: u32): void {
  command(2 + 2 * count);
  bulkWord("ARMSET");
  bulkKey(entry);
}

export function writeCursor(entry: u32, array: u32): void {
  const cursor = load<u64>(array, ARRAY_CURSOR);
  if (cursor != NOWHERE) {
    command(3);
    bulkWord("ARSEEK");
    bulkKey(entry);
    bulkIndex(cursor + 1);
  }
}

function writeSlice(entry: u32, array: u32, slice: u32): void {
  let left = sliceCount(slice);
  let inCommand: u32 = 0;
  for (let at = placeFrom(slice, 0); at != NO_PLACE; inCommand--) {
    if (inCommand == 0) {
      inCommand = min<u32>(left, PAIRS_MAX);
      left -= inCommand;
      beginPairs(entry, inCommand);
    }
    bulkIndex(indexOf(array, slice, at));
    bulkValue(sliceGet(slice, at));
    at = placeFrom(slice, at + 1);
  }
}

/** Writes a piece of an array; true while there are more. */
export function writeArray(entry: u32, array: u32): bool {
  let slice = place == 0 ? idFirst(array) : place;
  for (let count: u32 = 0; slice != 0 && count < PIECE;) {
    writeSlice(entry, array, slice);
    count += sliceCount(slice);
    slice = idNext(array, slice);
  }
  goOnAt(0, slice);
  if (slice != 0) return true;
  writeCursor(entry, array);
  return false;
}
