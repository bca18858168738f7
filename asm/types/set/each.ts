/**
 * All members of a set, one after the other, in view (member.ts). There is one
 * such walk at a time; the set must not change before it ends. Each member is
 * met once, but for those past their time.
 */
import { childOf, hasChild, prefetchSlots, slotAddress } from "../../structures/dict/dict";
import { walkBucket, walkEnd } from "../../structures/dict/dict_walk";
import {
  ENCODING_LISTPACK,
  ENCODING_PAGED,
  ENCODING_TABLE,
  entryEncoding,
  valuePtr,
} from "../../keyspace/entry";
import { fieldIsDue } from "../../keyspace/field_expires";
import { tableDict } from "../../structures/field_table/table";
import { lpFirst, lpNext } from "../../structures/listpack";
import { intsetAt, intsetLength } from "./intset";
import {
  isPast,
  memberCount,
  viewAsText,
  viewCursor,
  viewElement,
  viewField,
  viewIntegerOf,
  viewLength,
  viewListpackAt,
  viewPtr,
} from "./member";
import { ENCODING_INTSET } from "./tag";
import { pagedIsExpired } from "../hash/paged";
import { pagedWalkBegin, pagedWalkNext, walkCursor } from "../hash/paged_walk";

let encoding: u32 = 0;
let ptr: u32 = 0;
let table: u32 = 0;
/** Intset: the next index; dict: the next position. */
let position: u32 = 0;
let end: u32 = 0;
/** Listpack: the next element; dict: the bucket being read. */
let at: u32 = 0;
/** Dict: slots of the bucket still to be read. */
let slots: u32 = 0;

/** Begins with the first member. */
export function eachBegin(setEncoding: u32, setPtr: u32): void {
  encoding = setEncoding;
  ptr = setPtr;
  position = 0;
  at = 0;
  slots = 0;
  if (encoding == ENCODING_TABLE) ptr = tableDict(setPtr);
  table = setPtr;
  if (encoding == ENCODING_INTSET) end = intsetLength(ptr);
  else if (encoding == ENCODING_LISTPACK) at = lpFirst(ptr);
  else if (encoding == ENCODING_PAGED) pagedWalkBegin(ptr);
  else end = walkEnd(ptr);
}

/** Has the next member in view; false at the end. */
export function eachNext(): bool {
  if (encoding == ENCODING_INTSET) {
    if (position >= end) return false;
    viewIntegerOf(intsetAt(ptr, position++));
    return true;
  }
  if (encoding == ENCODING_LISTPACK) {
    if (at == 0) return false;
    viewListpackAt(at);
    at = lpNext(ptr, at);
    return true;
  }
  return encoding == ENCODING_PAGED ? nextPaged() : nextElement();
}

/** `eachNext` of the walk over a paged set. */
export function nextPaged(): bool {
  while (pagedWalkNext()) {
    if (pagedIsExpired(walkCursor)) continue;
    viewCursor(walkCursor);
    return true;
  }
  return false;
}

function nextElement(): bool {
  while (true) {
    while (slots == 0) {
      at = at != 0 && hasChild(at) ? childOf(at) : nextBucket();
      if (at == 0) return false;
      slots = prefetchSlots(at);
    }
    const element = load<u32>(slotAddress(at, ctz(slots)));
    slots &= slots - 1;
    if (encoding != ENCODING_TABLE) {
      viewElement(element);
      return true;
    }
    if (isPast(table, element)) continue;
    viewField(element);
    return true;
  }
}

/** Members that a walk meets: all that are not past their time. */
export function liveCount(entry: u32): u32 {
  const setEncoding = entryEncoding(entry);
  const setPtr = valuePtr(entry);
  if (!fieldIsDue(entry)) return memberCount(setEncoding, setPtr);
  let live: u32 = 0;
  eachBegin(setEncoding, setPtr);
  while (eachNext()) live++;
  return live;
}

function nextBucket(): u32 {
  while (position < end) {
    const bucket = walkBucket(ptr, position++);
    if (bucket != 0) return bucket;
  }
  return 0;
}

// --------------------------------------------------------------- for the host

/** Begins with the first member of an entry's set. */
export function setEachBegin(entry: u32): void {
  eachBegin(entryEncoding(entry), valuePtr(entry));
}

/**
 * Has the next member at `setMemberPtr`, `setMemberLength`; false at the end. An
 * integer's text lasts until the next call.
 */
export function setEachNext(): bool {
  if (!eachNext()) return false;
  viewAsText();
  return true;
}

export function setMemberPtr(): u32 {
  return viewPtr;
}

export function setMemberLength(): u32 {
  return viewLength;
}
