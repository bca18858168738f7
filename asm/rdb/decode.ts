/**
 * Values from RDB: every type that Redis up to 8.12 and Valkey 9 write that we have, verified to the last
 * byte whatever their source. What is not sound is a problem (problem.ts), and
 * leaves nothing behind.
 */
import {
  ENCODING_RAW,
  ENCODING_SLICED_ARRAY,
  ENCODING_STREAM,
  ENTRY_EXPIRES,
  entryBody,
  entryNew,
  TYPE_ARRAY,
  TYPE_HASH,
  TYPE_JSON,
  TYPE_LIST,
  TYPE_SET,
  TYPE_STREAM,
  TYPE_VECTOR_SET,
  TYPE_ZSET,
} from "../keyspace/entry";
import { undoResume, undoSuspend } from "../keyspace/undo";
import { valueFree } from "../types/value";
import { decodeArray } from "../types/array/rdb_decode";
import { decodeBitmap } from "../types/string/decode_bitmap";
import { decodeModuleDocument, isModuleDocument } from "../types/json/rdb_decode";
import { decodeHash, hashEncoding } from "../types/hash/rdb_decode";
import { decodeList, listEncoding } from "../types/list/rdb_decode";
import { decodeSet, setEncoding } from "../types/set/rdb_decode";
import { decodeStream } from "../types/stream/rdb_decode";
import { decodeVectorSet } from "../types/vector_set/rdb_decode";
import { decodeScored, scoredEncoding } from "../types/zset/rdb_decode";
import { VALKEY_HASH } from "./dialect";
import { readLength, readString } from "./input";
import {
  MODULE_VECTOR_SET,
  RDB_ARRAY,
  RDB_BITMAP,
  RDB_HASH,
  RDB_HASH_LISTPACK,
  RDB_HASH_LISTPACK_EX,
  RDB_HASH_LISTPACK_EX_OLD,
  RDB_HASH_METADATA,
  RDB_HASH_METADATA_OLD,
  RDB_HASH_TEMPLATE_ARRAY,
  RDB_HASH_TEMPLATE_ARRAY_REF,
  RDB_HASH_TEMPLATE_LISTPACK,
  RDB_HASH_TEMPLATE_LISTPACK_REF,
  RDB_HASH_ZIPLIST,
  RDB_HASH_ZIPMAP,
  RDB_JSON,
  RDB_LIST,
  RDB_LIST_QUICKLIST,
  RDB_LIST_QUICKLIST_2,
  RDB_LIST_ZIPLIST,
  RDB_MODULE,
  RDB_MODULE_2,
  RDB_SET,
  RDB_SET_INTSET,
  RDB_SET_LISTPACK,
  RDB_SET_LISTPACK_EX,
  RDB_SET_METADATA,
  RDB_SET_TABLE_EX,
  RDB_STREAM,
  RDB_STREAM_2,
  RDB_STREAM_3,
  RDB_STREAM_4,
  RDB_STREAM_5,
  RDB_STRING,
  RDB_ZSET,
  RDB_ZSET_2,
  RDB_ZSET_LISTPACK,
  RDB_ZSET_ZIPLIST,
} from "./layout";
import {
  problem,
  PROBLEM_MODULE_VALUE,
  PROBLEM_TYPE,
  problemNoteAbout,
} from "./problem";

/** The value last decoded, nobody's yet: a string, or a document's text, is the input's (`textPtr`). */
export let decodedType: u32 = 0;
export let decodedEncoding: u32 = 0;
export let decodedPtr: u32 = 0;
let isCbor: bool = false;

/** The type of value that an RDB type is of; -1 for those we do not read. */
export function typeOf(rdbType: u32): i32 {
  switch (rdbType) {
    case RDB_STRING:
    case RDB_BITMAP:
      return 0;
    case RDB_LIST:
    case RDB_LIST_ZIPLIST:
    case RDB_LIST_QUICKLIST:
    case RDB_LIST_QUICKLIST_2:
      return TYPE_LIST;
    case RDB_SET:
    case RDB_SET_INTSET:
    case RDB_SET_LISTPACK:
    case RDB_SET_METADATA:
    case RDB_SET_LISTPACK_EX:
    case RDB_SET_TABLE_EX:
      return TYPE_SET;
    case RDB_ZSET:
    case RDB_ZSET_2:
    case RDB_ZSET_ZIPLIST:
    case RDB_ZSET_LISTPACK:
      return TYPE_ZSET;
    case RDB_HASH:
    case RDB_HASH_ZIPMAP:
    case RDB_HASH_ZIPLIST:
    case RDB_HASH_LISTPACK:
    case RDB_HASH_LISTPACK_EX:
    case RDB_HASH_LISTPACK_EX_OLD:
    case RDB_HASH_METADATA:
    case RDB_HASH_METADATA_OLD:
    case RDB_HASH_TEMPLATE_LISTPACK:
    case RDB_HASH_TEMPLATE_LISTPACK_REF:
    case RDB_HASH_TEMPLATE_ARRAY:
    case RDB_HASH_TEMPLATE_ARRAY_REF:
    case VALKEY_HASH:
      return TYPE_HASH;
    case RDB_STREAM:
    case RDB_STREAM_2:
    case RDB_STREAM_3:
    case RDB_STREAM_4:
    case RDB_STREAM_5:
      return TYPE_STREAM;
    case RDB_ARRAY:
      return TYPE_ARRAY;
    case RDB_MODULE_2:
      // Or a document, or refused: the ID of the module's type tells.
      return TYPE_VECTOR_SET;
    case RDB_JSON:
      return TYPE_JSON;
  }
  return -1;
}

