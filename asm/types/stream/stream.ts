/**
 * A stream as a whole: adding and deleting entries, and what can be said of its
 * IDs (layout.ts draws it).
 *
 * Everything here either happens whole or, when memory runs out, not at all;
 * only while an undo log is open may it stop half-way. Changing a sealed node needs one.
 */
import { allocZeroed } from "../../base/blocks";
import { put64, undoReserve } from "../../keyspace/undo";
import { hostPageFailed, PAGE_CORRUPT } from "../../paged/host";
import {
  cursorEntry,
  cursorFind,
  cursorNext,
  cursorNode,
  cursorStart,
  entryFlags,
  entryMs,
  entrySeq,
} from "./cursor";
import { idAdd, idLast } from "../../structures/id_tree";
import {
  ENTRY_DELETED,
  idCompare,
  idIsZero,
  pagesOf,
  READ_UNKNOWN,
  STREAM_ADDED,
  STREAM_BYTES,
  STREAM_DELETED,
  STREAM_FIRST,
  STREAM_LAST,
  STREAM_LENGTH,
} from "./layout";
import {
  FAILED,
  nodeAppend,
  nodeCount,
  nodeFree,
  nodeIsFull,
  nodeListpack,
  nodeNew,
  nodeShrink,
  pairsBytes,
} from "./node";
import { countDeleted, nodesSeal, nodeUnseal, removeNode, setEntryFlags } from "./nodes";

/** Records that one change may write. */
export const RECORDS: u32 = 128;
const U64_MAX: u64 = u64.MAX_VALUE;

// @ts-ignore: decorator
@inline
export function lengthOf(stream: u32): u64 {
  return load<u64>(stream, STREAM_LENGTH);
}

/** An empty stream; 0 when out of memory. */
export function streamNew(): u32 {
  return allocZeroed(STREAM_BYTES);
}

/** Sets one of the stream's IDs. */
export function setId(id: u32, ms: u64, seq: u64): void {
  put64(id, ms);
  put64(id + 8, seq);
}

// --------------------------------------------------------------------- adding

/** A free ID: what `nextId` and `nextSequence` found. */
export let newMs: u64 = 0;
export let newSeq: u64 = 0;

/** The ID of an entry added now; false if there is none left. */
export function nextId(stream: u32, nowMs: u64): bool {
  newMs = load<u64>(stream, STREAM_LAST);
  newSeq = load<u64>(stream, STREAM_LAST + 8);
  if (nowMs > newMs) {
    newMs = nowMs;
    newSeq = 0;
    return true;
  }
  if (newSeq != U64_MAX) {
    newSeq++;
    return true;
  }
  newSeq = 0;
  return ++newMs != 0;
}

/** The first free ID of this millisecond; false if there is none. */
export function nextSequence(stream: u32, ms: u64): bool {
  newMs = ms;
  newSeq = 0;
  if (load<u64>(stream, STREAM_LAST) != ms) return true;
  newSeq = load<u64>(stream, STREAM_LAST + 8);
  return newSeq++ != U64_MAX;
}

/**
 * Adds an entry, whose ID is above all others, with the fields and values at
 * `pairs` (layout of `pairsBytes`). False when out of memory.
 */
export function streamAppend(
  stream: u32,
  ms: u64,
  seq: u64,
  pairs: u32,
  fields: u32,
): bool {
  if (!undoReserve(RECORDS)) return false;
  let last = idLast(stream);
  if (last == 0 && pagesOf(stream) != 0) last = nodeUnseal(stream);
  const bytes = <u32>pairsBytes(pairs, fields);
  if (last == 0 || nodeIsFull(nodeListpack(last), bytes)) {
    const node = nodeNew(ms, seq, pairs, fields);
    if (node == 0) return false;
    if (!idAdd(stream, node)) {
      nodeFree(node);
      return false;
    }
    if (pagesOf(stream) != 0) {
      if (!nodesSeal(stream)) hostPageFailed(PAGE_CORRUPT);
    } else if (last != 0) nodeShrink(last);
  } else if (!nodeAppend(last, ms, seq, pairs, fields)) return false;
  if (!undoReserve(RECORDS)) return false;
  const length = lengthOf(stream) + 1;
  put64(stream + STREAM_LENGTH, length);
  put64(stream + STREAM_ADDED, load<u64>(stream, STREAM_ADDED) + 1);
  setId(stream + STREAM_LAST, ms, seq);
  if (length == 1) setId(stream + STREAM_FIRST, ms, seq);
  return true;
}

