/** Making a vector set, finding, adding and removing its elements. */
import { alloc, free } from "../../base/memory";
import { xxh64 } from "../../base/xxh64";
import {
  put32,
  undoAlloc,
  undoBytes,
  undoFree,
  undoReserve,
} from "../../keyspace/undo";
import { treeNew, TREE_RECORDS } from "../../structures/btree";
import { graphAdd, graphRemove } from "../../structures/hnsw/graph";
import {
  chunkBitsOf,
  ELEMENT_ATTRIBUTES,
  LEVEL_MAX,
  layerBytes,
  nodeAt,
  nodeBytesOf,
  NODE_LAYERS,
  NODE_LENGTH,
  NODE_LEVEL,
  NODE_LINKS,
  NODE_RANGE,
  NO_NODE,
  setCount,
  SET_ATTRIBUTES,
  SET_BYTES,
  SET_CHUNK_BITS,
  SET_COUNT,
  SET_DIMENSION,
  SET_ENTRY,
  SET_INPUT,
  SET_M,
  SET_NAMES,
  SET_NODE_BYTES,
  SET_QUANTISATION,
  SET_UID,
  use,
  vectorAt,
  vectorBytes,
} from "../../structures/hnsw/layout";
import { elementNew, nameAdd, nameFind, nameRemove } from "./names";
import { nodeRemove, nodeRoom, nodesBegin } from "../../structures/hnsw/nodes";
import { query, queryGiven, queryLength, queryRange } from "../../structures/hnsw/vector";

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
  const nodeBytes = nodeBytesOf(dimension, quantisation, m);
  store<u32>(set, NO_NODE, SET_ENTRY);
  store<u32>(set, dimension, SET_DIMENSION);
  store<u32>(set, input, SET_INPUT);
  store<u32>(set, m, SET_M);
  store<u32>(set, quantisation, SET_QUANTISATION);
  store<u32>(set, nodeBytes, SET_NODE_BYTES);
  store<u32>(set, chunkBitsOf(nodeBytes), SET_CHUNK_BITS);
  store<u32>(set, ++lastUid, SET_UID);
  const names = treeNew();
  if (names == 0 || !nodesBegin(set)) {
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
 * The highest layer of a node: above 0 for one of M. It follows from the name, so
 * that replicas, and whoever replays a log, make the same graph.
 */
function levelOf(ptr: u32, length: u32, m: u32): u32 {
  const hash = xxh64(ptr, length, 0);
  let below = u64.MAX_VALUE / m;
  let level: u32 = 0;
  while (hash < below && level < LEVEL_MAX) {
    below /= m;
    level++;
  }
  return level;
}

/** A block for the links of a node in the layers above 0, of which it has none yet. */
export function layersNew(level: u32): u32 {
  const layers = undoAlloc(level * layerBytes());
  if (layers == 0) return 0;
  for (let i: u32 = 0; i < level; i++) store<u32>(layers + i * layerBytes(), 0);
  return layers;
}

/** The vector at query is that of a node. */
function storeVector(node: u32): void {
  store<f32>(node, queryLength, NODE_LENGTH);
  store<f32>(node, queryRange, NODE_RANGE);
  memory.copy(node + vectorAt, query, vectorBytes);
}

/**
 * One more node for an element, without links; the caller writes its vector. False when
 * out of memory.
 */
export function nodeNew(set: u32, element: u32, level: u32): bool {
  if (!nodeRoom(set) || !undoReserve(RECORDS)) return false;
  let layers: u32 = 0;
  if (level != 0) {
    layers = layersNew(level);
    if (layers == 0) return false;
  }
  const number = setCount(set);
  const node = nodeAt(number);
  store<u32>(node, element);
  store<u32>(node, layers, NODE_LAYERS);
  store<u32>(node, level, NODE_LEVEL);
  store<u32>(node, 0, NODE_LINKS);
  put32(set + SET_COUNT, number + 1);
  return true;
}

/**
 * An element for the node that is made next, in the tree of names; 0 when out of
 * memory: nothing changed, unless an undo log is open.
 */
export function setName(set: u32, ptr: u32, length: u32): u32 {
  if (!undoReserve(TREE_RECORDS + RECORDS)) return 0;
  const element = elementNew(ptr, length, setCount(set));
  if (element == 0 || nameAdd(set + SET_NAMES, element)) return element;
  undoFree(element);
  return 0;
}

/**
 * Adds an element with the vector given, which is not there; 0 when out of memory:
 * an undo log must be open then.
 */
export function setAdd(set: u32, ptr: u32, length: u32, ef: u32): u32 {
  use(set);
  queryGiven();
  const number = setCount(set);
  const element = setName(set, ptr, length);
  const level = levelOf(ptr, length, load<u32>(set, SET_M));
  if (element == 0 || !nodeNew(set, element, level)) return 0;
  storeVector(nodeAt(number));
  return graphAdd(number, ef) ? element : 0;
}

/** Gives an element the vector given; false when out of memory, as `setAdd`. */
export function setReplace(set: u32, element: u32, ef: u32): bool {
  use(set);
  queryGiven();
  const number = load<u32>(element);
  const node = nodeAt(number);
  if (
    queryLength == load<f32>(node, NODE_LENGTH) &&
    queryRange == load<f32>(node, NODE_RANGE) &&
    memory.compare(query, node + vectorAt, vectorBytes) == 0
  ) return true;
  if (!graphRemove(number) || !undoReserve(RECORDS)) return false;
  if (!undoBytes(node, vectorAt + vectorBytes)) return false;
  storeVector(node);
  return graphAdd(number, ef);
}

/** Removes an element; false when out of memory, which is only so while an undo log is open. */
export function setRemove(set: u32, element: u32): bool {
  use(set);
  const number = load<u32>(element);
  if (!graphRemove(number)) return false;
  if (!undoReserve(TREE_RECORDS + RECORDS)) return false;
  if (!nameRemove(set + SET_NAMES, element)) return false;
  if (!undoReserve(RECORDS)) return false;
  dropAttributes(set, element);
  undoFree(load<u32>(nodeAt(number), NODE_LAYERS));
  undoFree(element);
  return nodeRemove(set, number);
}

function dropAttributes(set: u32, element: u32): void {
  const old = load<u32>(element, ELEMENT_ATTRIBUTES);
  if (old == 0) return;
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
  put32(set + SET_ATTRIBUTES, load<u32>(set, SET_ATTRIBUTES) + 1);
  return true;
}
