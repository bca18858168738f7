/**
 * ZMOVE and ZMOVEMEMBER: members on their way from one sorted set to another, that
 * of the key at argument 2. They are copied first, as a set that takes them may
 * read others on the way.
 *
 *   a copy: f64 score, u32 length, the bytes
 */
import {
  BUFFER_BYTES,
  bufferData,
  bufferLength,
  bufferReserve,
  bufferReset,
  bufferTake,
} from "../../../base/buffer";
import { entryEncoding, valuePtr } from "../../../keyspace/entry";
import { argLength, argPtr } from "../../../resp/frame";
import { replyArray, replyBulk, replyDouble } from "../../../resp/reply";
import {
  ADD_ADDED,
  ADD_NOTHING,
  ADD_OUT_OF_MEMORY,
  ADD_UPDATED,
  addedEntry,
  foundScore,
  zsetAdd,
  zsetCount,
  zsetExpect,
  zsetFind,
  zsetRemove,
  zsetRemoveRange,
} from "../edit";
import {
  walkFrom,
  walkLength,
  walkNext,
  walkPtr,
  walkScore,
} from "../walk";

const HEAD_BYTES: u32 = 12;

const copies: u32 = <u32>memory.data(BUFFER_BYTES, 8);
let moved: u32 = 0;
let changed: u32 = 0;
/** The set that members are put into, 0 as long as there is none. */
let target: u32 = 0;

/** Members that the last move has added to the other set, or given another score there. */
export function zmoveChanged(): u32 {
  return changed;
}

function begin(into: u32): bool {
  moved = 0;
  changed = 0;
  target = into;
  bufferReset(copies);
  // A new set is small until a member does not fit.
  return zsetExpect(into, 1);
}

function copy(ptr: u32, length: u32, score: f64): bool {
  if (!bufferReserve(copies, HEAD_BYTES + length)) return false;
  const at = bufferTake(copies, HEAD_BYTES + length);
  store<f64>(at, score);
  store<u32>(at, length, 8);
  memory.copy(at + HEAD_BYTES, ptr, length);
  return true;
}

/** Puts a member into the other set; ADD_*. */
function put(
  db: u32,
  ptr: u32,
  length: u32,
  score: f64,
  options: u32,
): i32 {
  const result = zsetAdd(
    db,
    argPtr(2),
    argLength(2),
    target,
    ptr,
    length,
    score,
    options,
  );
  target = addedEntry;
  if (result == ADD_ADDED || result == ADD_UPDATED) changed++;
  return result;
}

/**
 * Moves `count` members from a rank on, counted from the end if `reverse`. How many
 * have been moved, or -1 when out of memory, and some may have been.
 */
export function zmoveRange(
  db: u32,
  source: u32,
  into: u32,
  rank: u32,
  count: u32,
  reverse: bool,
): i32 {
  if (!begin(into)) return -1;
  const length = zsetCount(source);
  walkFrom(entryEncoding(source), valuePtr(source), rank, reverse);
  for (let i: u32 = 0; i < count; i++) {
    walkNext();
    if (!copy(walkPtr, walkLength, walkScore)) return -1;
  }
  const end = bufferData(copies) + bufferLength(copies);
  for (let at = bufferData(copies); at < end;) {
    const bytes = load<u32>(at, 8);
    const result = put(db, at + HEAD_BYTES, bytes, load<f64>(at), 0);
    if (result == ADD_OUT_OF_MEMORY) return -1;
    at += HEAD_BYTES + bytes;
  }
  moved = count;
  const lowest = reverse ? length - rank - count : rank;
  return zsetRemoveRange(db, source, lowest, count) ? <i32>count : -1;
}

/**
 * Moves the members at `count` arguments from `first` on that are there and that
 * the options (ADD_NX, ADD_XX) let the other set have; returns as `zmoveRange`.
 */
export function zmoveMembers(
  db: u32,
  source: u32,
  into: u32,
  first: u32,
  count: u32,
  options: u32,
): i32 {
  if (!begin(into)) return -1;
  for (let i = first; i < first + count && zsetCount(source) != 0; i++) {
    const ptr = argPtr(i);
    const length = argLength(i);
    if (!zsetFind(source, ptr, length)) continue;
    const score = foundScore;
    const result = put(db, ptr, length, score, options);
    if (result == ADD_NOTHING) continue;
    if (result == ADD_OUT_OF_MEMORY || !copy(ptr, length, score)) return -1;
    if (zsetRemove(db, source, ptr, length) != 1) return -1;
    moved++;
  }
  return <i32>moved;
}

/** The copy that `zmoveNext` has come to. */
let shown: u32 = 0;

/** Goes to the next member that the last move has moved, until `zmoveReply`; false behind the last. */
export function zmoveNext(isFirst: bool): bool {
  shown = isFirst
    ? bufferData(copies)
    : shown + HEAD_BYTES + load<u32>(shown, 8);
  return shown < bufferData(copies) + bufferLength(copies);
}

export function zmovePtr(): u32 {
  return shown + HEAD_BYTES;
}

export function zmoveLength(): u32 {
  return load<u32>(shown, 8);
}

export function zmoveScore(): f64 {
  return load<f64>(shown);
}

/** Replies the members that the last move has moved, with their scores. */
export function zmoveReply(): void {
  replyArray(moved);
  const end = bufferData(copies) + bufferLength(copies);
  for (let at = bufferData(copies); at < end;) {
    const length = load<u32>(at, 8);
    replyArray(2);
    replyBulk(at + HEAD_BYTES, length);
    replyDouble(load<f64>(at));
    at += HEAD_BYTES + length;
  }
  bufferReset(copies);
}
