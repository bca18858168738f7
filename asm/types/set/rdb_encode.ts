/**
 * Sets as RDB. A small set of strings is written as a table, which Redis 7.0 reads.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import { ENCODING_LISTPACK, ENCODING_PAGED, ENCODING_TABLE } from "../../keyspace/entry";
import { putElement } from "../../rdb/encode";
import { RDB_SET, RDB_SET_INTSET, RDB_SET_METADATA } from "../../rdb/layout";
import { putLength, putString } from "../../rdb/out";
import { heapCount } from "../../structures/field_table/expiries";
import { tableDict } from "../../structures/field_table/table";
import { lpCount, lpFirst, lpNext } from "../../structures/listpack";
import { encodeDict, encodeDictFrom } from "../hash/rdb_table";
import { intsetBytes } from "./intset";
import { ENCODING_INTSET } from "./tag";
import { pagedNextExpiry } from "../hash/paged";

/** The type that a set is written as. */
export function setRdbType(encoding: u32, ptr: u32): u32 {
  if (encoding == ENCODING_TABLE && heapCount(ptr) != 0) return RDB_SET_METADATA;
  if (encoding == ENCODING_PAGED && pagedNextExpiry(ptr) != 0) return RDB_SET_METADATA;
  return encoding == ENCODING_INTSET ? RDB_SET_INTSET : RDB_SET;
}

/** Whether a reader other than AiKv can hold a saved set: not if members expire. */
export function savedSetFits(rdbType: u32, _saved: u32, _form: u32): bool {
  return rdbType != RDB_SET_METADATA;
}

export function encodeSet(encoding: u32, ptr: u32, rdbType: u32): void {
  if (encoding == ENCODING_INTSET) {
    putString(ptr, intsetBytes(ptr));
  } else if (encoding == ENCODING_LISTPACK) {
    putLength(lpCount(ptr));
    for (let p = lpFirst(ptr); p != 0; p = lpNext(ptr, p)) putElement(p);
  } else if (encoding == ENCODING_TABLE) encodeDict(tableDict(ptr), ptr, rdbType);
  else encodeDict(ptr, 0, rdbType);
}

/** `encodeDictFrom` of a set that is a table of either kind. */
export function encodeSetFrom(encoding: u32, ptr: u32, rdbType: u32, from: u64): u64 {
  const table = encoding == ENCODING_TABLE ? ptr : 0;
  return encodeDictFrom(table == 0 ? ptr : tableDict(table), table, rdbType, from);
}
