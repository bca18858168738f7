/** Values of type zset: what values of every type have to offer (types/table.ts). */
import { free, usableSize } from "../../base/memory";
import { ENCODING_LISTPACK, ENCODING_PAGED } from "../../keyspace/entry";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { pagedCopy, pagedFreeSome, pagedUsage } from "../../paged/value";
import { lpAppend, lpCopy, lpNew } from "../../structures/listpack";
import {
  largeAdd,
  largeFreeSome,
  largeLength,
  largeNew,
  largeUsage,
} from "./large";
import { pagedLength } from "./paged";
import { scoreText, scoreTextPtr } from "./score";
import { smallLength } from "./small";
import { walkFrom, walkLength, walkNext, walkPtr, walkScore } from "./walk";

/** Elements freed at a time. */
const FREE_STEP: u32 = 1024;

/** Elements of the value. */
export function zsetLength(encoding: u32, ptr: u32): u32 {
  if (encoding == ENCODING_PAGED) return pagedLength(ptr);
  return encoding == ENCODING_LISTPACK ? smallLength(ptr) : largeLength(ptr);
}

/** Bytes of all blocks of the value. */
export function zsetUsage(encoding: u32, ptr: u32): f64 {
  if (encoding == ENCODING_PAGED) return pagedUsage(ptr);
  return encoding == ENCODING_LISTPACK
    ? <f64>usableSize(ptr)
    : largeUsage(ptr);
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

/** Frees about `limit` elements; true while more remain. */
export function zsetFreeSome(encoding: u32, ptr: u32, limit: u32): bool {
  if (encoding == ENCODING_PAGED) return pagedFreeSome(ptr, limit);
  if (encoding != ENCODING_LISTPACK) return largeFreeSome(ptr, limit);
  free(ptr);
  return false;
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

/** Appends the element the walk is at; the listpack, which stays whole, or 0. */
function appendWalked(lp: u32): u32 {
  const withMember = lpAppend(lp, walkPtr, walkLength);
  if (withMember == 0) {
    free(lp);
    return 0;
  }
  const size = scoreText(walkScore);
  const whole = lpAppend(withMember, scoreTextPtr, size);
  if (whole == 0) free(withMember);
  return whole;
}

/** The listpack that `listpackOf` was filling when a page could not be read, or 0. */
let unfinished: u32 = 0;

/** A listpack of `count` elements from a rank on; 0 when out of memory. */
export function listpackOf(encoding: u32, ptr: u32, start: u32, count: u32): u32 {
  free(unfinished);
  unfinished = 0;
  walkFrom(encoding, ptr, start, false);
  let lp = lpNew();
  for (let i: u32 = 0; i < count && lp != 0; i++) {
    unfinished = lp;
    walkNext();
    unfinished = 0;
    lp = appendWalked(lp);
  }
  return lp;
}
