/** Making a vector set, finding, adding and removing its elements. */
import { allocZeroed } from "../../base/blocks";
import { free } from "../../base/memory";
import { xxh64 } from "../../base/xxh64";
import { put32, put64, undoAlloc, undoFree, undoReserve } from "../../keyspace/undo";
import { TREE_RECORDS, treeNew } from "../../structures/btree";
import { graphAdd, graphRemove, graphReplace } from "../../structures/hnsw/graph";
import { NO_NODE, nodeAt } from "../../structures/hnsw/layout";
import { graphFree, graphInit, nodeNew } from "../../structures/hnsw/nodes";
import { ownersBytes } from "./paged_nodes";
import { searchAbandon } from "../../structures/hnsw/search";
import { givenEncoded } from "./given";
import {
  ELEMENT_ATTRIBUTES,
  graphOf,
  SET_ATTRIBUTES,
  SET_BYTES,
  SET_INPUT,
  SET_MATRIX,
  SET_NAMES,
  SET_TEXT_BYTES,
  SET_UID,
  setCount,
} from "./layout";
import { elementName, elementNameLength, elementNew, nameAdd, nameFind, nameRemove } from "./names";
import { pagedAttributes, pagedAttributesMove, pagedAttributesPut } from "./paged_attributes";
import { pagedNameFind, pagedNameLast, pagedNameRemove, pagedNameRenumber } from "./paged_names";

const RECORDS: u32 = 16;

let lastUid: u32 = 0;

/** Vector sets that there are, with those that are being freed. */
let sets: u32 = 0;

export function vectorSetTotal(): u32 {
  return sets;
}

/** Frees what a set has besides its elements and names. */
export function setFree(set: u32): void {
  const graph = graphOf(set);
  searchAbandon(graph);
  graph.count = 0;
  graphFree(graph);
  free(load<u32>(set, SET_MATRIX));
  free(set);
  sets--;
}

/**
 * A set of nothing; 0 when out of memory. `input` is how many components vectors have
 * before they are projected to `dimension`, or 0. `pages` is the head whose `rest` it becomes, or 0.
 */
export function setNew(
  dimension: u32,
  quantisation: u32,
  m: u32,
  input: u32,
  pages: u32,
): u32 {
  const set = allocZeroed(SET_BYTES);
  if (set == 0) return 0;
  store<u32>(set, input, SET_INPUT);
  store<u32>(set, ++lastUid, SET_UID);
  const names = pages == 0 ? treeNew() : 0;
  if (names == 0 && pages == 0 || !graphInit(graphOf(set), dimension, quantisation, m, pages)) {
    free(names);
    free(set);
    return 0;
  }
  store<u32>(set, names, SET_NAMES);
  sets++;
  return set;
}

// @ts-ignore: decorator
@inline
export function isPaged(set: u32): bool {
  return graphOf(set).pages != 0;
}

/** The number of the node that has a name; NO_NODE if there is none. */
export function setFind(set: u32, ptr: u32, length: u32): u32 {
  if (isPaged(set)) return pagedNameFind(set, ptr, length);
  const element = nameFind(load<u32>(set, SET_NAMES), ptr, length);
  return element == 0 ? NO_NODE : load<u32>(element);
}

/** The length of the bytes that `nameAt` or `attributesAt` has returned. They hold until the next such call. */
export let shownLength: u32 = 0;

export function nameAt(set: u32, number: u32): u32 {
  const item = nodeAt(graphOf(set), number).item;
  shownLength = isPaged(set) ? item : elementNameLength(item);
  return isPaged(set) ? ownersBytes(graphOf(set), number, false) : elementName(item);
}

/** The attributes of a node, of which there are none if `shownLength` is 0. */
export function attributesAt(set: u32, number: u32): u32 {
  if (isPaged(set)) {
    const attributes = pagedAttributes(set, number);
    shownLength = <u32>(attributes >> 32);
    return <u32>attributes;
  }
  const block = load<u32>(nodeAt(graphOf(set), number).item, ELEMENT_ATTRIBUTES);
  shownLength = block == 0 ? 0 : load<u32>(block);
  return block + 4;
}