/**
 * Reads a value of an RDB type; false if there is a problem. `decodedStore` or
 * `decodedDrop` must follow.
 */
export function decodeValue(rdbType: u32): bool {
  decodedPtr = 0;
  isCbor = false;
  if (rdbType == RDB_MODULE || rdbType == RDB_MODULE_2) {
    const id = readLength();
    if (rdbType == RDB_MODULE_2 && isModuleDocument(id)) {
      decodedType = TYPE_JSON;
      isCbor = decodeModuleDocument(id);
      return problem == 0;
    }
    if (rdbType == RDB_MODULE || id != MODULE_VECTOR_SET) {
      problemNoteAbout(PROBLEM_MODULE_VALUE, id);
      return false;
    }
  }
  const type = typeOf(rdbType);
  if (type < 0) {
    problemNoteAbout(PROBLEM_TYPE, rdbType);
    return false;
  }
  decodedType = <u32>type;
  if (rdbType == RDB_STRING || rdbType == RDB_JSON) return readString();
  if (rdbType == RDB_BITMAP) return decodeBitmap();
  const wasOpen = undoSuspend();
  switch (type) {
    case TYPE_LIST:
      decodedPtr = decodeList(rdbType);
      decodedEncoding = listEncoding;
      break;
    case TYPE_SET:
      decodedPtr = decodeSet(rdbType);
      decodedEncoding = setEncoding;
      break;
    case TYPE_ZSET:
      decodedPtr = decodeScored(rdbType);
      decodedEncoding = scoredEncoding;
      break;
    case TYPE_HASH:
      decodedPtr = decodeHash(rdbType);
      decodedEncoding = hashEncoding;
      break;
    case TYPE_STREAM:
      decodedPtr = decodeStream(rdbType);
      decodedEncoding = ENCODING_STREAM;
      break;
    case TYPE_ARRAY:
      decodedPtr = decodeArray();
      decodedEncoding = ENCODING_SLICED_ARRAY;
      break;
    case TYPE_VECTOR_SET:
      decodedPtr = decodeVectorSet();
      decodedEncoding = ENCODING_RAW;
  }
  undoResume(wasOpen);
  return problem == 0;
}

/** The stream last decoded, which is in no entry yet; 0 if it is something else. */
export function decodedStream(): u32 {
  return decodedType == TYPE_STREAM ? decodedPtr : 0;
}

/** Whether the value last decoded is the text of a document, which the host must store. */
export function decodedIsDocument(): bool {
  return decodedType == TYPE_JSON;
}

/** Whether the document last decoded is CBOR rather than JSON text. */
export function decodedIsCbor(): bool {
  return isCbor;
}

/** Frees the value last decoded. */
export function decodedDrop(): void {
  if (decodedPtr != 0) valueFree(decodedType, decodedEncoding, decodedPtr);
  decodedPtr = 0;
}

/** The value last decoded is somebody's now. */
export function decodedForget(): void {
  decodedPtr = 0;
}

/**
 * An entry of its own, in no database, with the collection last decoded; 0 when
 * out of memory: the collection is freed then.
 */
export function decodedEntry(key: u32, keyLength: u32, expires: bool): u32 {
  const entry = entryNew(
    key,
    keyLength,
    decodedType | decodedEncoding << 4,
    expires ? ENTRY_EXPIRES : 0,
    8,
  );
  if (entry == 0) {
    decodedDrop();
    return 0;
  }
  store<u32>(entryBody(entry), decodedPtr);
  store<u32>(entryBody(entry), 0, 4);
  decodedPtr = 0;
  return entry;
}
