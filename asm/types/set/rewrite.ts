/**
 * Sets as the commands that recreate them.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import { ENCODING_LISTPACK, ENCODING_TABLE } from "../../keyspace/entry";
import { counted, item, items, pieceEnd } from "../../rewrite/items";
import { bulk, bulkElement, bulkInteger } from "../../rewrite/out";
import { goOnAt, place } from "../../rewrite/progress";
import {
  childOf,
  hasChild,
  slotAddress,
  usedMask,
} from "../../structures/dict/dict";
import { walkBucket, walkEnd } from "../../structures/dict/dict_walk";
import { memberKey, memberKeyLength } from "../../structures/dict/element";
import {
  elementBytes,
  LP_HEADER_BYTES,
  lpCount,
} from "../../structures/listpack";
import { writeTable } from "../hash/rewrite";
import { intsetAt, intsetLength } from "./intset";
import { ENCODING_INTSET } from "./tag";

const END: u8 = 0xff;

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
    for (let p = ptr + LP_HEADER_BYTES; load<u8>(p) != END; p += elementBytes(p)) {
      item("SADD", 1);
      bulkElement(p);
    }
    return false;
  }
  if (encoding == ENCODING_TABLE) return writeTable(ptr);
  const end = pieceEnd(ptr);
  items(counted);
  for (let position = place; position < end; position++) {
    let bucket = walkBucket(ptr, position);
    while (bucket != 0) {
      for (let slots = usedMask(bucket); slots != 0; slots &= slots - 1) {
        const element = load<u32>(slotAddress(bucket, ctz(slots)));
        item("SADD", 1);
        bulk(memberKey(element), memberKeyLength(element));
      }
      bucket = hasChild(bucket) ? childOf(bucket) : 0;
    }
  }
  goOnAt(0, end);
  return end < walkEnd(ptr);
}
