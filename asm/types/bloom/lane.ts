/** Kernels of the fast lane for Bloom filters. */
import {
  findToRead,
  hasMemory,
  KEY_ABSENT,
  KEY_OTHER,
  laneDb,
  peekOf,
  propagate,
  touchFound,
  VALUE_BYTES_MAX,
} from "../../commands/lane_common";
import { entryIsPaged } from "../../keyspace/entry";
import { touched } from "../../keyspace/touched";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { replyBoolean } from "../../resp/reply";
import { BLOOM_DONE } from "./constants";
import { filterAdd, filterHas } from "./filter";
import { filterOf } from "./layout";
import { TYPE_BLOOM } from "./tag";

/** A size limit that lets no filter grow. */
const NO_GROWTH: f64 = 0;

/** BF.ADD to a filter that exists and does not have to grow. */
export function laneBfAdd(): bool {
  if (frameArgc != 3 || argLength(2) > VALUE_BYTES_MAX || !hasMemory()) return false;
  const entry = peekOf(TYPE_BLOOM);
  if (entry == KEY_ABSENT || entry == KEY_OTHER) return false;
  const result = filterAdd(filterOf(entry), argPtr(2), argLength(2), NO_GROWTH, entryIsPaged(entry));
  if (result < 0) return false;
  touchFound(entry);
  touched(laneDb, entry, 1);
  propagate();
  replyBoolean(result == BLOOM_DONE);
  return true;
}

export function laneBfExists(): bool {
  if (frameArgc != 3 || argLength(2) > VALUE_BYTES_MAX) return false;
  const entry = findToRead(TYPE_BLOOM);
  if (entry == KEY_OTHER) return false;
  replyBoolean(entry != KEY_ABSENT && filterHas(filterOf(entry), argPtr(2), argLength(2)));
  return true;
}
