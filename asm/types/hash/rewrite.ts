/**
 * Hashes, and sets that are hash tables, as the commands that recreate them.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import { ENCODING_HASHTABLE, ENCODING_LISTPACK } from "../../keyspace/entry";
import { counted, item, items, keyEntry, pieceEnd } from "../../rewrite/items";
import {
  bulk,
  bulkElement,
  bulkInteger,
  bulkKey,
  bulkWord,
  command,
  integerAt,
} from "../../rewrite/out";
import { goOnAt, part, place } from "../../rewrite/progress";
import { slotAddress, usedMask } from "../../structures/dict/dict";
import { chainNext, walkBucket, walkEnd } from "../../structures/dict/dict_walk";
import { memberKey, memberKeyLength } from "../../structures/dict/element";
import {
  fieldKey,
  fieldKeyLength,
  fieldValue,
} from "../../structures/dict/field";
import { tableDict, tableWhen } from "../../structures/field_table/table";
import { elementBytes, LP_END, LP_HEADER_BYTES, lpCount } from "../../structures/listpack";
import { entryIsSet } from "../set/tag";
import { EXPIRY_STEP, PLAIN_STEP } from "./pack";

export function writeHash(encoding: u32, ptr: u32): bool {
  if (encoding == ENCODING_HASHTABLE) return writeDict(tableDict(ptr), ptr);
  const step = encoding == ENCODING_LISTPACK ? PLAIN_STEP : EXPIRY_STEP;
  items(lpCount(ptr) / step);
  for (let p = ptr + LP_HEADER_BYTES; load<u8>(p) != LP_END;) {
    item("HMSET", 2);
    for (let i: u32 = 0; i < step; i++, p += elementBytes(p)) {
      if (i < 2) bulkElement(p);
    }
  }
  if (step == PLAIN_STEP) return false;
  for (let p = ptr + LP_HEADER_BYTES; load<u8>(p) != LP_END;) {
    const name = p;
    p += elementBytes(p);
    p += elementBytes(p);
    const whenMs = integerAt(p);
    p += elementBytes(p);
    if (whenMs == 0) continue;
    fieldExpiry(whenMs);
    bulkElement(name);
  }
  return false;
}

/** The field, or member, that is written next expires. */
export function fieldExpiry(whenMs: i64): void {
  const isSet = entryIsSet(keyEntry);
  command(6);
  bulkWord(isSet ? "SPEXPIREAT" : "HPEXPIREAT");
  bulkKey(keyEntry);
  bulkInteger(whenMs);
  bulkWord(isSet ? "MEMBERS" : "FIELDS");
  bulkInteger(1);
}

/** First all fields, or members, then when they expire. With `table` 0 it is a dict of members. */
export function writeDict(dict: u32, table: u32): bool {
  const end = pieceEnd(dict);
  items(counted);
  for (let position = place; position < end; position++) {
    for (let bucket = walkBucket(dict, position); bucket != 0; bucket = chainNext(bucket)) {
      for (let slots = usedMask(bucket); slots != 0; slots &= slots - 1) {
        const element = load<u32>(slotAddress(bucket, ctz(slots)));
        if (table == 0) writeMember(memberKey(element), memberKeyLength(element));
        else if (part == 0) writeField(element);
        else writeFieldExpiry(table, element);
      }
    }
  }
  const isPartOver = end >= walkEnd(dict);
  const isOver = isPartOver && (table == 0 || part == 1);
  if (isPartOver) goOnAt(part + 1, 0);
  else goOnAt(part, end);
  return !isOver;
}

function writeMember(member: u32, length: u32): void {
  item("SADD", 1);
  bulk(member, length);
}

function writeField(element: u32): void {
  if (entryIsSet(keyEntry)) return writeMember(fieldKey(element), fieldKeyLength(element));
  item("HMSET", 2);
  bulk(fieldKey(element), fieldKeyLength(element));
  const value = fieldValue(element);
  bulk(memberKey(value), memberKeyLength(value));
}

function writeFieldExpiry(table: u32, element: u32): void {
  const whenMs = tableWhen(table, element);
  if (whenMs == 0) return;
  fieldExpiry(whenMs);
  bulk(fieldKey(element), fieldKeyLength(element));
}