// ------------------------------------------------------------------- deleting

/** Looks up what the first entry is now. */
export function findFirst(stream: u32): void {
  if (lengthOf(stream) == 0) return setId(stream + STREAM_FIRST, 0, 0);
  cursorStart(stream, 0, 0, U64_MAX, U64_MAX, false);
  if (cursorNext()) setId(stream + STREAM_FIRST, entryMs, entrySeq);
}

/** Deletes an entry: 1, 0 if it is not there, -1 when out of memory. */
export function streamDelete(stream: u32, ms: u64, seq: u64): i32 {
  if (!cursorFind(stream, ms, seq)) return 0;
  if (!undoReserve(RECORDS)) return -1;
  const node = cursorNode;
  const lp = nodeListpack(node);
  if (nodeCount(lp) == 1) {
    if (!removeNode(stream, node)) return -1;
  } else {
    const at = cursorEntry - lp;
    const flags = entryFlags | ENTRY_DELETED;
    const shift = countDeleted(stream, node, 1);
    if (shift == FAILED) return -1;
    setEntryFlags(node, nodeListpack(node) + at + shift, flags);
  }
  if (!undoReserve(RECORDS)) return -1;
  put64(stream + STREAM_LENGTH, lengthOf(stream) - 1);
  if (idCompare(stream + STREAM_DELETED, ms, seq) < 0) {
    setId(stream + STREAM_DELETED, ms, seq);
  }
  if (lengthOf(stream) == 0 || idCompare(stream + STREAM_FIRST, ms, seq) == 0) {
    findFirst(stream);
  }
  return 1;
}

// -------------------------------------------------------------- where an ID is

/** The range from this ID on may hold entries that were deleted one by one. */
export function hasDeletedFrom(stream: u32, ms: u64, seq: u64): bool {
  const deleted = stream + STREAM_DELETED;
  if (lengthOf(stream) == 0 || idIsZero(deleted)) return false;
  return idCompare(deleted, ms, seq) >= 0;
}

/** Whether there is no entry up to this ID, nor was one deleted by itself behind the first. */
export function isBehindAll(stream: u32, ms: u64, seq: u64): bool {
  const first = stream + STREAM_FIRST;
  const firstMs = load<u64>(first);
  const firstSeq = load<u64>(first, 8);
  return idCompare(first, ms, seq) > 0 &&
    idCompare(stream + STREAM_DELETED, firstMs, firstSeq) < 0;
}

/**
 * How many entries were ever added up to this ID, this one included, as far as
 * that can be told; else READ_UNKNOWN.
 */
export function entriesUpTo(stream: u32, ms: u64, seq: u64): i64 {
  const added = load<i64>(stream, STREAM_ADDED);
  if (added == 0) return 0;
  const length = <i64>lengthOf(stream);
  const last = idCompare(stream + STREAM_LAST, ms, seq);
  if (length == 0 && last >= 0) return added;
  const deleted = stream + STREAM_DELETED;
  if ((ms | seq) != 0 && idCompare(deleted, ms, seq) > 0) return READ_UNKNOWN;
  if (last == 0) return added;
  if (last < 0) return READ_UNKNOWN;
  const first = stream + STREAM_FIRST;
  const isWhole = idIsZero(deleted) ||
    idCompare(deleted, load<u64>(first), load<u64>(first, 8)) < 0;
  if (!isWhole) return READ_UNKNOWN;
  const order = idCompare(first, ms, seq);
  if (order > 0) return added - length;
  return order == 0 ? added - length + 1 : READ_UNKNOWN;
}
