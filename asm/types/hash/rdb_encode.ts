/**
 * Hashes as RDB. Those of which a field expires take Redis 7.4's forms.
 *
 * Uses no walk, view or look-up that others share (see rdb/out.ts).
 */
import { ENCODING_LISTPACK } from "../../keyspace/entry";
import {
  RDB_HASH,
  RDB_HASH_LISTPACK,
  RDB_HASH_LISTPACK_EX,
  RDB_HASH_METADATA,
  RDB_HASH_VALKEY,
} from "../../rdb/layout";
import { put64Bits, putString } from "../../rdb/out";
import { FORM_REDIS_7_0, FORM_VALKEY_9_0 } from "../../rdb/record";
import { lpBytes } from "../../structures/listpack";
import { hashNextExpiry } from "./mod";
import { ENCODING_LISTPACK_EX } from "./tag";

/** The type that a hash is written as. */
export function hashRdbType(encoding: u32, ptr: u32): u32 {
  if (encoding == ENCODING_LISTPACK) return RDB_HASH_LISTPACK;
  if (encoding == ENCODING_LISTPACK_EX) return RDB_HASH_LISTPACK_EX;
  return hashNextExpiry(encoding, ptr) == 0 ? RDB_HASH : RDB_HASH_METADATA;
}

/** The type to write instead for a reader that lacks Redis 7.4's forms. */
export function olderHashType(type: u32, form: u32): u32 {
  if (type != RDB_HASH_LISTPACK_EX && type != RDB_HASH_METADATA) return type;
  if (form == FORM_REDIS_7_0) return RDB_HASH;
  return form == FORM_VALKEY_9_0 ? RDB_HASH_VALKEY : type;
}

/** Whether a reader can hold a saved hash: Redis 7.0 knows no fields that expire. */
export function savedHashFits(type: u32, saved: u32, form: u32): bool {
  return form != FORM_REDIS_7_0 || type != RDB_HASH_METADATA &&
      (type != RDB_HASH_LISTPACK_EX || load<i64>(saved) == NEVER);
}

/** Writes a hash that is a listpack, in the type of its encoding. */
export function encodeListpack(encoding: u32, ptr: u32): void {
  if (encoding == ENCODING_LISTPACK_EX) {
    put64Bits(<u64>hashNextExpiryOrNever(encoding, ptr));
  }
  putString(ptr, lpBytes(ptr));
}

/** Redis 7.4's EB_EXPIRE_TIME_INVALID: 48 bits and one more. */
const NEVER: i64 = 0x1000000000000;

function hashNextExpiryOrNever(encoding: u32, ptr: u32): i64 {
  const whenMs = hashNextExpiry(encoding, ptr);
  return whenMs == 0 ? NEVER : whenMs;
}
