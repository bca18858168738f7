/** Streams from RDB: the forms of Redis 5, 7.0, 7.2, 8.6 and 8.8. */
import { alloc, free } from "../../base/memory";
import { ENCODING_PAGED } from "../../keyspace/entry";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { pagingBytes } from "../../paged/value";
import { loaded } from "../table";
import { lpCount, lpGet, lpInt, lpNext, lpFirst } from "../../structures/listpack";
import { idAdd, idFind } from "../../structures/id_tree";
import {
  ENTRY_DELETED,
  ENTRY_SAME_FIELDS,
  idCompare,
  NODE_BYTES,
  NODE_LISTPACK,
  pagesOf,
  STREAM_ADDED,
  STREAM_DELETED,
  STREAM_FIGURES_BYTES,
  STREAM_LAST,
  STREAM_LENGTH,
} from "./layout";
import { nodeCountDeleted, SLACK_BYTES } from "./node";
import { streamFreeSome } from "./mod";
import { nodesSeal } from "./nodes";
import { pagedStreamAround, pagedStreamFreeSome, REST_HAS_PAGED_GROUPS, streamSetHead } from "./paged";
import { findFirst, lengthOf, setId, streamNew } from "./stream";
import { ENCODING_STREAM } from "./tag";
import {
  inputPause,
  inputResume,
  readByte,
  readCount,
  readLength,
  readRaw,
  readString,
  textLength,
  textPtr,
} from "../../rdb/input";
import { RDB_STREAM, RDB_STREAM_3, RDB_STREAM_5 } from "../../rdb/layout";
import { refuse, takeListpack } from "../../rdb/packs";
import {
  problem,
  PROBLEM_LENGTH,
  PROBLEM_MEMORY,
  PROBLEM_STREAM_EMPTY,
  PROBLEM_STREAM_KEY,
  PROBLEM_STREAM_LENGTH,
  PROBLEM_STREAM_LISTPACK,
  PROBLEM_STREAM_REPEATED,
  problemNote,
} from "../../rdb/problem";
import { GroupsReading, readGroups } from "./rdb_groups";
import { pagesInit, pagesLength } from "./pending_pages";
import { readPagedGroups } from "./rdb_paged_groups";

const ID_BYTES: u32 = 16;
const FREE_ALL: u32 = 0xffffffff;

/** The ID of the last live entry of the listpacks read so far, and whether there is one. */
let lastMs: u64 = 0;
let lastSeq: u64 = 0;
let hasLast: bool = false;

// ------------------------------------------------------------------ listpacks

/** Place in the listpack under examination, 0 behind its end. */
let place: u32 = 0;
let pack: u32 = 0;
let isSound: bool = false;

/** Reads the integer at the place and goes on; clears `isSound` if there is none. */
function takeInteger(): i64 {
  if (place == 0 || !lpGet(place)) {
    isSound = false;
    return 0;
  }
  const value = lpInt;
  place = lpNext(pack, place);
  return value;
}

/** Passes over elements; clears `isSound` if there are not that many. */
function pass(elements: i64): void {
  for (let i: i64 = 0; i < elements; i++) {
    if (place == 0) {
      isSound = false;
      return;
    }
    place = lpNext(pack, place);
  }
}

/** Whether a number of fields may be true. */
// @ts-ignore: decorator
@inline
function mayBeFields(fields: i64): bool {
  return fields >= 0 && fields <= 0xffffffff;
}

/**
 * Examines one entry. Its ID must be above those of the live entries before it: XSETID
 * can set a stream back below a deleted one.
 */
function examineEntry(ms: u64, seq: u64, masterFields: i64): void {
  const start = place;
  const flags = takeInteger();
  const entryMs = ms + <u64>takeInteger();
  const entrySeq = seq + <u64>takeInteger();
  let fields = masterFields;
  let elements: i64 = 3;
  if (flags & <i64>ENTRY_SAME_FIELDS) {
    pass(fields);
    elements += fields;
  } else {
    fields = takeInteger();
    if (!mayBeFields(fields)) isSound = false;
    if (isSound) pass(fields << 1);
    elements += 1 + (fields << 1);
  }
  if (takeInteger() != elements) isSound = false;
  // Flags are changed in place: they must be a byte.
  if (<u32>load<u8>(start) > 127) isSound = false;
  if (
    hasLast && (entryMs < lastMs || entryMs == lastMs && entrySeq <= lastSeq)
  ) isSound = false;
  if (flags & <i64>ENTRY_DELETED) {
    deletedSeen++;
    return;
  }
  lastMs = entryMs;
  lastSeq = entrySeq;
  hasLast = true;
  liveSeen++;
}

