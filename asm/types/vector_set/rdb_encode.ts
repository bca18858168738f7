/**
 * Vector sets as RDB: the value of a module, as Redis 8 writes it
 * (docs/internals/formats/rdb.md), but for what its nodes know of their longest links, which it
 * works out itself.
 */
import { entryRest } from "../../paged/layout";
import { putModuleBytes, putModuleEnd, putModuleId, putModuleString, putModuleUnsigned } from "../../rdb/module_value";
import { rdbOutLength } from "../../rdb/out";
import { goOnAt, PIECE_BYTES, place } from "../../rewrite/progress";
import { Graph, linkAt, linksOf, linksRoom, nodeAt, plainBytes, vectorOf } from "../../structures/hnsw/layout";
import { graphOf, SET_ATTRIBUTES, SET_INPUT, setCount } from "./layout";
import {
  omitsMatrix,
  putMatrix,
  VECTOR_SET_MODULE,
  VECTOR_SET_VERSION,
  VECTORS_HAVE_ATTRIBUTES,
  VECTORS_HAVE_MATRIX,
  VERSION_WITHOUT_MATRIX,
} from "./rdb_matrix";
import { attributesAt, nameAt, shownLength } from "./vector_set";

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
  putModuleId(VECTOR_SET_MODULE, omitsMatrix(set) ? VERSION_WITHOUT_MATRIX : VECTOR_SET_VERSION);
  putModuleUnsigned(graph.dimension);
  putModuleUnsigned(count);
  putModuleUnsigned(<u32>graph.quantisation | <u32>graph.m << 8);
  putModuleUnsigned(
    (input != 0 ? VECTORS_HAVE_MATRIX : 0) |
      (hasAttributes ? VECTORS_HAVE_ATTRIBUTES : 0),
  );
  if (input == 0) return;
  putModuleUnsigned(input);
  putMatrix(set);
}

/** Writes the element of a node. */
function encodeElement(set: u32, number: u32): void {
  const graph = graphOf(set);
  putModuleString(nameAt(set, number), shownLength);
  if (load<u32>(set, SET_ATTRIBUTES) != 0) putModuleString(attributesAt(set, number), shownLength);
  putModuleBytes(vectorOf(graph, nodeAt(graph, number)), plainBytes(graph));
  putNode(graph, number);
}
