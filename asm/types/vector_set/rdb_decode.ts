/**
 * Vector sets from RDB: the value of a module, as Redis 8 writes it. The value is read
 * twice: first elements and vectors, then the links, when all nodes are known.
 */
import { alloc, free } from "../../base/memory";
import {
  bufferData,
  bufferDelete,
  bufferNew,
  bufferReserve,
  bufferTake,
} from "../../base/buffer";
import { siphash } from "../../base/siphash";
import { graphMend } from "../../structures/hnsw/graph";
import {
  DIMENSION_MAX,
  Graph,
  isMarked,
  LEVEL_MAX,
  M_MAX,
  M_MIN,
  markNode,
  marksClear,
  NO_NODE,
  nodeAt,
  plainBytes,
  VECTOR_BIN,
  vectorOf,
} from "../../structures/hnsw/layout";
import { hasRoom, link, linksBegin } from "../../structures/hnsw/links";
import { nodeNew } from "../../structures/hnsw/nodes";
import { matrixValue } from "./given";
import { graphOf, SET_MATRIX, setCount } from "./layout";
import { vectorSetFreeSome } from "./mod";
import { setAttributes, setFind, setName, setNew } from "./vector_set";
import {
  inputPause,
  inputResume,
  left,
  textLength,
  textPtr,
} from "../../rdb/input";
import {
  problem,
  PROBLEM_EMPTY,
  PROBLEM_MEMORY,
  PROBLEM_VECTORS,
  problemNote,
} from "../../rdb/problem";
import {
  passModuleString,
  readModuleEnd,
  readModuleString,
  readModuleUnsigned,
} from "../../rdb/module_value";
import { VECTORS_HAVE_ATTRIBUTES, VECTORS_HAVE_MATRIX } from "./rdb_encode";

/** The M of sets in files that do not tell it. */
const M_USUAL: u32 = 16;
/** Bytes that a node takes in a file at the least. */
const NODE_BYTES_MIN: u64 = 16;

// ----------------------------------------------------------------- its pieces

function readUnsigned(): u64 {
  return readModuleUnsigned(PROBLEM_VECTORS);
}

function readText(): bool {
  return readModuleString(PROBLEM_VECTORS);
}

function passText(): void {
  passModuleString(PROBLEM_VECTORS);
}

/** A number that may not be greater than `most`. */
function readUpTo(most: u64): u32 {
  const value = readUnsigned();
  if (value <= most) return <u32>value;
  problemNote(PROBLEM_VECTORS);
  return 0;
}

let hasAttributes: bool = false;

/** A set without elements, of which there are `expected`; 0 if there is a problem. */
function readSet(): u32 {
  const components = readUpTo(DIMENSION_MAX);
  expected = readUpTo(<u64>left() / NODE_BYTES_MIN);
  const settings = readUpTo(0xffffff);
  const flags = <u32>readUnsigned();
  const by = settings & 0xff;
  const m = settings >> 8 == 0 ? M_USUAL : settings >> 8;
  hasAttributes = (flags & VECTORS_HAVE_ATTRIBUTES) != 0;
  let input: u32 = 0;
  if (flags & VECTORS_HAVE_MATRIX) {
    input = readUpTo(DIMENSION_MAX);
    if (input < components || !readText()) problemNote(PROBLEM_VECTORS);
    else if (<u64>textLength != <u64>input * components << 2) {
      problemNote(PROBLEM_VECTORS);
    }
  }
  if (components == 0 || by > VECTOR_BIN || m < M_MIN || m > M_MAX) {
    problemNote(PROBLEM_VECTORS);
  }
  if (problem == 0 && expected == 0) problemNote(PROBLEM_EMPTY);
  if (problem != 0) return 0;
  const set = setNew(components, by, m, input);
  if (set == 0) problemNote(PROBLEM_MEMORY);
  else if (input != 0) keepMatrix(set, components, input);
  return set;
}

let expected: u32 = 0;

/** Keeps the matrix at `textPtr`, unless it is the usual one. */
function keepMatrix(set: u32, rows: u32, columns: u32): void {
  let at = textPtr;
  for (let row: u32 = 0; row < rows; row++) {
    for (let column: u32 = 0; column < columns; column++, at += 4) {
      if (load<f32>(at) == matrixValue(columns, row, column)) continue;
      const matrix = alloc(textLength);
      if (matrix == 0) return problemNote(PROBLEM_MEMORY);
      memory.copy(matrix, textPtr, textLength);
      store<u32>(set, matrix, SET_MATRIX);
      return;
    }
  }
}

// ----------------------------------------------------------- elements and nodes

/** IDs of the nodes, u64 each. */
let ids: u32 = 0;

/** An element without a node; 0 if there is a problem. */
function readElement(set: u32): u32 {
  if (!readText()) return 0;
  if (setFind(set, textPtr, textLength) != 0) problemNote(PROBLEM_VECTORS);
  if (problem != 0) return 0;
  const element = setName(set, textPtr, textLength);
  if (element == 0) problemNote(PROBLEM_MEMORY);
  return element;
}

