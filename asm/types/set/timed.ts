/**
 * Sets of which a member has had an expiry: a hash's table (ENCODING_TABLE) whose
 * fields are the members and whose values are empty. So what hashes have for the
 * expiry of their fields (types/hash/hash.ts, due.ts) serves them as it is,
 * and also serves paged sets.
 */
import {
  ENCODING_TABLE,
  entryEncoding,
  entryIsPaged,
  valuePtr,
} from "../../keyspace/entry";
import { replaceValue } from "../../keyspace/entry_value";
import { undoReserve, undoResume, undoSuspend } from "../../keyspace/undo";
import { FIELD_ABSENT, FIELD_FOUND, hashFind, hashPut } from "../hash/hash";
import {
  PUT_OUT_OF_MEMORY,
  tableFill,
  tableFree,
  tableNew,
} from "../../structures/field_table/table";
import { eachBegin, eachNext } from "./each";
import {
  NOTHING,
  OUT_OF_MEMORY,
  viewAsText,
  viewLength,
  viewPtr,
} from "./member";
import { entryIsTimedSet } from "./tag";
import { pagedHasHadExpiry, pagedInsert } from "../hash/paged";

/** Records of replacing a value. */
const RECORDS: u32 = 16;

/** A table of the members of a set; 0 when out of memory. */
function tableOf(encoding: u32, ptr: u32): u32 {
  const table = tableNew();
  if (table == 0) return 0;
  eachBegin(encoding, ptr);
  while (eachNext()) {
    viewAsText();
    if (tableFill(table, viewPtr, viewLength, 0, 0, 0)) continue;
    tableFree(table);
    return 0;
  }
  return table;
}

/** Whether a member of the set may have had an expiry. */
export function setHasHadExpiry(entry: u32): bool {
  return entryIsPaged(entry) ? pagedHasHadExpiry(valuePtr(entry)) : entryIsTimedSet(entry);
}

/** The set's members may have expiries from now on; false when out of memory. */
export function setAllowExpiry(entry: u32): bool {
  const encoding = entryEncoding(entry);
  if (entryIsTimedSet(entry)) return true;
  if (!undoReserve(RECORDS)) return false;
  const wasOpen = undoSuspend();
  const table = tableOf(encoding, valuePtr(entry));
  undoResume(wasOpen);
  if (table == 0) return false;
  replaceValue(entry, ENCODING_TABLE, table);
  return true;
}

/** Adds a member to a set that is a table or paged, as `setAdd`; one that is there keeps its expiry. */
export function timedAdd(
  db: u32,
  entry: u32,
  member: u32,
  length: u32,
): i32 {
  const found = hashFind(entry, member, length);
  if (found == FIELD_FOUND) return NOTHING;
  if (found == FIELD_ABSENT && entryIsPaged(entry)) {
    pagedInsert(valuePtr(entry), member, length, 0, 0, 0);
    return 1;
  }
  const result = hashPut(db, entry, member, length, 0, 0, false);
  return result == PUT_OUT_OF_MEMORY ? OUT_OF_MEMORY : 1;
}
