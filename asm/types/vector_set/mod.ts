/** Values of type vectorset: what values of every type have to offer (types/value.ts). */
import { alloc, free, usableSize } from "../../base/memory";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import {
  leafAfter,
  leafElement,
  nodeCount,
  treeBytes,
  treeFirst,
  treeFreeInner,
} from "../../structures/btree";
import {
  ELEMENT_ATTRIBUTES,
  layerBytes,
  nodeAt,
  nodeElement,
  nodeLevel,
  NODE_LAYERS,
  NO_NODE,
  setCount,
  SET_ATTRIBUTES,
  SET_CHUNKS,
  SET_CHUNK_BITS,
  SET_COUNT,
  SET_DIMENSION,
  SET_ENTRY,
  SET_INPUT,
  SET_LEAF,
  SET_M,
  SET_MARKS,
  SET_MATRIX,
  SET_NAMES,
  SET_QUANTISATION,
  SET_ROOM,
  use,
} from "../../structures/hnsw/layout";
import { nameAdd } from "./names";
import { copyChunks } from "../../structures/hnsw/nodes";
import { setGone, setNew } from "./vector_set";

/** Of a large set, so many elements stand for all when it is measured. */
const MEASURED_MAX: u32 = 256;

export function vectorSetLength(ptr: u32): u32 {
  return setCount(ptr);
}

/** Bytes of all blocks; about, if there are many elements. */
export function vectorSetUsage(set: u32): f64 {
  use(set);
  const count = setCount(set);
  const seen = min<u32>(count, MEASURED_MAX);
  let bytes: f64 = 0;
  for (let i: u32 = 0; i < seen; i++) {
    const node = nodeAt(i);
    const element = nodeElement(node);
    bytes += <f64>(usableSize(element) + sizeOf(load<u32>(node, NODE_LAYERS)) +
      sizeOf(load<u32>(element, ELEMENT_ATTRIBUTES)));
  }
  if (seen != 0) bytes *= <f64>count / <f64>seen;
  const chunks = load<u32>(set, SET_CHUNKS);
  const room = load<u32>(set, SET_ROOM);
  const chunkBits = load<u32>(set, SET_CHUNK_BITS);
  const chunkCount = room + (1 << chunkBits) - 1 >> chunkBits;
  bytes += <f64>usableSize(load<u32>(chunks)) * <f64>chunkCount;
  return Math.round(bytes) + treeBytes(load<u32>(set, SET_NAMES)) +
    <f64>(usableSize(set) + usableSize(chunks) +
      usableSize(load<u32>(set, SET_MARKS)) + sizeOf(load<u32>(set, SET_MATRIX)));
}

// @ts-ignore: decorator
@inline
function sizeOf(block: u32): u32 {
  return block == 0 ? 0 : usableSize(block);
}

// -------------------------------------------------------------------- copying

/** A block with the same bytes; 0 when out of memory. */
function copyBlock(block: u32, bytes: u32): u32 {
  const copy = alloc(bytes);
  if (copy != 0) memory.copy(copy, block, bytes);
  return copy;
}

/** The copy of a node has an element, attributes and layers of its own; false when out of memory. */
function copyNode(node: u32, copy: u32): bool {
  const element = nodeElement(node);
  const own = copyBlock(element, usableSize(element));
  if (own == 0) return false;
  store<u32>(copy, own);
  store<u32>(own, 0, ELEMENT_ATTRIBUTES);
  const attributes = load<u32>(element, ELEMENT_ATTRIBUTES);
  if (attributes != 0) {
    const block = copyBlock(attributes, 4 + load<u32>(attributes));
    if (block == 0) return false;
    store<u32>(own, block, ELEMENT_ATTRIBUTES);
  }
  const level = nodeLevel(node);
  if (level == 0) return true;
  const layers = copyBlock(load<u32>(node, NODE_LAYERS), level * layerBytes());
  store<u32>(copy, layers, NODE_LAYERS);
  return layers != 0;
}

