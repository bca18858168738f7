/** Members drawn at random: SRANDMEMBER and SPOP. */
import { free } from "../../base/memory";
import { replaceValue } from "../../keyspace/entry_value";
import { dictDrawDistinct, dictRandom } from "../../structures/dict/dict_random";
import {
  effectArgument,
  effectBegin,
  effectEnd,
  effectsRecording,
} from "../../keyspace/effects_log";
import {
  ENCODING_HASHTABLE,
  ENCODING_LISTPACK,
  ENCODING_PAGED,
  ENCODING_TABLE,
  entryEncoding,
  entryIsPaged,
  entryKey,
  entryKeyLength,
  valuePtr,
} from "../../keyspace/entry";
import { touched } from "../../keyspace/touched";
import { undoReserve, undoResume, undoSuspend } from "../../keyspace/undo";
import { outputFlags, outputSelected } from "../../resp/output";
import { replyArray, replyBulk, replyBulkI64, replySet } from "../../resp/reply";
import { lpSeek } from "../../structures/listpack";
import { tableDict } from "../../structures/field_table/table";
import { eachBegin, eachNext, liveCount } from "./each";
import { intsetAt, intsetLength } from "./intset";
import {
  memberCount,
  OUT_OF_MEMORY,
  viewAsText,
  viewCursor,
  viewElement,
  viewField,
  viewInteger,
  viewIntegerOf,
  viewIsIn,
  viewIsInteger,
  viewLength,
  viewListpackAt,
  viewPtr,
  workEncoding,
  workPtr,
} from "./member";
import { removeOne } from "./set";
import { ENCODING_INTSET } from "./tag";
import { buildAdd, buildBegin, buildFree, buildKeep } from "./build";
import { below, pagedRandom, sampleBegin, sampleIsDense, sampleNext } from "../hash/paged_walk";
import { fieldIsDue } from "../../keyspace/field_expires";
import { setHasHadExpiry } from "./timed";
import { pagedPlaced } from "../../paged/value";

/** Records of one change. */
const RECORDS: u32 = 64;

/**
 * Has a random member of a set that is not empty in view: one past its time, too,
 * where those may not be removed first.
 */
function viewRandom(encoding: u32, ptr: u32): void {
  if (encoding == ENCODING_INTSET) {
    viewIntegerOf(intsetAt(ptr, below(intsetLength(ptr))));
  } else if (encoding == ENCODING_LISTPACK) {
    viewListpackAt(lpSeek(ptr, <i32>below(memberCount(encoding, ptr))));
  } else if (encoding == ENCODING_TABLE) viewField(dictRandom(tableDict(ptr)));
  else if (encoding == ENCODING_PAGED) viewCursor(pagedRandom(ptr));
  else viewElement(dictRandom(ptr));
}

/** Has a random member of an entry's set at `setMemberPtr`, `setMemberLength`. */
export function setRandom(entry: u32): void {
  viewRandom(entryEncoding(entry), valuePtr(entry));
  viewAsText();
}

/** Replies with the member in view. */
// @ts-ignore: decorator
@inline
export function replyView(): void {
  if (viewIsInteger) replyBulkI64(viewInteger);
  else replyBulk(viewPtr, viewLength);
}

// ----------------------------------------------------------------- SRANDMEMBER

/** Draws between two looks at whether the reply still has room. */
const DRAWS_AT_ONCE: u32 = 1024;

/** Replies with `count` members, the same more than once perhaps. */
export function setRandomReply(entry: u32, count: u32): void {
  const encoding = entryEncoding(entry);
  const ptr = valuePtr(entry);
  replyArray(count);
  for (let i: u32 = 0; i < count; i++) {
    if (
      i % DRAWS_AT_ONCE == 0 && outputSelected() != 0 &&
      outputFlags(outputSelected()) != 0
    ) return;
    viewRandom(encoding, ptr);
    replyView();
  }
}

/** Of a set this many times larger than what is wanted, members are drawn. */
const DRAW_FROM_TIMES: u64 = 3;

/**
 * Replies with `count` different members, fewer than the set has. False when out
 * of memory, nothing written.
 */
export function setRandomDistinctReply(entry: u32, count: u32): bool {
  const encoding = entryEncoding(entry);
  const ptr = valuePtr(entry);
  if (encoding == ENCODING_PAGED && !fieldIsDue(entry)) return replySample(ptr, count);
  const size = liveCount(entry);
  if (
    encoding == ENCODING_HASHTABLE && <u64>count * DRAW_FROM_TIMES < <u64>size
  ) return drawDistinct(ptr, count);
  let wanted = min<u32>(count, size);
  let left = size;
  replyArray(wanted);
  eachBegin(encoding, ptr);
  // Each of those left is as likely as any other to be among those wanted.
  while (wanted != 0 && eachNext()) {
    if (below(left--) >= wanted) continue;
    wanted--;
    replyView();
  }
  return true;
}

