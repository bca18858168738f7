/**
 * Vector sets as RDB: the value of a module, as Redis 8 writes it
 * (docs/internals/formats/rdb.md), but for what its nodes know of their longest links, which it
 * works out itself.
 */
import { entryRest } from "../../paged/layout";
import { MODULE_STRING } from "../../rdb/layout";
import { putModuleBytes, putModuleEnd, putModuleId, putModuleString, putModuleUnsigned } from "../../rdb/module_value";
import { putLength, putRaw, rdbOutLength } from "../../rdb/out";
import { goOnAt, PIECE_BYTES, place } from "../../rewrite/progress";
import { Graph, linkAt, linksOf, linksRoom, nodeAt, plainBytes, vectorOf } from "../../structures/hnsw/layout";
import { matrixValue } from "./given";
import { graphOf, SET_ATTRIBUTES, SET_INPUT, SET_MATRIX, setCount } from "./layout";
import { attributesAt, nameAt, shownLength } from "./vector_set";

/** The name of the module type, and the version of its encoding. */
export const VECTOR_SET_MODULE: string = "vectorset";
export const VECTOR_SET_VERSION: u32 = 0;

/** Flags of a vector set: parts that it has. */
export const VECTORS_HAVE_MATRIX: u32 = 1;
export const VECTORS_HAVE_ATTRIBUTES: u32 = 2;

const VALUE: u32 = <u32>memory.data(4, 4);

/** The matrix of the projection, row by row. */
function putMatrix(set: u32, input: u32): void {
  const dimension = graphOf(set).dimension;
  const matrix = load<u32>(set, SET_MATRIX);
  putModuleUnsigned(input);
  if (matrix != 0) return putModuleBytes(matrix, input * dimension << 2);
  putLength(MODULE_STRING);
  putLength(input * dimension << 2);
  for (let row: u32 = 0; row < dimension; row++) {
    for (let column: u32 = 0; column < input; column++) {
      store<f32>(VALUE, matrixValue(input, row, column));
      putRaw(VALUE, 4);
    }
  }
}

/** ID, layers with their links, and what the vector was before it was brought to form. */
function putNode(graph: Graph, number: u32): void {
  const node = nodeAt(graph, number);
  const level = node.level;
  const form = <u64>reinterpret<u32>(node.range) << 32 | <u64>reinterpret<u32>(node.length);
  let count: u32 = 3 + 2 * (level + 1);
  for (let layer: u32 = 0; layer <= level; layer++) {
    count += load<u32>(linksOf(graph, number, layer));
  }
  putModuleUnsigned(count);
  putModuleUnsigned(number + 1);
  putModuleUnsigned(level);
  for (let layer: u32 = 0; layer <= level; layer++) {
    const links = linksOf(graph, number, layer);
    const linked = load<u32>(links);
    putModuleUnsigned(linked);
    putModuleUnsigned(linksRoom(graph, layer));
    for (let i: u32 = 0; i < linked; i++) putModuleUnsigned(linkAt(links, i) + 1);
  }
  putModuleUnsigned(form);
}

export function encodeVectorSet(set: u32): void {
  encodeHead(set);
  for (let i: u32 = 0; i < setCount(set); i++) encodeElement(set, i);
  putModuleEnd();
}

/** Writes the next piece, from the element `place` on; true while more remain. */
export function encodePiece(entry: u32, _rdbType: u32): bool {
  const set = entryRest(entry);
  const start = rdbOutLength();
  let next = place;
  if (next == 0) encodeHead(set);
  do encodeElement(set, next++);
  while (next < setCount(set) && rdbOutLength() - start < PIECE_BYTES);
  goOnAt(0, next);
  if (next == setCount(set)) putModuleEnd();
  return next < setCount(set);
}

/** Writes what stands before the elements. */
export function encodeHead(set: u32): void {
  const graph = graphOf(set);
  const count = setCount(set);
  const input = load<u32>(set, SET_INPUT);
  const hasAttributes = load<u32>(set, SET_ATTRIBUTES) != 0;
  putModuleId(VECTOR_SET_MODULE, VECTOR_SET_VERSION);
  putModuleUnsigned(graph.dimension);
  putModuleUnsigned(count);
  putModuleUnsigned(<u32>graph.quantisation | <u32>graph.m << 8);
  putModuleUnsigned(
    (input != 0 ? VECTORS_HAVE_MATRIX : 0) |
      (hasAttributes ? VECTORS_HAVE_ATTRIBUTES : 0),
  );
  if (input != 0) putMatrix(set, input);
}

/** Writes the element of a node. */
function encodeElement(set: u32, number: u32): void {
  const graph = graphOf(set);
  putModuleString(nameAt(set, number), shownLength);
  if (load<u32>(set, SET_ATTRIBUTES) != 0) putModuleString(attributesAt(set, number), shownLength);
  putModuleBytes(vectorOf(graph, nodeAt(graph, number)), plainBytes(graph));
  putNode(graph, number);
}
