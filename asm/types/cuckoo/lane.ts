/** Kernels of the fast lane for cuckoo filters. */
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
import { touched } from "../../keyspace/touched";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { replyBoolean } from "../../resp/reply";
import { EMPTY, findItem, findSlot, fingerprintOf, hashOf } from "./buckets";
import { CUCKOO_DONE } from "./constants";
import { filterAdd } from "./insertion";
import { filterOf } from "./layout";
import { TYPE_CUCKOO } from "./tag";

/** A size limit that lets no filter grow. */
const NO_GROWTH: f64 = 0;

let expansionsMax: u32 = 0;

/** `cf-max-expansions`: a filter with so many sub-filters refuses items. */
export function cuckooSetExpansionsMax(count: u32): void {
  expansionsMax = count;
}

/** CF.ADD to a filter that exists and does not have to grow. */
export function laneCfAdd(): bool {
  if (frameArgc != 3 || argLength(2) > VALUE_BYTES_MAX || !hasMemory()) return false;
  const entry = peekOf(TYPE_CUCKOO);
  if (entry == KEY_ABSENT || entry == KEY_OTHER) return false;
  const filter = filterOf(entry);
  if (filter.subFilterCount >= expansionsMax) return false;
  const hash = hashOf(argPtr(2), argLength(2));
  // A chain of displacements can meet an unreadable page, so it needs the handler's undo log.
  if (filter.pages != 0 && findSlot(filter, <u32>hash, fingerprintOf(hash), EMPTY) == 0) return false;
  if (filterAdd(filter, hash, NO_GROWTH) != CUCKOO_DONE) return false;
  touchFound(entry);
  touched(laneDb, entry, 1);
  propagate();
  replyBoolean(true);
  return true;
}

export function laneCfExists(): bool {
  if (frameArgc != 3 || argLength(2) > VALUE_BYTES_MAX) return false;
  const entry = findToRead(TYPE_CUCKOO);
  if (entry == KEY_OTHER) return false;
  replyBoolean(
    entry != KEY_ABSENT && findItem(filterOf(entry), hashOf(argPtr(2), argLength(2))) != 0,
  );
  return true;
}