let liveSeen: i64 = 0;
let deletedSeen: i64 = 0;
/** Entries that are not deleted, as the listpack says. */
let liveStated: i64 = 0;
/** The stated figures of a stream were wrong, and have been counted anew. */
let isRecounted: bool = false;

/** Whether a stream was counted anew since the last call. */
export function takeRecounted(): bool {
  const was = isRecounted;
  isRecounted = false;
  return was;
}

/** Whether a sound listpack is a stream's, its master entry of this ID. */
function isStreamPack(lp: u32, ms: u64, seq: u64): bool {
  pack = lp;
  place = lpFirst(lp);
  isSound = true;
  liveSeen = 0;
  deletedSeen = 0;
  const live = takeInteger();
  const deleted = takeInteger();
  const fields = takeInteger();
  if (live < 0 || deleted < 0 || !mayBeFields(fields)) return false;
  pass(fields);
  if (takeInteger() != 0) return false;
  while (isSound && place != 0) examineEntry(ms, seq, fields);
  liveStated = live;
  return isSound && liveSeen + deletedSeen == live + deleted;
}

/** Reads one listpack into the stream. */
function readPack(stream: u32): void {
  if (!readString()) return;
  if (textLength != ID_BYTES) return problemNote(PROBLEM_STREAM_KEY);
  const ms = bswap<u64>(load<u64>(textPtr));
  const seq = bswap<u64>(load<u64>(textPtr, 8));
  if (!readString()) return;
  const lp = takeListpack(PROBLEM_STREAM_LISTPACK, SLACK_BYTES);
  if (lp == 0) return;
  if (lpCount(lp) == 0) problemNote(PROBLEM_STREAM_EMPTY);
  else if (!isStreamPack(lp, ms, seq)) problemNote(PROBLEM_STREAM_LISTPACK);
  // Its entries count from its ID: if those are in order, so are the IDs.
  else if (idFind(stream, ms, seq) != 0) problemNote(PROBLEM_STREAM_REPEATED);
  if (problem != 0) return free(lp);
  const node = addPack(stream, lp, ms, seq);
  if (node != 0 && liveSeen != liveStated) {
    // There is room: deleting entries changes the counters, too.
    nodeCountDeleted(node, liveStated - liveSeen);
    isRecounted = true;
  }
  store<u64>(
    stream,
    load<u64>(stream, STREAM_LENGTH) + <u64>liveSeen,
    STREAM_LENGTH,
  );
}

/** Puts a listpack, which has the room that a node's has, into the stream; the node, 0 if that cannot be. */
function addPack(stream: u32, lp: u32, ms: u64, seq: u64): u32 {
  const node = alloc(NODE_BYTES);
  if (node == 0) return refuse(lp, PROBLEM_MEMORY);
  store<u64>(node, ms);
  store<u64>(node, seq, 8);
  store<u64>(node, <u64>lp, NODE_LISTPACK);
  if (idAdd(stream, node)) return node;
  free(node);
  return refuse(lp, PROBLEM_MEMORY);
}

// --------------------------------------------------------------------- stream

function readIdLengths(id: u32): void {
  store<u64>(id, readLength());
  store<u64>(id, readLength(), 8);
}

/**
 * Files of Redis 5's time have streams that are not as long as they say, which
 * Redis loads: what the entries tell is true.
 */
function recount(stream: u32, stated: u64): void {
  const length = load<u64>(stream, STREAM_LENGTH);
  if (stated != length) isRecounted = true;
  if (load<u64>(stream, STREAM_ADDED) < length) {
    store<u64>(stream, length, STREAM_ADDED);
    isRecounted = true;
  }
  if (hasLast && idCompare(stream + STREAM_LAST, lastMs, lastSeq) < 0) {
    store<u64>(stream, lastMs, STREAM_LAST);
    store<u64>(stream, lastSeq, STREAM_LAST + 8);
    isRecounted = true;
  }
}

