/**
 * ARRING: an array as a ring of the latest values. Where the ring gets another size
 * than the array has, its values are laid out anew, the oldest first, so that the
 * next ones follow them.
 */
import { ENCODING_PAGED } from "../../../keyspace/entry";
import { replaceValue } from "../../../keyspace/entry_value";
import { touched } from "../../../keyspace/touched";
import {
  put64,
  undoReserve,
  undoResume,
  undoSuspend,
} from "../../../keyspace/undo";
import { pagedOwn } from "../../../paged/layout";
import { argLength, argPtr, frameArgc } from "../../../resp/frame";
import {
  arrayGet,
  arrayLength,
  arrayNew,
  arrayPut,
  arrayPutCopy,
} from "../array";
import { ARRAY_CURSOR, arrayIsPaged, arrayOf, NOWHERE } from "../layout";
import { arrayFreeSome } from "../mod";
import { pagedArrayNew } from "../paged_value";
import { ENCODING_SLICED_ARRAY } from "../tag";

const RECORDS: u32 = 8;

/** How many of the latest values stay if the ring gets a size; 0: all stay where they are. */
function kept(array: u32, size: u64): u64 {
  const length = arrayLength(array);
  if (size < length) return size;
  const cursor = load<u64>(array, ARRAY_CURSOR);
  const hasWrapped = cursor != NOWHERE && cursor + 1 < length;
  return size > length && hasWrapped ? length : 0;
}

/**
 * A value in the same encoding with the latest `most` values up to the cursor, as far as
 * there is no hole between them; 0 when out of memory.
 */
function layOut(array: u32, most: u64): u32 {
  const length = arrayLength(array);
  const cursor = load<u64>(array, ARRAY_CURSOR);
  let index = cursor == NOWHERE ? length - 1 : cursor % length;
  let count: u64 = 0;
  while (count < most && arrayGet(array, index) != 0) {
    count++;
    index = index == 0 ? length - 1 : index - 1;
  }
  const value = arrayIsPaged(array) ? pagedArrayNew() : arrayNew();
  if (value == 0) return 0;
  const fresh = arrayIsPaged(array) ? pagedOwn(value) : value;
  for (let to: u64 = 0; to < count; to++) {
    index = index + 1 == length ? 0 : index + 1;
    // A paged array throws instead.
    if (arrayPutCopy(fresh, to, arrayGet(array, index)) < 0) {
      while (arrayFreeSome(ENCODING_SLICED_ARRAY, fresh, 1 << 30));
      return 0;
    }
  }
  store<u64>(fresh, count - 1, ARRAY_CURSOR);
  return value;
}

/**
 * Puts the arguments from 3 on into the entry's ring of a size, which must not be 0.
 * False when out of memory: an undo log must be open. The cursor is at the last one then.
 */
export function arrayRing(db: u32, entry: u32, size: i64): bool {
  const most = kept(arrayOf(entry), <u64>size);
  if (most != 0) {
    if (!undoReserve(RECORDS)) return false;
    const wasOpen = undoSuspend();
    const fresh = layOut(arrayOf(entry), most);
    undoResume(wasOpen);
    if (fresh == 0) return false;
    replaceValue(entry, arrayIsPaged(arrayOf(entry)) ? ENCODING_PAGED : ENCODING_SLICED_ARRAY, fresh);
  }
  const array = arrayOf(entry);
  let cursor = load<u64>(array, ARRAY_CURSOR);
  for (let i: u32 = 3; i < frameArgc; i++) {
    cursor = (cursor + 1) % <u64>size;
    if (arrayPut(array, cursor, argPtr(i), argLength(i)) < 0) return false;
  }
  if (!undoReserve(1)) return false;
  put64(array + ARRAY_CURSOR, cursor);
  touched(db, entry, frameArgc - 3);
  return true;
}
