/**
 * Trimming a stream: removing its oldest entries, and what groups have pending
 * of them (references.ts).
 *
 * Everything here either happens whole or, when memory runs out, not at all;
 * only while an undo log is open may it stop half-way.
 */
import { put64, undoReserve } from "../../keyspace/undo";
import {
  cursorEntry,
  cursorNext,
  cursorNextAny,
  cursorNodeLast,
  cursorStartIn,
  entryFlags,
  entryMs,
  entrySeq,
} from "./cursor";
import { departureNote } from "./departures";
import { groupsOf, listAt, listCount } from "./groups";
import { thingMs, thingSeq } from "../../structures/id_tree";
import { ENTRY_DELETED, GROUP_LAST, pagesOf, STREAM_LENGTH } from "./layout";
import { FAILED, nodeCount, nodeListpack } from "./node";
import { countDeleted, nodeAfter, nodeFirst, removeNode, setEntryFlags } from "./nodes";
import {
  isReferenced,
  REFERENCES_DELETE,
  REFERENCES_KEEP,
  REFERENCES_NONE,
  referencesRemove,
} from "./references";
import { sealedTrim } from "./sealed";
import { findFirst, lengthOf, RECORDS } from "./stream";

const U64_MAX: u64 = u64.MAX_VALUE;

/** Entries the last `streamTrim` has removed. */
export let trimmed: u64 = 0;

/** What the running trim is to leave, and its limit: the arguments of `streamTrim`. */
let byLength: bool = false;
let lengthMax: u64 = 0;
let minMs: u64 = 0;
let minSeq: u64 = 0;
let limit: u64 = 0;

/** No entry of the node, deleted or not, has the least ID to stay or a greater one. */
function isBelow(node: u32): bool {
  if (!cursorNodeLast(node)) return true;
  return entryMs < minMs || entryMs == minMs && entrySeq < minSeq;
}

/** Entries at the node's start that are not deleted and below the ID. */
function countBelow(node: u32): u64 {
  let entries: u64 = 0;
  cursorStartIn(node, U64_MAX, U64_MAX);
  while (cursorNextAny()) {
    if (entryMs > minMs || entryMs == minMs && entrySeq >= minSeq) break;
    if ((entryFlags & ENTRY_DELETED) == 0) entries++;
  }
  return entries;
}

/** So many entries have gone. */
function countTrimmed(stream: u32, entries: u64): bool {
  if (!undoReserve(RECORDS)) return false;
  put64(stream + STREAM_LENGTH, lengthOf(stream) - entries);
  trimmed += entries;
  return true;
}

/** Marks the first so many entries of a node as deleted. */
function trimNode(stream: u32, node: u32, entries: u64): bool {
  if (entries == 0) return true;
  if (!undoReserve(RECORDS + <u32>entries)) return false;
  if (countDeleted(stream, node, <i64>entries) == FAILED) return false;
  cursorStartIn(node, U64_MAX, U64_MAX);
  for (let i: u64 = 0; i < entries; i++) {
    if (!cursorNext()) break;
    setEntryFlags(node, cursorEntry, entryFlags | ENTRY_DELETED);
  }
  return countTrimmed(stream, entries);
}

/** Removes all references to the first so many entries of a node. */
function release(stream: u32, node: u32, entries: u64): bool {
  cursorStartIn(node, U64_MAX, U64_MAX);
  for (let i: u64 = 0; i < entries; i++) {
    if (!cursorNext()) break;
    if (referencesRemove(stream, entryMs, entrySeq) < 0) return false;
  }
  return true;
}

/**
 * Removes the oldest entries: all but `length`, or those below an ID. Where
 * that is enough (`approximate`), only whole nodes go, unless references matter.
 * At most about `most` entries; 0: any number. `references` is one of
 * REFERENCES_*. False when out of memory.
 */
export function streamTrim(
  stream: u32,
  isByLength: bool,
  length: u64,
  ms: u64,
  seq: u64,
  approximate: bool,
  most: u64,
  references: u32,
): bool {
  trimmed = 0;
  byLength = isByLength;
  lengthMax = length;
  minMs = ms;
  minSeq = seq;
  limit = most;
  const hasGroups = groupsOf(stream) != 0;
  // As in Redis: where references matter, each entry is looked at in any case.
  const isDone = hasGroups && references == REFERENCES_NONE
    ? trimUnreferenced(stream)
    : trimOldest(stream, approximate && references == REFERENCES_KEEP, hasGroups && references == REFERENCES_DELETE);
  if (!isDone) return false;
  if (trimmed != 0) {
    if (!undoReserve(RECORDS)) return false;
    findFirst(stream);
  }
  return true;
}

