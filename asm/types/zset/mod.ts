/** Values of type zset: what values of every type have to offer (types/table.ts). */
import { free, resize, usableSize } from "../../base/memory";
import { ENCODING_LISTPACK, ENCODING_PAGED } from "../../keyspace/entry";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { pagedCopy } from "../../paged/value";
import { LP_BYTES_MAX, LP_END, LP_HEADER_BYTES, lpCopy, lpNew, lpPrepare, lpPut, lpPutHeader } from "../../structures/listpack";
import { largeAdd, largeFreeSome, largeLength, largeNew } from "./large";
import { pagedLength } from "./paged";
import { scoreText, scoreTextPtr } from "./score";
import { smallLength } from "./small";
import { walkFrom, walkLength, walkNext, walkPtr, walkScore } from "./walk";

/** Elements freed at a time. */
const FREE_STEP: u32 = 1024;

/** Elements of the value. */
// @ts-ignore: decorator
@inline
export function zsetLength(encoding: u32, ptr: u32): u32 {
  if (encoding == ENCODING_LISTPACK) return smallLength(ptr);
  return encoding == ENCODING_PAGED ? pagedLength(ptr) : largeLength(ptr);
}

/** A deep copy; 0 when out of memory. */
export function zsetCopy(encoding: u32, ptr: u32): u32 {
  const wasOpen = undoSuspend();
  const copy = encoding == ENCODING_LISTPACK
    ? lpCopy(ptr)
    : encoding == ENCODING_PAGED
    ? pagedCopy(ptr)
    : largeFrom(encoding, ptr, largeLength(ptr));
  undoResume(wasOpen);
  return copy;
}

/** A large set with the elements of another; 0 when out of memory. */
export function largeFrom(encoding: u32, ptr: u32, count: u32): u32 {
  const large = largeNew();
  if (large == 0 || count == 0) return large;
  walkFrom(encoding, ptr, 0, false);
  while (walkNext()) {
    if (!largeAdd(large, walkPtr, walkLength, walkScore)) {
      while (largeFreeSome(large, FREE_STEP));
      return 0;
    }
  }
  return large;
}

/** The listpack that `listpackOf` is filling, or was when a page could not be read; or 0. */
let unfinished: u32 = 0;
/** The bytes of its header and its elements. */
let filledBytes: u32 = 0;
/** The spare room that it gets when it grows. */
const SPARE_BYTES: u32 = 512;

/** Appends an element to the unfinished listpack; false when out of memory. */
function fill(ptr: u32, length: u32): bool {
  const end = filledBytes + lpPrepare(ptr, length);
  if (end >= LP_BYTES_MAX) return false;
  if (end >= usableSize(unfinished)) {
    const grown = resize(unfinished, end + SPARE_BYTES);
    if (grown == 0) return false;
    unfinished = grown;
  }
  lpPut(unfinished + filledBytes);
  filledBytes = end;
  return true;
}

/** A listpack of `count` elements from a rank on; 0 when out of memory. No undo log may be open. */
export function listpackOf(encoding: u32, ptr: u32, start: u32, count: u32): u32 {
  free(unfinished);
  unfinished = 0;
  walkFrom(encoding, ptr, start, false);
  unfinished = lpNew();
  filledBytes = LP_HEADER_BYTES;
  let isFilled = unfinished != 0;
  for (let i: u32 = 0; i < count && isFilled; i++) {
    walkNext();
    isFilled = fill(walkPtr, walkLength) && fill(scoreTextPtr, scoreText(walkScore));
  }
  const lp = isFilled ? resize(unfinished, filledBytes + 1) : 0;
  if (lp == 0) free(unfinished);
  else {
    store<u8>(lp + filledBytes, LP_END);
    lpPutHeader(lp, filledBytes + 1, min<u32>(count << 1, u16.MAX_VALUE));
  }
  unfinished = 0;
  return lp;
}
