/**
 * Verifies a hash and its place in the index of field expiries. Only the
 * invariants build has this; O(fields). The codes tell the checks apart, 0 is
 * "all is well".
 */
import { dictCheck } from "../../keyspace/check";
import { databaseExpires } from "../../keyspace/database";
import {
  ENCODING_LISTPACK,
  ENCODING_PAGED,
  entryEncoding,
  entryFieldPlace,
  valuePtr,
} from "../../keyspace/entry";
import {
  expiresAt,
  expiresCount,
  expiresFields,
  expiresWhenAt,
} from "../../keyspace/expires";
import { lpBytes, lpCount, lpFirst, lpValidate } from "../../structures/listpack";
import { heapCount, heapField, heapWhen } from "../../structures/field_table/expiries";
import { fieldIsVolatile, fieldPlace } from "../../structures/dict/field";
import { hashNextExpiry } from "./mod";
import { EXPIRY_STEP, packNext, packWhen, PLAIN_STEP } from "./pack";
import { tableDict } from "../../structures/field_table/table";
import { isTable } from "./limits";
import { entryIsSet } from "../set/tag";
import { entryIsHash } from "./tag";
import { pagedCheck } from "../../paged/check";
import { cursorName, cursorNameLength, cursorNumber, treeEdge, treeSeek } from "../../paged/cursor";
import { treeLength } from "../../paged/layout";
import { nameHash } from "../../paged/value";
import { expiriesTree, expiryNumber, expiryUnder, foundCursor, pagedNextExpiry, pagedWhen } from "./paged";
import { pagedWalkBegin, pagedWalkNext, walkCursor } from "./paged_walk";

/** The dict, the heap's order, and fields that know their places. */
function checkTable(table: u32): i32 {
  const code = dictCheck(tableDict(table));
  if (code != 0) return code;
  for (let i: u32 = 0; i < heapCount(table); i++) {
    const field = heapField(table, i);
    if (!fieldIsVolatile(field)) return 70;
    if (fieldPlace(field) != i) return 71;
    if (i > 0 && heapWhen(table, i - 1 >> 2) > heapWhen(table, i)) return 72;
  }
  return 0;
}

/** Whole fields, those that expire first, the soonest at the front. */
function checkPack(lp: u32, step: u32): i32 {
  if (!lpValidate(lp, lpBytes(lp))) return 73;
  if (lpCount(lp) % step != 0) return 74;
  let last: i64 = 1;
  for (let p = lpFirst(lp); p != 0; p = packNext(lp, p, step)) {
    const whenMs = packWhen(lp, p, step);
    if (whenMs != 0 && (last == 0 || whenMs < last)) return 75;
    last = whenMs;
  }
  return 0;
}

/** The trees, the hashes of the names, and that tree 1 has exactly the fields that expire. */
function checkPaged(paged: u32): i32 {
  const code = <i32>pagedCheck(paged);
  if (code != 0) return code;
  const expiries = expiriesTree(paged);
  let expiring: u32 = 0;
  for (pagedWalkBegin(paged); pagedWalkNext();) {
    const name = cursorName(walkCursor);
    const length = cursorNameLength(walkCursor);
    const hash = cursorNumber(walkCursor);
    if (hash != nameHash(name, length)) return 83;
    const whenMs = pagedWhen(walkCursor);
    if (whenMs == 0) continue;
    if (!treeSeek(foundCursor, expiries, expiryNumber(whenMs, hash), name, length)) return 84;
    expiring++;
  }
  if (expiring != treeLength(expiries)) return 85;
  const firstMs = treeEdge(foundCursor, expiries, false) ? expiryUnder(foundCursor) : 0;
  return firstMs == pagedNextExpiry(paged) ? 0 : 86;
}

/** A hash, or a set that is a table or paged; and that its database's index has it early enough. */
export function hashCheck(db: u32, entry: u32): i32 {
  if (!INVARIANTS) return 0;
  const encoding = entryEncoding(entry);
  const value = valuePtr(entry);
  const step = encoding == ENCODING_LISTPACK ? PLAIN_STEP : EXPIRY_STEP;
  const code = isTable(encoding) ? checkTable(value) : encoding == ENCODING_PAGED ? checkPaged(value) : checkPack(value, step);
  if (code != 0) return code;
  const whenMs = hashNextExpiry(encoding, value);
  if (whenMs == 0) return 0;
  const place = entryFieldPlace(entry);
  if (place == 0) return 76;
  const fields = expiresFields(databaseExpires(db));
  if (fields == 0 || place > expiresCount(fields)) return 77;
  return expiresWhenAt(fields, place - 1) <= whenMs ? 0 : 78;
}

/** A database's index of field expiries: heap order, and hashes and sets that know their places. */
export function fieldExpiresCheck(db: u32): i32 {
  if (!INVARIANTS) return 0;
  const fields = expiresFields(databaseExpires(db));
  if (fields == 0) return 0;
  for (let i: u32 = 0; i < expiresCount(fields); i++) {
    const entry = expiresAt(fields, i);
    if (!entryIsHash(entry) && !entryIsSet(entry)) return 80;
    if (entryFieldPlace(entry) != i + 1) return 81;
    if (
      i > 0 && expiresWhenAt(fields, i - 1 >> 2) > expiresWhenAt(fields, i)
    ) return 82;
  }
  return 0;
}
