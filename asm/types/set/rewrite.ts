/**
 * Sets as the commands that recreate them.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import { ENCODING_LISTPACK, ENCODING_TABLE } from "../../keyspace/entry";
import { item, items } from "../../rewrite/items";
import { bulkElement, bulkInteger } from "../../rewrite/out";
import { tableDict } from "../../structures/field_table/table";
import { elementBytes, LP_END, LP_HEADER_BYTES, lpCount } from "../../structures/listpack";
import { writeDict } from "../hash/rewrite";
import { intsetAt, intsetLength } from "./intset";
import { ENCODING_INTSET } from "./tag";

export function writeSet(encoding: u32, ptr: u32): bool {
  if (encoding == ENCODING_INTSET) {
    const count = intsetLength(ptr);
    items(count);
    for (let i: u32 = 0; i < count; i++) {
      item("SADD", 1);
      bulkInteger(intsetAt(ptr, i));
    }
    return false;
  }
  if (encoding == ENCODING_LISTPACK) {
    items(lpCount(ptr));
    for (let p = ptr + LP_HEADER_BYTES; load<u8>(p) != LP_END; p += elementBytes(p)) {
      item("SADD", 1);
      bulkElement(p);
    }
    return false;
  }
  return encoding == ENCODING_TABLE ? writeDict(tableDict(ptr), ptr) : writeDict(ptr, 0);
}
