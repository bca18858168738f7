/** Making a vector set, finding, adding and removing its elements. */
import { alloc, free } from "../../base/memory";
import { xxh64 } from "../../base/xxh64";
import { put32, undoAlloc, undoFree, undoReserve } from "../../keyspace/undo";
import { treeNew, TREE_RECORDS } from "../../structures/btree";
import {
  graphAdd,
  graphRemove,
  graphReplace,
} from "../../structures/hnsw/graph";
import { nodeAt } from "../../structures/hnsw/layout";
import { graphInit } from "../../structures/hnsw/nodes";
import { givenEncoded } from "./given";
import {
  ELEMENT_ATTRIBUTES,
  graphOf,
  SET_ATTRIBUTES,
  SET_BYTES,
  SET_INPUT,
  SET_NAMES,
  SET_TEXT_BYTES,
  SET_UID,
  setCount,
} from "./layout";
import { elementNameLength, elementNew, nameAdd, nameFind, nameRemove } from "./names";

const RECORDS: u32 = 16;

let lastUid: u32 = 0;

/** Vector sets that there are, with those that are being freed. */
let sets: u32 = 0;

export function vectorSetTotal(): u32 {
  return sets;
}

/** A set has been freed. */
export function setGone(): void {
  sets--;
}

/**
 * A set of nothing; 0 when out of memory. `input` is how many components vectors have
 * before they are projected to `dimension`, or 0.
 */
export function setNew(
  dimension: u32,
  quantisation: u32,
  m: u32,
  input: u32,
): u32 {
  const set = alloc(SET_BYTES);
  if (set == 0) return 0;
  memory.fill(set, 0, SET_BYTES);
  store<u32>(set, input, SET_INPUT);
  store<u32>(set, ++lastUid, SET_UID);
  const names = treeNew();
  if (names == 0 || !graphInit(graphOf(set), dimension, quantisation, m)) {
    free(names);
    free(set);
    return 0;
  }
  store<u32>(set, names, SET_NAMES);
  sets++;
  return set;
}

/** The element of a name; 0 if there is none. */
export function setFind(set: u32, ptr: u32, length: u32): u32 {
  return nameFind(load<u32>(set, SET_NAMES), ptr, length);
}

/**
 * An element for the node that is made next, in the tree of names; 0 when out of
 * memory: nothing changed, unless an undo log is open.
 */
export function setName(set: u32, ptr: u32, length: u32): u32 {
  if (!undoReserve(TREE_RECORDS + RECORDS)) return 0;
  const element = elementNew(ptr, length, setCount(set));
  if (element == 0) return 0;
  if (nameAdd(set + SET_NAMES, element)) {
    countText(set, <i32>length);
    return element;
  }
  undoFree(element);
  return 0;
}

function countText(set: u32, change: i32): void {
  put32(set + SET_TEXT_BYTES, load<u32>(set, SET_TEXT_BYTES) + change);
}

/**
 * Adds an element with the vector given, which is not there; 0 when out of memory:
 * an undo log must be open then.
 */
export function setAdd(set: u32, ptr: u32, length: u32, ef: u32): u32 {
  const graph = graphOf(set);
  const element = setName(set, ptr, length);
  if (element == 0) return 0;
  // The level follows from the name, so that replicas and replayed logs make the
  // same graph.
  const hash = xxh64(ptr, length, 0);
  return graphAdd(graph, element, hash, givenEncoded(graph), ef) ? element : 0;
}

/** Gives an element the vector given; false when out of memory, as `setAdd`. */
export function setReplace(set: u32, element: u32, ef: u32): bool {
  const graph = graphOf(set);
  return graphReplace(graph, load<u32>(element), givenEncoded(graph), ef);
}

/** Removes an element; false when out of memory, which is only so while an undo log is open. */
export function setRemove(set: u32, element: u32): bool {
  const graph = graphOf(set);
  const number = load<u32>(element);
  if (!graphRemove(graph, number)) return false;
  if (!undoReserve(TREE_RECORDS + RECORDS)) return false;
  if (number < graph.count) put32(nodeAt(graph, number).item, number);
  if (!nameRemove(set + SET_NAMES, element)) return false;
  if (!undoReserve(RECORDS)) return false;
  dropAttributes(set, element);
  countText(set, -<i32>elementNameLength(element));
  undoFree(element);
  return true;
}

function dropAttributes(set: u32, element: u32): void {
  const old = load<u32>(element, ELEMENT_ATTRIBUTES);
  if (old == 0) return;
  countText(set, -load<i32>(old));
  undoFree(old);
  put32(element + ELEMENT_ATTRIBUTES, 0);
  put32(set + SET_ATTRIBUTES, load<u32>(set, SET_ATTRIBUTES) - 1);
}

/** Gives an element attributes, or none if they are empty; false when out of memory. */
export function setAttributes(
  set: u32,
  element: u32,
  ptr: u32,
  length: u32,
): bool {
  if (!undoReserve(RECORDS)) return false;
  let block: u32 = 0;
  if (length != 0) {
    block = undoAlloc(4 + length);
    if (block == 0) return false;
    store<u32>(block, length);
    memory.copy(block + 4, ptr, length);
  }
  dropAttributes(set, element);
  if (block == 0) return true;
  put32(element + ELEMENT_ATTRIBUTES, block);
  countText(set, <i32>length);
  put32(set + SET_ATTRIBUTES, load<u32>(set, SET_ATTRIBUTES) + 1);
  return true;
}
