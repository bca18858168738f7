/** Values of type vectorset: what values of every type have to offer (types/table.ts). */
import { allocCopy } from "../../base/blocks";
import { free, usableSize } from "../../base/memory";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import {
  leafAfter,
  leafElement,
  nodeCount,
  treeBytes,
  treeFirst,
  treeFreeLeaves,
  treeFreeRest,
} from "../../structures/btree";
import { NO_NODE, nodeAt } from "../../structures/hnsw/layout";
import { graphBytes, graphCopy, graphFreeLast } from "../../structures/hnsw/nodes";
import {
  ELEMENT_ATTRIBUTES,
  graphOf,
  SET_ATTRIBUTES,
  SET_INPUT,
  SET_LEAF,
  SET_MATRIX,
  SET_NAMES,
  SET_TEXT_BYTES,
  setCount,
} from "./layout";
import { nameAdd } from "./names";
import { isPaged, setFree, setNew } from "./vector_set";

/** Of a large set, so many elements stand for all when it is measured. */
const MEASURED_MAX: u32 = 256;

/** Bytes of all blocks; about, if there are many elements. */
export function vectorSetUsage(set: u32): f64 {
  const graph = graphOf(set);
  const count = setCount(set);
  const seen = min<u32>(count, MEASURED_MAX);
  let bytes: f64 = 0;
  for (let i: u32 = 0; i < seen; i++) {
    const node = nodeAt(graph, i);
    const element = node.item;
    bytes += <f64>(usableSize(element) + sizeOf(node.layers) +
      sizeOf(load<u32>(element, ELEMENT_ATTRIBUTES)));
  }
  if (seen != 0) bytes *= <f64>count / <f64>seen;
  return Math.round(bytes) + treeBytes(load<u32>(set, SET_NAMES)) +
    graphBytes(graph) + <f64>(usableSize(set) + sizeOf(load<u32>(set, SET_MATRIX)));
}

// @ts-ignore: decorator
@inline
function sizeOf(block: u32): u32 {
  return block == 0 ? 0 : usableSize(block);
}

// -------------------------------------------------------------------- copying

/** The copy's node has an element and attributes of its own; false when out of memory. */
function copyElement(element: u32, copy: u32): bool {
  const own = allocCopy(element, usableSize(element));
  if (own == 0) return false;
  nodeAt(graphOf(copy), load<u32>(element)).item = own;
  const attributes = load<u32>(element, ELEMENT_ATTRIBUTES);
  if (attributes != 0) {
    const block = allocCopy(attributes, 4 + load<u32>(attributes));
    store<u32>(own, block, ELEMENT_ATTRIBUTES);
    if (block == 0) return false;
  }
  return nameAdd(copy + SET_NAMES, own);
}

/** Copies the elements of nodes that the copy has; false when out of memory. */
function copyElements(set: u32, copy: u32): bool {
  for (let leaf = treeFirst(load<u32>(set, SET_NAMES)); leaf != 0;) {
    const names = nodeCount(leaf);
    for (let i: u32 = 0; i < names; i++) {
      if (!copyElement(leafElement(leaf, i), copy)) return false;
    }
    leaf = leafAfter(leaf);
  }
  return true;
}

function copyMatrix(set: u32, copy: u32): bool {
  const matrix = load<u32>(set, SET_MATRIX);
  if (matrix == 0) return true;
  const block = allocCopy(matrix, usableSize(matrix));
  store<u32>(copy, block, SET_MATRIX);
  return block != 0;
}

/** A set with the settings of another and no nodes, for a head or 0; 0 when out of memory. */
export function setLike(set: u32, pages: u32): u32 {
  const graph = graphOf(set);
  const copy = setNew(graph.dimension, graph.quantisation, graph.m, load<u32>(set, SET_INPUT), pages);
  if (copy == 0) return 0;
  store<u32>(copy, load<u32>(set, SET_ATTRIBUTES), SET_ATTRIBUTES);
  store<u64>(copy, load<u64>(set, SET_TEXT_BYTES), SET_TEXT_BYTES);
  if (copyMatrix(set, copy)) return copy;
  vectorSetFreeSome(copy, NO_NODE);
  return 0;
}

/** A deep copy; 0 when out of memory. */
export function vectorSetCopy(set: u32): u32 {
  const wasOpen = undoSuspend();
  let copy = setLike(set, 0);
  if (copy != 0 && !(graphCopy(graphOf(set), graphOf(copy)) && copyElements(set, copy))) {
    while (vectorSetFreeSome(copy, NO_NODE));
    copy = 0;
  }
  undoResume(wasOpen);
  return copy;
}

// -------------------------------------------------------------------- freeing

function freeElement(element: u32): void {
  if (element != 0) free(load<u32>(element, ELEMENT_ATTRIBUTES));
  free(element);
}

/** Frees about `limit` elements; true while more remain. */
export function vectorSetFreeSome(set: u32, limit: u32): bool {
  const graph = graphOf(set);
  if (isPaged(set)) {
    setFree(set);
    return false;
  }
  const left = graph.count - min<u32>(graph.count, limit);
  while (graph.count > left) freeElement(graphFreeLast(graph));
  if (left != 0) return true;
  return freeNames(set, limit);
}

/** Frees about `limit` leaves, and all the rest with the last. */
function freeNames(set: u32, limit: u32): bool {
  const root = load<u32>(set, SET_NAMES);
  const leaf = treeFreeLeaves(root, load<u32>(set, SET_LEAF), limit);
  store<u32>(set, leaf, SET_LEAF);
  if (leafAfter(leaf) != 0) return true;
  treeFreeRest(root, leaf);
  setFree(set);
  return false;
}