/** Reads the figures of a stream: all but its entries and groups. */
function readFigures(stream: u32, type: u32): void {
  const length = readLength();
  readIdLengths(stream + STREAM_LAST);
  if (type == RDB_STREAM) {
    store<u64>(stream, load<u64>(stream, STREAM_LENGTH), STREAM_ADDED);
  } else {
    // The ID of the first entry, which is looked up instead.
    readLength();
    readLength();
    readIdLengths(stream + STREAM_DELETED);
    store<u64>(stream, readLength(), STREAM_ADDED);
  }
  if (problem != 0) return;
  if (length != 0 && !hasLast) return problemNote(PROBLEM_STREAM_LENGTH);
  recount(stream, length);
  findFirst(stream);
}

/**
 * Reads nodes into a stream that is being loaded, which has the ID of the last live entry
 * as its last ID meanwhile. No undo log may be open.
 */
export function readNodes(stream: u32, count: u32): void {
  for (let i: u32 = 0; i < count && problem == 0; i++) {
    recallLast(stream);
    readPack(stream);
    if (hasLast) setId(stream + STREAM_LAST, lastMs, lastSeq);
    if (pagesOf(stream) != 0 && !nodesSeal(stream)) problemNote(PROBLEM_STREAM_REPEATED);
  }
}

function recallLast(stream: u32): void {
  hasLast = lengthOf(stream) != 0;
  lastMs = load<u64>(stream, STREAM_LAST);
  lastSeq = load<u64>(stream, STREAM_LAST + 8);
}

/** Reads all that follows the nodes of a stream. No undo log may be open. */
export function readTrailer(stream: u32, type: u32): void {
  recallLast(stream);
  if (problem == 0) readFigures(stream, type);
  readGroups(stream, type);
}

/** `readTrailer` in parts, of which it reads the first; false if there is a problem. After PROBLEM_SHORT nothing has changed. */
export function readTrailerStart(stream: u32, type: u32, reading: GroupsReading): bool {
  const start = inputPause();
  for (let i: u32 = type == RDB_STREAM ? 3 : 8; i != 0; i--) readLength();
  inputResume(start);
  if (problem != 0) return false;
  recallLast(stream);
  readFigures(stream, type);
  reading.begin(type, true);
  return problem == 0;
}

/** A stream, as `load` returns it: paged if it is large. No undo log may be open. */
export function decodeStream(type: u32): u64 {
  const stream = streamNew();
  if (stream == 0) return refuse(0, PROBLEM_MEMORY);
  isRecounted = false;
  let bytes: f64 = 0;
  for (let left = readCount(); left != 0 && problem == 0; left--) {
    if (bytes >= pagingBytes && pagesOf(stream) == 0 && !pagedStreamAround(stream)) problemNote(PROBLEM_MEMORY);
    else readNodes(stream, 1);
    bytes += <f64>textLength;
  }
  readTrailer(stream, type);
  const paged = pagesOf(stream);
  if (problem == 0) return paged == 0 ? loaded(ENCODING_STREAM, stream) : loaded(ENCODING_PAGED, paged);
  if (paged == 0) streamFreeSome(0, stream, FREE_ALL);
  else pagedStreamFreeSome(paged, FREE_ALL);
  return 0;
}

/** Reads what `encodeRest` has written; 0 if there is a problem. */
export function decodeRest(paged: u32): u32 {
  const first = readByte();
  const type = first & ~REST_HAS_PAGED_GROUPS;
  const figures = readRaw(STREAM_FIGURES_BYTES);
  const nodes = readCount();
  if (type != RDB_STREAM_3 && type != RDB_STREAM_5 || nodes > 1) problemNote(PROBLEM_LENGTH);
  if (problem != 0) return 0;
  const stream = streamNew();
  if (stream == 0) return refuse(0, PROBLEM_MEMORY);
  const wasOpen = undoSuspend();
  readNodes(stream, nodes);
  memory.copy(stream + STREAM_LENGTH, figures, STREAM_FIGURES_BYTES);
  readGroups(stream, type);
  if (first != type && problem == 0) readPagedGroups(stream);
  undoResume(wasOpen);
  streamSetHead(stream, paged);
  if (pagesLength(paged) == 0) pagesInit(paged);
  if (problem == 0) return stream;
  streamFreeSome(0, stream, FREE_ALL);
  return 0;
}
