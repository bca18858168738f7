/**
 * Hashes and sets that are hash tables as RDB, in the form that the RDB type asks for.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import { RDB_HASH_METADATA, RDB_HASH_VALKEY, RDB_SET, RDB_SET_METADATA } from "../../rdb/layout";
import { put64Bits, putLength, putString } from "../../rdb/out";
import { PIECE_BYTES } from "../../rewrite/progress";
import { dictCount, slotAddress, usedMask } from "../../structures/dict/dict";
import { chainNext, walkBucket, walkEnd } from "../../structures/dict/dict_walk";
import { memberKey, memberKeyLength } from "../../structures/dict/element";
import { fieldKey, fieldKeyLength, fieldValue } from "../../structures/dict/field";
import { heapWhen } from "../../structures/field_table/expiries";
import { tableWhen } from "../../structures/field_table/table";
import { putExpiry } from "./rdb_pairs";

/** The weight of an element in a piece besides its bytes: about the time of a cache miss. */
const VISIT_BYTES: u32 = 16;

/** Writes a field, and returns its bytes. Expiries are counted from `firstMs`, unless that is 0. */
function putField(table: u32, field: u32, rdbType: u32, firstMs: i64): u32 {
  if (firstMs != 0) {
    const whenMs = tableWhen(table, field);
    putLength(whenMs == 0 ? 0 : <u64>(whenMs - firstMs + 1));
  }
  putString(fieldKey(field), fieldKeyLength(field));
  if (rdbType == RDB_SET) return fieldKeyLength(field);
  const value = fieldValue(field);
  putString(memberKey(value), memberKeyLength(value));
  if (rdbType == RDB_HASH_VALKEY) putExpiry(tableWhen(table, field));
  return fieldKeyLength(field) + memberKeyLength(value);
}

function putMember(member: u32): u32 {
  putString(memberKey(member), memberKeyLength(member));
  return memberKeyLength(member);
}

/**
 * Writes a piece of the dict of a table, or with `table` 0 of a dict of members. `from` is 0
 * or the last result: a position, and in the upper half the number of its elements that are
 * written. The result is 0 after the last piece.
 */
export function encodeDictFrom(dict: u32, table: u32, rdbType: u32, from: u64): u64 {
  const hasMetadata = rdbType == RDB_HASH_METADATA || rdbType == RDB_SET_METADATA;
  const firstMs = hasMetadata ? heapWhen(table, 0) : 0;
  if (from == 0) {
    if (hasMetadata) put64Bits(<u64>firstMs);
    putLength(dictCount(dict));
  }
  const end = walkEnd(dict);
  let skipped = <u32>(from >> 32);
  let bytes: u64 = 0;
  for (let position = <u32>from; position < end; position++, skipped = 0) {
    let count: u32 = 0;
    for (let bucket = walkBucket(dict, position); bucket != 0; bucket = chainNext(bucket)) {
      for (let slots = usedMask(bucket); slots != 0; slots &= slots - 1, count++) {
        if (count < skipped) continue;
        if (bytes >= PIECE_BYTES) return <u64>count << 32 | position;
        const element = load<u32>(slotAddress(bucket, ctz(slots)));
        bytes += VISIT_BYTES + (table == 0 ? putMember(element) : putField(table, element, rdbType, firstMs));
      }
    }
  }
  return 0;
}

export function encodeDict(dict: u32, table: u32, rdbType: u32): void {
  let next: u64 = 0;
  do next = encodeDictFrom(dict, table, rdbType, next);
  while (next != 0);
}
