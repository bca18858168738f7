/**
 * Values of RedisJSON's module type. The document becomes the string last read, as
 * JSON text or as CBOR (RFC 8949), and the host parses it. By version of the encoding:
 *
 *   0  a tree of nodes in prefix order (RedisJSON 1), transcoded to CBOR here
 *   2  the text, then 0, or 1 and two strings that name an index
 *   3  the text
 *   4  CBOR
 */
import {
  bufferData,
  bufferDelete,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferTake,
} from "../../base/buffer";
import {
  readLength,
  readString,
  textLength,
  textPtr,
  textReserve,
} from "../../rdb/input";
import {
  MODULE_END,
  MODULE_SIGNED,
  MODULE_UNSIGNED,
  RDB_JSON,
} from "../../rdb/layout";
import { isLongText } from "../../rdb/long_text";
import { skipModulePart } from "../../rdb/module_data";
import { problem, PROBLEM_JSON, PROBLEM_MEMORY, problemNote } from "../../rdb/problem";
import {
  readModuleDouble,
  readModuleEnd,
  readModuleString,
  readModuleUnsigned,
} from "../../rdb/module_value";
import {
  JSON_VERSION_CBOR,
  JSON_VERSION_INDEXED,
  JSON_VERSION_TREE,
} from "./rdb_encode";

/** Kinds of nodes in version 0. */
const NODE_NULL: u64 = 1;
const NODE_STRING: u64 = 2;
const NODE_DOUBLE: u64 = 4;
const NODE_INTEGER: u64 = 8;
const NODE_BOOLEAN: u64 = 16;
const NODE_OBJECT: u64 = 32;
const NODE_ARRAY: u64 = 64;
/** The key of an object's member; its value is the next node. */
const NODE_KEY: u64 = 128;

/** First bytes of CBOR items that have an argument of 8 bytes. */
const CBOR_UNSIGNED: u8 = 0x1b;
const CBOR_NEGATIVE: u8 = 0x3b;
const CBOR_TEXT: u8 = 0x7b;
const CBOR_ARRAY: u8 = 0x9b;
const CBOR_MAP: u8 = 0xbb;
const CBOR_DOUBLE: u8 = 0xfb;
/** Items of one byte. */
const CBOR_FALSE: u8 = 0xf4;
const CBOR_TRUE: u8 = 0xf5;
const CBOR_NULL: u8 = 0xf6;

/** Whether the document last decoded is CBOR. */
let isCbor: bool = false;

/** Whether the document last decoded is CBOR rather than JSON text. */
export function decodedIsCbor(): bool {
  return isCbor && !isLongText(textPtr);
}

/** Reads a document: AiKv's own type, or RedisJSON's in a version of its encoding. */
export function decodeDocument(rdbType: u32, version: u32): void {
  isCbor = rdbType != RDB_JSON &&
    (version == JSON_VERSION_TREE || version == JSON_VERSION_CBOR);
  if (rdbType == RDB_JSON) readString();
  else if (version == JSON_VERSION_TREE) transcodeTree();
  else {
    readText();
    if (version == JSON_VERSION_INDEXED) while (skipModulePart());
    else readModuleEnd(PROBLEM_JSON);
  }
}

function readText(): bool {
  return readModuleString(PROBLEM_JSON);
}

/** The address of so many more bytes at the end of a buffer; 0 if there is a problem. */
function extend(cbor: u32, bytes: u32): u32 {
  if (problem != 0) return 0;
  if (bufferReserve(cbor, bytes)) return bufferTake(cbor, bytes);
  problemNote(PROBLEM_MEMORY);
  return 0;
}

function putSimple(cbor: u32, item: u8): void {
  const at = extend(cbor, 1);
  if (at != 0) store<u8>(at, item);
}

function putHead(cbor: u32, first: u8, argument: u64): void {
  putSimple(cbor, first);
  const at = extend(cbor, 8);
  if (at != 0) store<u64>(at, bswap<u64>(argument));
}

/** Transcodes one node without its children, which follow it in both formats. */
function transcodeNode(cbor: u32, kind: u64): void {
  if (kind == NODE_NULL) putSimple(cbor, CBOR_NULL);
  else if (kind == NODE_STRING || kind == NODE_KEY) {
    readText();
    putHead(cbor, CBOR_TEXT, textLength);
    const at = extend(cbor, textLength);
    if (at != 0) memory.copy(at, textPtr, textLength);
  } else if (kind == NODE_BOOLEAN) {
    const isTrue = readText() && textLength > 0 && load<u8>(textPtr) == 0x31;
    putSimple(cbor, isTrue ? CBOR_TRUE : CBOR_FALSE);
  } else if (kind == NODE_DOUBLE) {
    putHead(cbor, CBOR_DOUBLE, reinterpret<u64>(readModuleDouble(PROBLEM_JSON)));
  } else if (kind == NODE_INTEGER) {
    // Redis writes signed integers behind the opcode of unsigned ones.
    const opcode = readLength();
    if (opcode != MODULE_SIGNED && opcode != MODULE_UNSIGNED) {
      problemNote(PROBLEM_JSON);
    }
    const value = readLength();
    if (<i64>value < 0) putHead(cbor, CBOR_NEGATIVE, ~value);
    else putHead(cbor, CBOR_UNSIGNED, value);
  } else if (kind == NODE_OBJECT || kind == NODE_ARRAY) {
    const count = readModuleUnsigned(PROBLEM_JSON);
    putHead(cbor, kind == NODE_OBJECT ? CBOR_MAP : CBOR_ARRAY, count);
  } else problemNote(PROBLEM_JSON);
}

function transcodeTree(): void {
  const cbor = bufferNew();
  if (cbor == 0) return problemNote(PROBLEM_MEMORY);
  for (let opcode = readLength(); opcode != MODULE_END; opcode = readLength()) {
    if (opcode != MODULE_UNSIGNED) problemNote(PROBLEM_JSON);
    transcodeNode(cbor, readLength());
  }
  if (problem == 0 && textReserve(bufferLength(cbor))) {
    memory.copy(textPtr, bufferData(cbor), textLength);
  }
  bufferDelete(cbor);
}
