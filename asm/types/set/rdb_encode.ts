/**
 * Sets as RDB. A small set of strings is written as a table, which Redis 7.0 reads.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import { ENCODING_LISTPACK, ENCODING_PAGED, ENCODING_TABLE } from "../../keyspace/entry";
import { putElement } from "../../rdb/encode";
import { RDB_SET, RDB_SET_INTSET, RDB_SET_METADATA } from "../../rdb/layout";
import { putLength, putString } from "../../rdb/out";
import {
  childOf,
  dictCount,
  hasChild,
  slotAddress,
  usedMask,
} from "../../structures/dict/dict";
import { walkBucket, walkEnd } from "../../structures/dict/dict_walk";
import { memberKey, memberKeyLength } from "../../structures/dict/element";
import { fieldKey, fieldKeyLength } from "../../structures/dict/field";
import { heapCount } from "../../structures/field_table/expiries";
import { tableDict } from "../../structures/field_table/table";
import {
  elementBytes,
  LP_HEADER_BYTES,
  lpCount,
} from "../../structures/listpack";
import { encodeTable } from "../hash/rdb_encode";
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

export function encodeSet(encoding: u32, ptr: u32): void {
  if (encoding == ENCODING_INTSET) {
    putString(ptr, intsetBytes(ptr));
  } else if (encoding == ENCODING_LISTPACK) {
    putLength(lpCount(ptr));
    let p = ptr + LP_HEADER_BYTES;
    while (load<u8>(p) != 0xff) {
      putElement(p);
      p += elementBytes(p);
    }
  } else if (encoding == ENCODING_TABLE && heapCount(ptr) != 0) {
    encodeTable(ptr);
  } else {
    const isTable = encoding == ENCODING_TABLE;
    const dict = isTable ? tableDict(ptr) : ptr;
    putLength(dictCount(dict));
    const end = walkEnd(dict);
    for (let position: u32 = 0; position < end; position++) {
      let bucket = walkBucket(dict, position);
      while (bucket != 0) {
        for (let slots = usedMask(bucket); slots != 0; slots &= slots - 1) {
          const element = load<u32>(slotAddress(bucket, ctz(slots)));
          if (isTable) putString(fieldKey(element), fieldKeyLength(element));
          else putString(memberKey(element), memberKeyLength(element));
        }
        bucket = hasChild(bucket) ? childOf(bucket) : 0;
      }
    }
  }
}