function countText(set: u32, change: i32): void {
  put64(set + SET_TEXT_BYTES, load<u64>(set, SET_TEXT_BYTES) + <u64><i64>change);
}

/** The item for the node that is made next, of a name that is not there; NO_NODE when out of memory. */
function itemNew(set: u32, ptr: u32, length: u32): u32 {
  if (isPaged(set)) return length;
  if (!undoReserve(TREE_RECORDS + RECORDS)) return NO_NODE;
  const element = elementNew(ptr, length, setCount(set));
  if (element != 0 && nameAdd(set + SET_NAMES, element)) {
    countText(set, <i32>length);
    return element;
  }
  undoFree(element);
  return NO_NODE;
}

/** Appends a node without vector or links, for a name that is not there. False when out of memory: the set can only be freed then. */
export function setAppend(set: u32, ptr: u32, length: u32, level: u32): bool {
  const item = itemNew(set, ptr, length);
  if (item == NO_NODE) return false;
  const isAdded = nodeNew(graphOf(set), item, level);
  // Elements are freed with their nodes.
  if (!isPaged(set) && !isAdded) free(item);
  if (isPaged(set) && isAdded) pagedNameLast(set, ptr, length);
  return isAdded;
}

/**
 * Adds an element with the vector given, which is not there, as the last node. False when
 * out of memory: an undo log must be open then.
 */
export function setAdd(set: u32, ptr: u32, length: u32, ef: u32): bool {
  const graph = graphOf(set);
  const item = itemNew(set, ptr, length);
  // The level follows from the name, so that replicas and replayed logs make the
  // same graph.
  if (item == NO_NODE || !graphAdd(graph, item, xxh64(ptr, length, 0), givenEncoded(graph), ef)) return false;
  if (isPaged(set)) pagedNameLast(set, ptr, length);
  return true;
}

/** Gives a node the vector given; false when out of memory, as `setAdd`. */
export function setReplace(set: u32, number: u32, ef: u32): bool {
  const graph = graphOf(set);
  return graphReplace(graph, number, givenEncoded(graph), ef);
}

/** Removes an element; false when out of memory, which is only so while an undo log is open or with pages. */
export function setRemove(set: u32, number: u32): bool {
  const graph = graphOf(set);
  if (!setAttributes(set, number, 0, 0)) return false;
  const element = nodeAt(graph, number).item;
  if (isPaged(set)) pagedNameRemove(set, nameAt(set, number), shownLength);
  if (!graphRemove(graph, number)) return false;
  if (isPaged(set)) {
    if (number == graph.count) return true;
    pagedNameRenumber(set, nameAt(set, number), shownLength, number);
    pagedAttributesMove(set, graph.count, number);
    return true;
  }
  if (!undoReserve(TREE_RECORDS + RECORDS)) return false;
  if (number < graph.count) put32(nodeAt(graph, number).item, number);
  if (!nameRemove(set + SET_NAMES, element) || !undoReserve(RECORDS)) return false;
  countText(set, -<i32>elementNameLength(element));
  undoFree(element);
  return true;
}

/** Gives a node attributes, or none if they are empty; false when out of memory. */
export function setAttributes(set: u32, number: u32, ptr: u32, length: u32): bool {
  const old = attributesAt(set, number);
  const had = shownLength;
  if (had == 0 && length == 0) return true;
  if (!undoReserve(RECORDS)) return false;
  if (isPaged(set)) pagedAttributesPut(set, number, ptr, length);
  else {
    const block = length == 0 ? 0 : undoAlloc(4 + length);
    if (length != 0) {
      if (block == 0) return false;
      store<u32>(block, length);
      memory.copy(block + 4, ptr, length);
    }
    if (had != 0) undoFree(old - 4);
    put32(nodeAt(graphOf(set), number).item + ELEMENT_ATTRIBUTES, block);
    countText(set, <i32>(length - had));
  }
  put32(set + SET_ATTRIBUTES, load<u32>(set, SET_ATTRIBUTES) + <u32>(length != 0) - <u32>(had != 0));
  return true;
}
