/** Cuts a text (rope.ts) into the containers and fragments of a paged document (paged.ts). */
import { scratchFree, scratchTake } from "../../paged/scratch";
import { JSON_ARRAY, JSON_CHUNK, JSON_FRAGMENT, JSON_MEMBER_HEAD_BYTES, JSON_OBJECT, JSON_STRING } from "./constants";
import { jsonFragmentBytes, jsonInsertElement, jsonPutMember, stringLengthAt } from "./paged";
import { jsonStringLength, jsonTextRead, textByte } from "./rope";
import { jsonSeek } from "./scan";
import { BACKSLASH, COMMA, OPEN_BRACE, OPEN_BRACKET, QUOTE } from "./syntax";

const RECORD_SLOT: u32 = 0;
const NUMBER_BYTES: u32 = 8;

/** The length of the last record. */
let recordBytes: u32 = 0;

function recordNew(kind: u32, keyBytes: u32, valueBytes: u32): u32 {
  recordBytes = JSON_MEMBER_HEAD_BYTES + keyBytes + valueBytes;
  const member = scratchTake(RECORD_SLOT, recordBytes);
  store<u8>(member, <u8>kind);
  store<u32>(member, keyBytes, 1);
  return member;
}

function nameLength(text: u32, start: u32): u32 {
  let at = start + 1;
  for (let byte: u32 = 0; byte != QUOTE; at += byte == BACKSLASH ? 2 : 1) byte = textByte(text, at);
  return at - start;
}

/** The record of the value in a range, with its key, which ends before the colon. */
function recordOf(text: u32, start: u32, end: u32, keyBytes: u32): u32 {
  const first = end - start > jsonFragmentBytes() ? textByte(text, start) : 0;
  const kind = first == OPEN_BRACE ? JSON_OBJECT : first == OPEN_BRACKET ? JSON_ARRAY : first == QUOTE ? JSON_STRING : JSON_FRAGMENT;
  const headBytes = JSON_MEMBER_HEAD_BYTES + keyBytes;
  const member = recordNew(kind, keyBytes, kind == JSON_FRAGMENT ? end - start : kind == JSON_STRING ? 2 * NUMBER_BYTES : NUMBER_BYTES);
  if (keyBytes != 0) jsonTextRead(text, start - 1 - keyBytes, start - 1, member + JSON_MEMBER_HEAD_BYTES);
  if (kind == JSON_FRAGMENT) jsonTextRead(text, start, end, member + headBytes);
  if (kind == JSON_STRING) store<f64>(stringLengthAt(member), <f64>jsonStringLength(text, start, end));
  return member;
}

/** Gives an empty container the members of the long value in a range. */
export function jsonPagesFill(paged: u32, container: f64, text: u32, start: u32, end: u32): void {
  if (textByte(text, start) == QUOTE) fillString(paged, container, text, start + 1, end - 1);
  else fillMembers(paged, container, text, start);
  scratchFree(RECORD_SLOT);
}

function fillString(paged: u32, container: f64, text: u32, start: u32, end: u32): void {
  for (let index: u32 = 0; start < end; index++) {
    const bytes = min(end - start, jsonFragmentBytes());
    const chunk = recordNew(JSON_CHUNK, 0, bytes);
    jsonTextRead(text, start, start + bytes, chunk + JSON_MEMBER_HEAD_BYTES);
    jsonInsertElement(paged, container, index, chunk, recordBytes, index != 0);
    start += bytes;
  }
}

function fillMembers(paged: u32, container: f64, text: u32, open: u32): void {
  const isObject = textByte(text, open) == OPEN_BRACE;
  let isNext = false;
  for (let index: u32 = 0, separator = open; separator == open || textByte(text, separator) == COMMA; index++) {
    const keyBytes = isObject ? nameLength(text, separator + 1) : 0;
    const start = separator + 1 + keyBytes + <u32>isObject;
    separator = jsonSeek(text, separator, 1, 0, 0);
    const member = recordOf(text, start, separator, keyBytes);
    const inner = isObject
      ? jsonPutMember(paged, container, member, recordBytes, isNext)
      : jsonInsertElement(paged, container, index, member, recordBytes, isNext);
    isNext = inner == 0;
    if (!isNext) jsonPagesFill(paged, inner, text, start, separator);
  }
}
