/**
 * Values as RDB. What Redis 7.0 has a form for is written so that it reads it:
 * small sets of strings as if they were tables. Hashes of which a field expires
 * take Redis 7.4's forms, and streams with what is new in them that of 8.8.
 *
 * Uses no walk, view or look-up that others share (see out.ts).
 */
import {
  childOf,
  dictCount,
  hasChild,
  slotAddress,
  usedMask,
} from "../structures/dict/dict";
import { walkBucket, walkEnd } from "../structures/dict/dict_walk";
import { memberKey, memberKeyLength } from "../structures/dict/element";
import {
  ENCODING_HASHTABLE,
  ENCODING_INT,
  ENCODING_INTSET,
  ENCODING_LISTPACK,
  ENCODING_LISTPACK_EX,
  ENCODING_QUICKLIST,
  ENCODING_TABLE,
  ENTRY_INLINE,
  entryBody,
  entryEncoding,
  entryFlags,
  entryInlineLength,
  entryType,
  TYPE_ARRAY,
  TYPE_HASH,
  TYPE_JSON,
  TYPE_LIST,
  TYPE_SET,
  TYPE_STREAM,
  TYPE_STRING,
  TYPE_VECTOR_SET,
  TYPE_ZSET,
  valuePtr,
} from "../keyspace/entry";
import { heapCount, heapWhen } from "../structures/field_table/expiries";
import { fieldKey, fieldKeyLength, fieldValue } from "../structures/dict/field";
import { hashNextExpiry } from "../types/hash/mod";
import { tableDict, tableLength, tableWhen } from "../structures/field_table/table";
import {
  listHead,
  listNodes,
  nodeBytes,
  nodeData,
  nodeIsCompressed,
  nodeIsPlain,
  nodeNext,
  nodePacked,
} from "../types/list/node";
import { elementBytes, LP_HEADER_BYTES, lpBytes, lpCount } from "../structures/listpack";
import { intsetBytes } from "../types/set/intset";
import {
  elementMember,
  elementMemberLength,
  largeLength,
  largeRoot,
} from "../types/zset/large";
import {
  elementScore,
  leafBefore,
  leafElement,
  nodeCount,
  treeLast,
} from "../structures/btree";
import { encodeArray } from "../types/array/rdb_encode";
import { encodeStream, streamForm } from "../types/stream/rdb_encode";
import { encodeVectorSet } from "../types/vector_set/rdb_encode";
import {
  CONTAINER_PACKED,
  CONTAINER_PLAIN,
  RDB_ARRAY,
  RDB_HASH,
  RDB_HASH_LISTPACK,
  RDB_HASH_LISTPACK_EX,
  RDB_HASH_METADATA,
  RDB_LIST_QUICKLIST_2,
  RDB_MODULE_2,
  RDB_SET,
  RDB_SET_INTSET,
  RDB_SET_METADATA,
  RDB_STRING,
  RDB_ZSET_2,
  RDB_ZSET_LISTPACK,
} from "./layout";
import {
  put64Bits,
  putCompressed,
  putInteger,
  putLength,
  putString,
} from "./out";

/** The type an entry's value is written as; a document's is RDB_JSON, and its value the host's. */
export function rdbTypeOf(entry: u32): u32 {
  if (INVARIANTS) if (entryType(entry) == TYPE_JSON) unreachable();
  const encoding = entryEncoding(entry);
  switch (entryType(entry)) {
    case TYPE_LIST:
      return RDB_LIST_QUICKLIST_2;
    case TYPE_SET:
      if (encoding == ENCODING_TABLE && heapCount(valuePtr(entry)) != 0) {
        return RDB_SET_METADATA;
      }
      return encoding == ENCODING_INTSET ? RDB_SET_INTSET : RDB_SET;
    case TYPE_ZSET:
      return encoding == ENCODING_LISTPACK ? RDB_ZSET_LISTPACK : RDB_ZSET_2;
    case TYPE_HASH:
      if (encoding == ENCODING_LISTPACK) return RDB_HASH_LISTPACK;
      if (encoding == ENCODING_LISTPACK_EX) return RDB_HASH_LISTPACK_EX;
      return heapCount(valuePtr(entry)) == 0 ? RDB_HASH : RDB_HASH_METADATA;
    case TYPE_STREAM:
      return streamForm(valuePtr(entry));
    case TYPE_ARRAY:
      return RDB_ARRAY;
    case TYPE_VECTOR_SET:
      return RDB_MODULE_2;
  }
  return RDB_STRING;
}

/** Writes an entry's value, without its type. */
export function encodeValue(entry: u32): void {
  switch (entryType(entry)) {
    case TYPE_STRING:
      return encodeString(entry);
    case TYPE_LIST:
      return encodeList(entryEncoding(entry), valuePtr(entry));
    case TYPE_SET:
      return encodeSet(entryEncoding(entry), valuePtr(entry));
    case TYPE_ZSET:
      return encodeScored(entryEncoding(entry), valuePtr(entry));
    case TYPE_HASH:
      return encodeHash(entryEncoding(entry), valuePtr(entry));
    case TYPE_STREAM:
      return encodeStream(valuePtr(entry), streamForm(valuePtr(entry)));
    case TYPE_ARRAY:
      return encodeArray(valuePtr(entry));
    case TYPE_VECTOR_SET:
      return encodeVectorSet(valuePtr(entry));
  }
}