/** Reads a node, passing over its links; the element is in the set already. */
function readNode(set: u32, element: u32): void {
  const graph = graphOf(set);
  const attributesAt = inputPause();
  if (hasAttributes) passText();
  if (!readText()) return;
  const bytes = plainBytes(graph);
  if (textLength != bytes) return problemNote(PROBLEM_VECTORS);
  const vector = textPtr;
  let params = readUpTo(left());
  const id = readUnsigned();
  const level = <u32>readUnsigned() & 0xff;
  if (params < 3 || level > LEVEL_MAX) return problemNote(PROBLEM_VECTORS);
  for (params -= 3; params != 0 && problem == 0; params--) readUnsigned();
  const form = readUnsigned();
  if (problem != 0) return;
  if (!bufferReserve(ids, 8) || !nodeNew(graph, element, level)) {
    return problemNote(PROBLEM_MEMORY);
  }
  store<u64>(bufferTake(ids, 8), id);
  const node = nodeAt(graph, setCount(set) - 1);
  memory.copy(vectorOf(graph, node), vector, bytes);
  memory.fill(vectorOf(graph, node) + bytes, 0, graph.vectorBytes - bytes);
  node.length = reinterpret<f32>(<u32>form);
  node.range = reinterpret<f32>(<u32>(form >> 32));
  if (hasAttributes) readAttributes(set, element, attributesAt);
}

function readAttributes(set: u32, element: u32, from: u64): void {
  const behind = inputPause();
  inputResume(from);
  if (readText() && !setAttributes(set, element, textPtr, textLength)) {
    problemNote(PROBLEM_MEMORY);
  }
  inputResume(behind);
}

// ------------------------------------------------------------------------ links

/** Numbers of nodes by the hash of their ID, NO_NODE where there is none. */
let table: u32 = 0;
let tableMask: u32 = 0;

const KEY: u32 = <u32>memory.data(24, 16);

function hashOf(a: u64, b: u64, c: u64): u64 {
  store<u64>(KEY, a);
  store<u64>(KEY, b, 8);
  store<u64>(KEY, c, 16);
  return siphash(KEY, 24);
}

// @ts-ignore: decorator
@inline
function idOf(number: u32): u64 {
  return load<u64>(bufferData(ids) + (number << 3));
}

/** Place of an ID in the table, or of none where it would stand. */
function placeOf(id: u64): u32 {
  let place = <u32>hashOf(id, 0, 0) & tableMask;
  for (;;) {
    const number = load<u32>(table + (place << 2));
    if (number == NO_NODE || idOf(number) == id) break;
    place = place + 1 & tableMask;
  }
  return place;
}

/** Makes the table of IDs; false if there is a problem. */
function indexIds(count: u32): bool {
  const size: u32 = 2 << (32 - clz(count));
  table = alloc(size << 2);
  if (table == 0) {
    problemNote(PROBLEM_MEMORY);
    return false;
  }
  memory.fill(table, 0xff, size << 2);
  tableMask = size - 1;
  for (let i: u32 = 0; i < count; i++) {
    const at = table + (placeOf(idOf(i)) << 2);
    if (load<u32>(at) != NO_NODE) {
      problemNote(PROBLEM_VECTORS);
      return false;
    }
    store<u32>(at, i);
  }
  return true;
}

/** Hashes of all links, both ways: nothing is left if each goes both ways. */
let balance: u64 = 0;

/** Links a node to one that comes before it, or notes that the other will. */
function readLink(graph: Graph, number: u32, layer: u32): void {
  const id = readUnsigned();
  if (problem != 0) return;
  const other = load<u32>(table + (placeOf(id) << 2));
  if (
    other == NO_NODE || other == number || isMarked(graph, other) ||
    nodeAt(graph, other).level < layer
  ) return problemNote(PROBLEM_VECTORS);
  markNode(graph, other);
  balance ^= hashOf(min<u32>(number, other), max<u32>(number, other), layer + 1);
  // A few nodes may have more links in Redis than they have room for here.
  if (other < number && hasRoom(graph, number, layer) && hasRoom(graph, other, layer)) {
    link(graph, number, other, layer);
  }
}

function readLinks(graph: Graph, number: u32): void {
  passText();
  if (hasAttributes) passText();
  passText();
  let params = <u32>readUnsigned() - 3;
  readUnsigned();
  const head = <u32>readUnsigned();
  const level = head & 0xff;
  // From version 1 on, a layer ends with its longest link.
  const tail: u32 = head >> 24 == 0 ? 0 : 1;
  for (let layer: u32 = 0; layer <= level && problem == 0; layer++) {
    const linked = readUpTo(params);
    readUnsigned();
    if (linked + 2 + tail > params) return problemNote(PROBLEM_VECTORS);
    params -= linked + 2 + tail;
    marksClear(graph);
    for (let i: u32 = 0; i < linked && problem == 0; i++) {
      readLink(graph, number, layer);
    }
    if (tail != 0) readUnsigned();
  }
  if (params != 0) problemNote(PROBLEM_VECTORS);
  readUnsigned();
}

function readAll(set: u32): void {
  const graph = graphOf(set);
  const start = inputPause();
  for (let i: u32 = 0; i < expected && problem == 0; i++) {
    const element = readElement(set);
    if (element != 0) readNode(set, element);
    // Elements are freed with their nodes.
    if (setCount(set) == i) free(element);
  }
  if (problem != 0 || !indexIds(expected)) return;
  inputResume(start);
  balance = 0;
  linksBegin(graph);
  for (let i: u32 = 0; i < expected && problem == 0; i++) readLinks(graph, i);
  readModuleEnd(PROBLEM_VECTORS);
  if (balance != 0) problemNote(PROBLEM_VECTORS);
  if (problem != 0) return;
  if (!graphMend(graph)) problemNote(PROBLEM_MEMORY);
}

/** A vector set, behind the ID of its type; 0 if there is a problem. No undo log may be open. */
export function decodeVectorSet(): u32 {
  const set = readSet();
  if (set == 0) return 0;
  ids = bufferNew();
  table = 0;
  if (ids == 0) problemNote(PROBLEM_MEMORY);
  else {
    if (problem == 0) readAll(set);
    bufferDelete(ids);
  }
  free(table);
  if (problem == 0) return set;
  while (vectorSetFreeSome(set, NO_NODE));
  return 0;
}
