/** `TDIGEST.ADD`, for its handler and as a kernel of the fast lane. */
import { parsedF64, parseF64 } from "../../base/float_parse";
import {
  areShort,
  ELEMENTS_MAX,
  hasMemory,
  KEY_ABSENT,
  KEY_OTHER,
  laneDb,
  peekOf,
  propagate,
  touchFound,
} from "../../commands/lane_common";
import { entryIsPaged } from "../../keyspace/entry";
import { touched } from "../../keyspace/touched";
import { undoBytes, undoReserve } from "../../keyspace/undo";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { replyOk } from "../../resp/reply";
import {
  T_DIGEST_DONE,
  T_DIGEST_INFINITE,
  T_DIGEST_NO_MEMORY,
  T_DIGEST_NOT_A_NUMBER,
  T_DIGEST_OVERFLOW,
} from "./constants";
import { append, hasSpaceFor } from "./digest";
import { bytesFor, TDigest, tDigestOf, WEIGHT_MAX } from "./layout";
import { TYPE_T_DIGEST } from "./tag";

const FIRST_VALUE: u32 = 2;

/** Records the header and the first centroids in the undo log; false when out of memory. */
export function remember(digest: TDigest, centroids: u32): bool {
  return undoReserve(1) && undoBytes(changetype<u32>(digest), bytesFor(digest.pages == 0 ? centroids : 0));
}

/** Adds all values of the current command, or none. Returns T_DIGEST_*. */
export function tDigestAdd(db: u32, entry: u32): i32 {
  const digest = tDigestOf(entry);
  const count = frameArgc - FIRST_VALUE;
  for (let i = FIRST_VALUE; i < frameArgc; i++) {
    if (!parseF64(argPtr(i), argLength(i), 0)) return T_DIGEST_NOT_A_NUMBER;
    if (!isFinite(parsedF64())) return T_DIGEST_INFINITE;
  }
  if (<f64>count > WEIGHT_MAX - digest.weight) return T_DIGEST_OVERFLOW;
  if (!remember(digest, hasSpaceFor(digest, count) ? 0 : digest.count)) return T_DIGEST_NO_MEMORY;
  for (let i = FIRST_VALUE; i < frameArgc; i++) {
    // A single value is still in the parser.
    if (count != 1) parseF64(argPtr(i), argLength(i), 0);
    append(digest, parsedF64(), 1);
  }
  touched(db, entry, 1);
  return T_DIGEST_DONE;
}

export function laneTDigestAdd(): bool {
  if (frameArgc <= FIRST_VALUE || frameArgc > ELEMENTS_MAX || !areShort() || !hasMemory()) return false;
  const entry = peekOf(TYPE_T_DIGEST);
  if (entry == KEY_ABSENT || entry == KEY_OTHER) return false;
  // A change of more than one page can fail halfway, so it needs the handler's undo log.
  if (entryIsPaged(entry) && (frameArgc != FIRST_VALUE + 1 || !hasSpaceFor(tDigestOf(entry), 1))) return false;
  if (tDigestAdd(laneDb, entry) != T_DIGEST_DONE) return false;
  touchFound(entry);
  propagate();
  replyOk();
  return true;
}