function replySample(paged: u32, count: u32): bool {
  sampleBegin(paged, count);
  replyArray(count);
  for (; count != 0; count--) {
    viewCursor(sampleNext(paged));
    replyView();
  }
  return true;
}

/** Draws until `count` different ones have come. */
function drawDistinct(dict: u32, count: u32): bool {
  const drawn = dictDrawDistinct(dict, count);
  if (drawn == 0) return false;
  replyArray(count);
  for (let i: u32 = 0; i < count; i++) {
    viewElement(load<u32>(drawn + (i << 2)));
    replyView();
  }
  free(drawn);
  return true;
}

// ------------------------------------------------------------------------ SPOP

/** "SREM" */
const SREM: u32 = <u32>memory.data<u8>([0x53, 0x52, 0x45, 0x4d]);

/** Where SPOP of many leaves this fraction or less, those to stay are drawn. */
const STAY_TIMES: u64 = 5;

/** Tells sinks of effects that the member in view leaves the entry's set. */
export function recordRemoval(db: u32, entry: u32): void {
  if (!effectsRecording()) return;
  viewAsText();
  effectBegin(db, 3);
  effectArgument(SREM, 4);
  effectArgument(entryKey(entry), entryKeyLength(entry));
  effectArgument(viewPtr, viewLength);
  effectEnd();
}

/**
 * Removes `count` random members, fewer than the set has, replies with them and
 * records an SREM for each. False when out of memory: the reply is begun, but
 * nothing else changed, unless an undo log is open to take it back.
 */
export function setPopReply(db: u32, entry: u32, count: u32): bool {
  const size = memberCount(entryEncoding(entry), valuePtr(entry));
  const stay = size - count;
  replySet(count);
  if (!setHasHadExpiry(entry) && <u64>stay * STAY_TIMES <= <u64>count) {
    return popAllBut(db, entry, stay);
  }
  // Many members of a paged set go in the order of its pages, each of which is read once.
  const isSampled = entryIsPaged(entry) && sampleIsDense(valuePtr(entry), count);
  if (isSampled) sampleBegin(valuePtr(entry), count);
  for (let i: u32 = 0; i < count; i++) {
    if (isSampled) viewCursor(sampleNext(valuePtr(entry)));
    else viewRandom(entryEncoding(entry), valuePtr(entry));
    replyView();
    recordRemoval(db, entry);
    viewAsText();
    if (removeOne(db, entry, viewPtr, viewLength) == OUT_OF_MEMORY) return false;
  }
  touched(db, entry, count);
  return true;
}

/** Members drawn make a new set, as Redis makes it; the others leave. */
function popAllBut(db: u32, entry: u32, stay: u32): bool {
  if (!undoReserve(RECORDS)) return false;
  const encoding = entryEncoding(entry);
  const ptr = valuePtr(entry);
  const wasOpen = undoSuspend();
  const isDrawn = draw(encoding, ptr, stay);
  if (!isDrawn) buildFree();
  undoResume(wasOpen);
  if (!isDrawn) return false;
  eachBegin(encoding, ptr);
  while (eachNext()) {
    if (viewIsIn(workEncoding, workPtr)) continue;
    replyView();
    recordRemoval(db, entry);
  }
  touched(db, entry, memberCount(encoding, ptr) - stay);
  buildKeep();
  replaceValue(entry, workEncoding, workPtr);
  if (workEncoding == ENCODING_PAGED) pagedPlaced(workPtr);
  return true;
}

/** Makes a set of `stay` random members the work. */
function draw(encoding: u32, ptr: u32, stay: u32): bool {
  if (!buildBegin(encoding == ENCODING_INTSET ? encoding : ENCODING_LISTPACK)) {
    return false;
  }
  if (encoding == ENCODING_PAGED) {
    for (sampleBegin(ptr, stay); stay != 0; stay--) {
      viewCursor(sampleNext(ptr));
      if (buildAdd() == OUT_OF_MEMORY) return false;
    }
    return true;
  }
  for (let have: u32 = 0; have < stay;) {
    viewRandom(encoding, ptr);
    const added = buildAdd();
    if (added == OUT_OF_MEMORY) return false;
    have += <u32>added;
  }
  return true;
}