/** Copies nodes, which the copy has, and their names; false when out of memory. */
function copyElements(set: u32, copy: u32): bool {
  const count = setCount(set);
  use(copy);
  for (let i: u32 = 0; i < count; i++) {
    const node = nodeAt(i);
    store<u32>(node, 0);
    store<u32>(node, 0, NODE_LAYERS);
  }
  store<u32>(copy, count, SET_COUNT);
  for (let leaf = treeFirst(load<u32>(set, SET_NAMES)); leaf != 0;) {
    const names = nodeCount(leaf);
    for (let i: u32 = 0; i < names; i++) {
      const number = load<u32>(leafElement(leaf, i));
      use(set);
      const node = nodeAt(number);
      use(copy);
      const own = nodeAt(number);
      if (!copyNode(node, own)) return false;
      if (!nameAdd(copy + SET_NAMES, nodeElement(own))) return false;
    }
    leaf = leafAfter(leaf);
  }
  return true;
}

function copyMatrix(set: u32, copy: u32): bool {
  const matrix = load<u32>(set, SET_MATRIX);
  if (matrix == 0) return true;
  const block = copyBlock(matrix, usableSize(matrix));
  store<u32>(copy, block, SET_MATRIX);
  return block != 0;
}

/** A deep copy; 0 when out of memory. */
export function vectorSetCopy(set: u32): u32 {
  const wasOpen = undoSuspend();
  let copy = setNew(
    load<u32>(set, SET_DIMENSION),
    load<u32>(set, SET_QUANTISATION),
    load<u32>(set, SET_M),
    load<u32>(set, SET_INPUT),
  );
  if (copy != 0) {
    store<u32>(copy, load<u32>(set, SET_ENTRY), SET_ENTRY);
    store<u32>(copy, load<u32>(set, SET_ATTRIBUTES), SET_ATTRIBUTES);
    if (
      !copyMatrix(set, copy) || !copyChunks(set, copy) ||
      !copyElements(set, copy)
    ) {
      while (vectorSetFreeSome(copy, NO_NODE));
      copy = 0;
    }
  }
  undoResume(wasOpen);
  return copy;
}

// -------------------------------------------------------------------- freeing

function freeNode(node: u32): void {
  const element = nodeElement(node);
  if (element != 0) free(load<u32>(element, ELEMENT_ATTRIBUTES));
  free(element);
  free(load<u32>(node, NODE_LAYERS));
}

/** Frees about `limit` elements; true while more remain. */
export function vectorSetFreeSome(set: u32, limit: u32): bool {
  use(set);
  const count = setCount(set);
  const left = count - min<u32>(count, limit);
  for (let i = count; i > left; i--) freeNode(nodeAt(i - 1));
  store<u32>(set, left, SET_COUNT);
  if (left != 0) return true;
  return freeNames(set, limit);
}

/** Frees about `limit` leaves, and all the rest with the last. */
function freeNames(set: u32, limit: u32): bool {
  const root = load<u32>(set, SET_NAMES);
  let leaf = load<u32>(set, SET_LEAF);
  if (leaf == 0) leaf = treeFirst(root);
  for (let i: u32 = 0; leafAfter(leaf) != 0; i++) {
    const after = leafAfter(leaf);
    if (i == limit) {
      store<u32>(set, leaf, SET_LEAF);
      return true;
    }
    free(leaf);
    leaf = after;
  }
  // The root is the leaf itself, unless there are inner nodes.
  if (root != leaf) treeFreeInner(root);
  free(leaf);
  const chunks = load<u32>(set, SET_CHUNKS);
  const room = load<u32>(set, SET_ROOM);
  const chunkBits = load<u32>(set, SET_CHUNK_BITS);
  for (let at: u32 = 0; at < room; at += 1 << chunkBits) {
    free(load<u32>(chunks + (at >> chunkBits << 2)));
  }
  free(chunks);
  free(load<u32>(set, SET_MARKS));
  free(load<u32>(set, SET_MATRIX));
  free(set);
  setGone();
  return false;
}
