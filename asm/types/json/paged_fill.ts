/** Cuts a text (rope.ts) into the containers and fragments of a paged document (paged.ts). */
import { scratchFree, scratchTake } from "../../paged/scratch";
import { JSON_ARRAY, JSON_FRAGMENT, JSON_MEMBER_HEAD_BYTES, JSON_OBJECT } from "./constants";
import { jsonFragmentBytes, jsonInsertElement, jsonPutMember } from "./paged";
import { jsonTextRead, textByte } from "./rope";
import { jsonSeek } from "./scan";
import { BACKSLASH, COMMA, OPEN_BRACE, OPEN_BRACKET, QUOTE } from "./syntax";

const RECORD_SLOT: u32 = 0;
const CONTAINER_NUMBER_BYTES: u32 = 8;

function nameLength(text: u32, start: u32): u32 {
  let at = start + 1;
  for (let byte: u32 = 0; byte != QUOTE; at += byte == BACKSLASH ? 2 : 1) byte = textByte(text, at);
  return at - start;
}

/** Adds the members of the array or object at an offset, which has some, to an empty container. */
export function jsonPagesFill(paged: u32, container: f64, text: u32, open: u32): void {
  const isObject = textByte(text, open) == OPEN_BRACE;
  let isNext = false;
  for (let index: u32 = 0, separator = open; separator == open || textByte(text, separator) == COMMA; index++) {
    const keyBytes = isObject ? nameLength(text, separator + 1) : 0;
    const start = separator + 1 + keyBytes + <u32>isObject;
    const end = jsonSeek(text, separator, 1, 0, 0);
    const first = end - start > jsonFragmentBytes() ? textByte(text, start) : 0;
    const kind = first == OPEN_BRACE ? JSON_OBJECT : first == OPEN_BRACKET ? JSON_ARRAY : JSON_FRAGMENT;
    const headBytes = JSON_MEMBER_HEAD_BYTES + keyBytes;
    const bytes = headBytes + (kind == JSON_FRAGMENT ? end - start : CONTAINER_NUMBER_BYTES);
    const member = scratchTake(RECORD_SLOT, bytes);
    store<u8>(member, <u8>kind);
    store<u32>(member, keyBytes, 1);
    jsonTextRead(text, separator + 1, separator + 1 + keyBytes, member + JSON_MEMBER_HEAD_BYTES);
    if (kind == JSON_FRAGMENT) jsonTextRead(text, start, end, member + headBytes);
    const inner = isObject
      ? jsonPutMember(paged, container, member, bytes, isNext)
      : jsonInsertElement(paged, container, index, member, bytes, isNext);
    isNext = kind == JSON_FRAGMENT;
    if (!isNext) jsonPagesFill(paged, inner, text, start);
    separator = end;
  }
  scratchFree(RECORD_SLOT);
}
