/** Walking over the elements of a sorted set in order, whatever its encoding. */
import { keepLoads } from "../../base/bytes";
import { ENCODING_LISTPACK, ENCODING_PAGED } from "../../keyspace/entry";
import {
  CURSOR_BYTES,
  cursorName,
  cursorNameLength,
  cursorNext,
  cursorNumber,
  cursorPrevious,
  cursorSettle,
  treeSeek,
  treeSelect as cursorSelect,
} from "../../paged/cursor";
import { pagedTree } from "../../paged/layout";
import {
  lpLength,
  lpNext,
  lpPrev,
  lpPtr,
  lpSeek,
  lpView,
} from "../../structures/listpack";
import { elementMember, elementMemberLength, largeLength, largeRoot } from "./large";
import { BY_MEMBER, BY_SCORE, pagedLength, scoreUnder } from "./paged";
import { scoreAt } from "./small";
import {
  elementScore,
  foundIndex,
  foundLeaf,
  leafAfter,
  leafBefore,
  leafElement,
  nodeCount,
  treeSelect,
} from "../../structures/btree";

/** The elements of a leaf whose cache misses overlap. It is a power of two. */
const PREFETCHED: u32 = 16;

/** The element the walk is at. The member of a paged set is valid until the walk moves. */
export let walkPtr: u32 = 0;
export let walkLength: u32 = 0;
export let walkScore: f64 = 0;
/** Where it stands: an address in the listpack, an element, or the rank in a paged set. */
export let walkAt: u32 = 0;

let isSmall: bool = false;
let backwards: bool = false;
let lp: u32 = 0;
/** The next element of a listpack, or leaf; 0 at the end. */
let next: u32 = 0;
let nextIndex: u32 = 0;

/** A paged set is walked with a cursor, and `next` is 0. */
let isPaged: bool = false;
const cursor: u32 = <u32>memory.data(CURSOR_BYTES, 8);
/** The index of the cursor's tree. */
let treeIndex: u32 = 0;
/** Whether the cursor is on an element that the walk has met. It moves late, to spare a page. */
let hasMet: bool = false;

/**
 * Begins a walk at a rank, which must be below the number of elements, counted
 * from the end if `reverse`. A change of the set ends it.
 */
export function walkFrom(
  encoding: u32,
  ptr: u32,
  rank: u32,
  reverse: bool,
): void {
  isSmall = encoding == ENCODING_LISTPACK;
  isPaged = encoding == ENCODING_PAGED;
  backwards = reverse;
  if (isSmall) {
    lp = ptr;
    const index = <i32>(rank << 1);
    next = lpSeek(lp, reverse ? -2 - index : index);
  } else if (isPaged) pagedFrom(ptr, reverse ? pagedLength(ptr) - 1 - rank : rank);
  else {
    const root = largeRoot(ptr);
    treeSelect(root, reverse ? largeLength(ptr) - 1 - rank : rank);
    next = foundLeaf;
    nextIndex = foundIndex;
  }
}

function pagedFrom(paged: u32, rank: u32): void {
  next = 0;
  hasMet = false;
  treeIndex = BY_SCORE;
  walkAt = rank;
  cursorSelect(cursor, pagedTree(paged, BY_SCORE), rank);
}

/** Begins a walk over a paged set in the order of its members' hashes, from a hash on. */
export function walkByHash(paged: u32, hash: u32): void {
  isSmall = false;
  isPaged = true;
  backwards = false;
  next = 0;
  hasMet = false;
  treeIndex = BY_MEMBER;
  treeSeek(cursor, pagedTree(paged, BY_MEMBER), <u64>hash, 0, 0);
}

/** The hash of the member that such a walk is at. */
export function walkHash(): u32 {
  return <u32>cursorNumber(cursor);
}

function nextPaged(): bool {
  if (!(!hasMet ? cursorSettle(cursor) : backwards ? cursorPrevious(cursor) : cursorNext(cursor))) {
    isPaged = false;
    return false;
  }
  if (hasMet) walkAt += backwards ? <u32>-1 : 1;
  hasMet = true;
  walkScore = scoreUnder(cursor, treeIndex);
  walkPtr = cursorName(cursor);
  walkLength = cursorNameLength(cursor);
  return true;
}

function nextSmall(readsScore: bool): bool {
  if (next == 0) return false;
  const scoreElement = lpNext(lp, next);
  if (readsScore) walkScore = scoreAt(scoreElement);
  lpView(next);
  walkAt = next;
  walkPtr = lpPtr;
  walkLength = lpLength;
  if (!backwards) next = lpNext(lp, scoreElement);
  else {
    next = lpPrev(lp, next);
    if (next != 0) next = lpPrev(lp, next);
  }
  return true;
}

/** Loads the group of elements that the walk enters. */
function prefetchGroup(): void {
  const first = nextIndex & ~(PREFETCHED - 1);
  const end = min(first + PREFETCHED, nodeCount(next));
  let bytes: u32 = 0;
  for (let index = first; index < end; index++) bytes |= <u32>load<u8>(leafElement(next, index));
  keepLoads(bytes);
}

/** Goes to the next element; false at the end. */
export function walkNext(): bool {
  if (isSmall) return nextSmall(true);
  if (next == 0) return isPaged && nextPaged();
  const element = leafElement(next, nextIndex);
  walkScore = elementScore(element);
  walkAt = element;
  walkPtr = elementMember(element);
  walkLength = elementMemberLength(element);
  if (backwards) {
    if (nextIndex != 0) nextIndex--;
    else {
      next = leafBefore(next);
      if (next != 0) nextIndex = nodeCount(next) - 1;
    }
  } else if (++nextIndex == nodeCount(next)) {
    next = leafAfter(next);
    nextIndex = 0;
  }
  if (next != 0 && (nextIndex + <u32>backwards & PREFETCHED - 1) == 0) prefetchGroup();
  return true;
}

/** `walkNext` for a caller that does not read `walkScore`. */
// @ts-ignore: decorator
@inline
export function walkNextMember(): bool {
  return isSmall ? nextSmall(false) : walkNext();
}

export function walkMemberPtr(): u32 {
  return walkPtr;
}

export function walkMemberLength(): u32 {
  return walkLength;
}

export function walkElementScore(): f64 {
  return walkScore;
}
