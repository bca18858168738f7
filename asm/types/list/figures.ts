/** Figures of lists for DEBUG OBJECT, estimated if they are paged, and walks over their elements. */
import { free } from "../../base/memory";
import { entryIsPaged } from "../../keyspace/entry";
import { treeLength } from "../../paged/layout";
import { lpFirst, lpLength, lpNext, lpPrev, lpPtr, lpSeek, lpView } from "../../structures/listpack";
import { listOf, optionsOf } from "./forms";
import {
  depthOf,
  fillOf,
  listHead,
  listNodes,
  nodeBytes,
  nodeCount,
  nodeIsCompressed,
  nodeIsPlain,
  nodeNext,
  nodePrev,
  nodeUnview,
  nodeView,
} from "./node";
import { elementLength, elementPtr, elementsBytes, elementSeek, elementStep, elementTree, leavesOf } from "./paged";
import { listSeek, seekNode, seekOffset } from "./quicklist";

/** Nodes of a list. */
export function listNodesOf(entry: u32): u32 {
  return entryIsPaged(entry) ? leavesOf(elementTree(entry)) : listNodes(listOf(entry));
}

/** `list-max-listpack-size` as it was when the list was made. */
export function listFillOf(entry: u32): i32 {
  return fillOf(optionsOf(entry));
}

/** `list-compress-depth` as it was when the list was made. */
export function listDepthOf(entry: u32): u32 {
  return entryIsPaged(entry) ? 0 : depthOf(optionsOf(entry));
}

/** Bytes of the data of all nodes, before compression. */
export function listDataBytes(entry: u32): f64 {
  if (entryIsPaged(entry)) return <f64>elementsBytes(elementTree(entry));
  let bytes: f64 = 0;
  for (let node = listHead(listOf(entry)); node != 0; node = nodeNext(node)) {
    bytes += <f64>nodeBytes(node);
  }
  return bytes;
}

/** Bytes of a length in a snapshot. */
// @ts-ignore: decorator
@inline
function savedLengthBytes(length: u32): u32 {
  if (length < 64) return 1;
  return length < 16384 ? 2 : 5;
}

/** Bytes a list takes in a snapshot before compression (Redis: rdbSavedObjectLen). */
export function listSavedBytes(entry: u32): f64 {
  if (entryIsPaged(entry)) {
    const count = treeLength(elementTree(entry));
    return listDataBytes(entry) + <f64>count + <f64>savedLengthBytes(count);
  }
  const list = listOf(entry);
  let bytes = <f64>savedLengthBytes(listNodes(list));
  for (let node = listHead(list); node != 0; node = nodeNext(node)) {
    const length = nodeBytes(node);
    bytes += <f64>(1 + savedLengthBytes(length)) + <f64>length;
  }
  return bytes;
}

// ---------------------------------------------------------------------- walks

/** The data of the node the walk is in, 0 outside of one. */
let data: u32 = 0;
/** Whether that is a copy, to be freed. */
let isCopy: bool = false;
let isPlain: bool = false;
let next: u32 = 0;
/** The element that comes next, 0 at the end of the node. */
let element: u32 = 0;
let isBlind: bool = false;
let ptr: u32 = 0;
let length: u32 = 0;
/** The entry of the paged list that is walked, or 0, and whether its first element is next. */
let pagedEntry: u32 = 0;
let isAtStart: bool = false;
let startIndex: u32 = 0;

/** Begins a walk at an index that exists. The list must not be changed before the walk has ended. */
export function listWalk(entry: u32, index: u32): void {
  if (entryIsPaged(entry)) {
    listWalkEnd();
    pagedEntry = entry;
    isAtStart = true;
    startIndex = index;
    return;
  }
  let node = listHead(listOf(entry));
  for (; index != 0 && index >= nodeCount(node); node = nodeNext(node)) index -= nodeCount(node);
  walkFrom(node);
  for (; index != 0; index--) listWalkNext();
}

function walkFrom(node: u32): void {
  listWalkEnd();
  pagedEntry = 0;
  isBlind = false;
  enter(node);
}

/** `listWalk` over the elements of one node. */
export function listWalkOneNode(node: u32): void {
  walkFrom(node);
  next = 0;
}

function nextPaged(): i32 {
  if (isAtStart) elementSeek(pagedEntry, startIndex);
  else if (!elementStep(false)) return 0;
  isAtStart = false;
  ptr = elementPtr();
  length = elementLength();
  return 1;
}

function enter(node: u32): void {
  if (node == 0) return;
  data = nodeView(node);
  isBlind = data == 0;
  isCopy = nodeIsCompressed(node);
  isPlain = nodeIsPlain(node);
  next = nodeNext(node);
  length = nodeBytes(node);
  element = isBlind || isPlain ? data : lpFirst(data);
}

/**
 * The next element: 1, and it is at `listWalkPtr`, `listWalkLength`; 0 at the
 * end; -1 when out of memory.
 */
export function listWalkNext(): i32 {
  if (pagedEntry != 0) return nextPaged();
  if (data != 0 && element == 0) {
    listWalkEnd();
    enter(next);
  }
  if (isBlind) return -1;
  if (data == 0) return 0;
  if (isPlain) {
    ptr = data;
    element = 0;
  } else {
    lpView(element);
    ptr = lpPtr;
    length = lpLength;
    element = lpNext(data, element);
  }
  return 1;
}

/** Ends a walk before the end of the list. */
export function listWalkEnd(): void {
  if (data != 0 && isCopy) free(data);
  data = 0;
}

export function listWalkPtr(): u32 {
  return ptr;
}

export function listWalkLength(): u32 {
  return length;
}

/**
 * Passes `count` elements from `start` on, forwards or backwards, all of which must be there, to
 * `T`: a class without fields whose methods `text(ptr, length)` and `element(p)`, for one in
 * a listpack, return false when out of memory. So does this.
 */
export function listRead<T>(entry: u32, start: u32, count: u32, backwards: bool): bool {
  if (count == 0) return true;
  const reader = changetype<T>(0);
  if (entryIsPaged(entry)) {
    elementSeek(entry, start);
    do {
      if (!reader.text(elementPtr(), elementLength())) return false;
    } while (--count != 0 && elementStep(backwards));
    return true;
  }
  listSeek(listOf(entry), start);
  let node = seekNode;
  let offset = seekOffset;
  while (count != 0) {
    const view = nodeView(node);
    if (view == 0) return false;
    let ok = true;
    if (nodeIsPlain(node)) {
      ok = reader.text(view, nodeBytes(node));
      count--;
    } else {
      for (let p = lpSeek(view, <i32>offset); ok && p != 0 && count != 0; count--) {
        ok = reader.element(p);
        p = backwards ? lpPrev(view, p) : lpNext(view, p);
      }
    }
    nodeUnview(node, view);
    if (!ok) return false;
    node = backwards ? nodePrev(node) : nodeNext(node);
    if (node != 0) offset = backwards ? nodeCount(node) - 1 : 0;
  }
  return true;
}