function encodeString(entry: u32): void {
  const body = entryBody(entry);
  if (entryEncoding(entry) == ENCODING_INT) putInteger(load<i64>(body));
  else if (entryFlags(entry) & ENTRY_INLINE) {
    putString(body, entryInlineLength(entry));
  } else putString(load<u32>(body), load<u32>(body, 4));
}

// ---------------------------------------------------------------------- lists

function encodeList(encoding: u32, ptr: u32): void {
  if (encoding != ENCODING_QUICKLIST) {
    putLength(1);
    putLength(CONTAINER_PACKED);
    putString(ptr, lpBytes(ptr));
    return;
  }
  putLength(listNodes(ptr));
  for (let node = listHead(ptr); node != 0; node = nodeNext(node)) {
    putLength(nodeIsPlain(node) ? CONTAINER_PLAIN : CONTAINER_PACKED);
    const data = nodeData(node);
    const bytes = nodeBytes(node);
    if (nodeIsCompressed(node)) putCompressed(data, nodePacked(node), bytes);
    else putString(data, bytes);
  }
}

// ----------------------------------------------------------------------- sets

function encodeSet(encoding: u32, ptr: u32): void {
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

/** An element of a listpack as a string of its own. */
export function putElement(p: u32): void {
  const mark = <u32>load<u8>(p);
  if (mark < 0x80) putInteger(<i64>mark);
  else if (mark < 0xc0) putString(p + 1, mark & 63);
  else if (mark < 0xe0) {
    const value = (mark & 31) << 8 | <u32>load<u8>(p, 1);
    putInteger(<i64>(<i32>(value << 19) >> 19));
  } else if (mark < 0xf0) {
    putString(p + 2, (mark & 15) << 8 | <u32>load<u8>(p, 1));
  } else if (mark == 0xf0) putString(p + 5, load<u32>(p, 1));
  else if (mark == 0xf1) putInteger(<i64>load<i16>(p, 1));
  else if (mark == 0xf2) {
    const value = <u32>load<u16>(p, 1) | <u32>load<u8>(p, 3) << 16;
    putInteger(<i64>(<i32>(value << 8) >> 8));
  } else if (mark == 0xf3) putInteger(<i64>load<i32>(p, 1));
  else putInteger(load<i64>(p, 1));
}

// ---------------------------------------------------------------- sorted sets

function encodeScored(encoding: u32, ptr: u32): void {
  if (encoding == ENCODING_LISTPACK) {
    putString(ptr, lpBytes(ptr));
    return;
  }
  putLength(largeLength(ptr));
  // The last one first: whoever loads it then always adds at the front.
  for (let leaf = treeLast(largeRoot(ptr)); leaf != 0; leaf = leafBefore(leaf)) {
    for (let i = nodeCount(leaf); i > 0; i--) {
      const element = leafElement(leaf, i - 1);
      putString(elementMember(element), elementMemberLength(element));
      put64Bits(reinterpret<u64>(elementScore(element)));
    }
  }
}

// --------------------------------------------------------------------- hashes

function encodeHash(encoding: u32, ptr: u32): void {
  if (encoding == ENCODING_HASHTABLE) {
    encodeTable(ptr);
    return;
  }
  if (encoding == ENCODING_LISTPACK_EX) {
    put64Bits(<u64>hashNextExpiryOrNever(encoding, ptr));
  }
  putString(ptr, lpBytes(ptr));
}

/** Redis 7.4's EB_EXPIRE_TIME_INVALID: 48 bits and one more. */
export const NEVER: i64 = 0x1000000000000;

function hashNextExpiryOrNever(encoding: u32, ptr: u32): i64 {
  const whenMs = hashNextExpiry(encoding, ptr);
  return whenMs == 0 ? NEVER : whenMs;
}

/** Fields and values; where any expires, each with its expiry in front, counted from the first. */
function encodeTable(table: u32): void {
  const hasExpiries = heapCount(table) != 0;
  const firstMs = hasExpiries ? heapWhen(table, 0) : 0;
  if (hasExpiries) put64Bits(<u64>firstMs);
  putLength(tableLength(table));
  const dict = tableDict(table);
  const end = walkEnd(dict);
  for (let position: u32 = 0; position < end; position++) {
    let bucket = walkBucket(dict, position);
    while (bucket != 0) {
      for (let slots = usedMask(bucket); slots != 0; slots &= slots - 1) {
        const element = load<u32>(slotAddress(bucket, ctz(slots)));
        if (hasExpiries) {
          const whenMs = tableWhen(table, element);
          putLength(whenMs == 0 ? 0 : <u64>(whenMs - firstMs + 1));
        }
        putString(fieldKey(element), fieldKeyLength(element));
        const value = fieldValue(element);
        putString(memberKey(value), memberKeyLength(value));
      }
      bucket = hasChild(bucket) ? childOf(bucket) : 0;
    }
  }
}