/** Removes the whole nodes of a paged stream that can go without being read. */
function trimSealed(stream: u32): bool {
  const length = lengthOf(stream);
  if (byLength && length <= lengthMax) return true;
  let most = byLength ? length - lengthMax : length;
  if (limit != 0) most = min<u64>(most, limit);
  return countTrimmed(stream, sealedTrim(stream, most, byLength ? U64_MAX : minMs, byLength ? U64_MAX : minSeq));
}

function trimOldest(stream: u32, approximate: bool, releasing: bool): bool {
  if (pagesOf(stream) != 0 && !releasing && !trimSealed(stream)) return false;
  for (;;) {
    const length = lengthOf(stream);
    if (byLength && length <= lengthMax) break;
    const node = nodeFirst(stream);
    if (node == 0) break;
    const entries = <u64>nodeCount(nodeListpack(node));
    if (limit != 0 && trimmed + entries > limit) break;
    const isWhole = byLength
      ? length - entries >= lengthMax
      : isBelow(node);
    if (!isWhole) {
      if (approximate) break;
      const more = byLength
        ? length - lengthMax
        : countBelow(node);
      if (releasing && !release(stream, node, more)) return false;
      return trimNode(stream, node, more);
    }
    if (releasing && !release(stream, node, entries)) return false;
    if (!removeNode(stream, node)) return false;
    if (!countTrimmed(stream, entries)) return false;
  }
  return true;
}

/** The last entry that may go: all groups have read it, and it is below MINID. */
let endMs: u64 = 0;
let endSeq: u64 = 0;

function endAt(ms: u64, seq: u64): void {
  if (ms > endMs || ms == endMs && seq >= endSeq) return;
  endMs = ms;
  endSeq = seq;
}

/** Looks up how far all groups have read. */
function endAtRead(stream: u32): void {
  endMs = U64_MAX;
  endSeq = U64_MAX;
  const groups = groupsOf(stream);
  for (let i: u32 = 0; i < listCount(groups); i++) {
    const last = listAt(groups, i) + GROUP_LAST;
    endAt(load<u64>(last), load<u64>(last, 8));
  }
}

/**
 * Removes the oldest entries that no group has yet to read or to acknowledge.
 * That is exact in any case, as in Redis: whole nodes would hardly ever go.
 */
function trimUnreferenced(stream: u32): bool {
  endAtRead(stream);
  if (!byLength) {
    if ((minMs | minSeq) == 0) return true;
    endAt(minSeq == 0 ? minMs - 1 : minMs, minSeq - 1);
  }
  let node = nodeFirst(stream);
  while (node != 0) {
    const nodeMs = thingMs(node);
    const nodeSeq = thingSeq(node);
    const length = lengthOf(stream);
    const entries = <u64>nodeCount(nodeListpack(node));
    if (byLength && length <= lengthMax) return true;
    if (nodeMs > endMs || nodeMs == endMs && nodeSeq > endSeq) return true;
    if (limit != 0 && trimmed + entries > limit) return true;
    const most = byLength ? length - lengthMax : entries;
    if (!sweepNode(stream, node, most)) return false;
    node = nodeAfter(stream, nodeMs, nodeSeq);
  }
  return true;
}

/** Deletes the first entries of a node that may go, so many at most. */
function sweepNode(stream: u32, node: u32, most: u64): bool {
  const entries = <u64>nodeCount(nodeListpack(node));
  if (!undoReserve(RECORDS + <u32>entries)) return false;
  let swept: u64 = 0;
  cursorStartIn(node, endMs, endSeq);
  while (swept < most && cursorNext()) {
    if (isReferenced(stream, entryMs, entrySeq)) continue;
    if (!departureNote(0, entryMs, entrySeq)) return false;
    setEntryFlags(node, cursorEntry, entryFlags | ENTRY_DELETED);
    swept++;
  }
  if (swept == 0) return true;
  if (swept == entries) {
    if (!removeNode(stream, node)) return false;
  } else if (countDeleted(stream, node, <i64>swept) == FAILED) return false;
  return countTrimmed(stream, swept);
}
