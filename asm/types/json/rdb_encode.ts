/** The texts of documents in files, payloads and commands. */
import { RDB_MODULE_2, MODULE_STRING } from "../../rdb/layout";
import { putPieceOf, putStringOf } from "../../rdb/long_string";
import { putModuleEnd, putModuleId } from "../../rdb/module_value";
import { putLength, putRaw, putString } from "../../rdb/out";
import { bulkBegin, bulkEnd, bulkKey, bulkWord, command } from "../../rewrite/out";
import { goOnAt, PIECE_BYTES, place } from "../../rewrite/progress";
import { jsonText } from "./json";
import { jsonPieceEnd, jsonTextAt, jsonTextLength, jsonTextRead } from "./rope";

/** The name of RedisJSON's module type, and the versions of its encoding (rdb_decode.ts). */
export const JSON_MODULE: string = "ReJSON-RL";
export const JSON_VERSION_TREE: u32 = 0;
export const JSON_VERSION_INDEXED: u32 = 2;
export const JSON_VERSION_TEXT: u32 = 3;
export const JSON_VERSION_CBOR: u32 = 4;

const window: u32 = <u32>memory.data(PIECE_BYTES, 16);

function readPiece(text: u32, offset: u32, bytes: u32): u32 {
  const ptr = jsonTextAt(text, offset);
  if (bytes <= jsonPieceEnd() - offset) return ptr;
  jsonTextRead(text, offset, offset + bytes, window);
  return window;
}

/** Writes what precedes the string of a document that has this type. */
export function documentBegin(rdbType: u32): void {
  if (rdbType != RDB_MODULE_2) return;
  putModuleId(JSON_MODULE, JSON_VERSION_TEXT);
  putLength(MODULE_STRING);
}

export function documentEnd(rdbType: u32): void {
  if (rdbType == RDB_MODULE_2) putModuleEnd();
}

/** Writes the bytes of a stored document as a value of this type. */
export function putDocument(ptr: u32, length: u32, rdbType: u32): void {
  documentBegin(rdbType);
  putString(ptr, length);
  documentEnd(rdbType);
}

export function saveText(text: u32, rdbType: u32): void {
  documentBegin(rdbType);
  putStringOf(readPiece, text, jsonTextLength(text));
  documentEnd(rdbType);
}

/** The next step of `saveText` (rewrite/progress.ts); true while more remain. */
export function saveTextPiece(text: u32, rdbType: u32): bool {
  if (place == 0) documentBegin(rdbType);
  goOnAt(0, putPieceOf(readPiece, text, jsonTextLength(text), place));
  if (place == 0) documentEnd(rdbType);
  return place != 0;
}

/** Writes the bytes of a text, and nothing else. */
export function putText(text: u32): void {
  for (let at: u32 = 0; at < jsonTextLength(text);) {
    const ptr = jsonTextAt(text, at), end = jsonPieceEnd();
    putRaw(ptr, end - at);
    at = end;
  }
}

/** Writes `JSON.SET` up to its text of so many bytes, which `bulkEnd` must follow. */
export function rewriteBegin(entry: u32, length: u32): void {
  command(4);
  bulkWord("JSON.SET");
  bulkKey(entry);
  bulkWord("$");
  bulkBegin(length);
}

export function rewriteText(entry: u32): bool {
  rewriteBegin(entry, jsonTextLength(jsonText(entry)));
  putText(jsonText(entry));
  bulkEnd();
  return false;
}
