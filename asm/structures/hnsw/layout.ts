/**
 * An HNSW graph, a hierarchical navigable small world (Malkov and Yashunin, arXiv
 * 1603.09320), finds the vectors nearest to a query. Each node is in layer 0, one of
 * M nodes also in the next layer, and so on; within a layer a node is linked to some
 * that are near.
 *
 * Nodes are numbered from 0 without gaps, and are stored by number in chunks of
 * equal blocks. So a link is a number, a copy is a copy of the chunks, and a node
 * drawn by its number is a random one. The last node takes the number of a removed one.
 *
 *   a graph   +0  u32 chunks          +4  u32 count          +8  u32 room
 *             +12 u32 entry           +16 u32 marks          +20 u32 dimension
 *             +24 u32 nodeBytes       +28 u32 vectorBytes
 *             +32 u16 vectorOffset    +34 u16 m
 *             +36 u8  quantisation    +37 u8  chunkBits      +38 u8  linksFailed
 *             +40 u32 pages           +44 u32 work           +48 u32 search
 *   a node    +0  u32 item            +4  u32 layers         +8  u32 level
 *             +12 f32 length          +16 f32 range
 *             +20 links of layer 0, with room for 2 M
 *             +vectorOffset, a multiple of 16: the vector
 *   layers    links of each layer from 1 on, with room for M
 *   links     +0  u32 count           +4  u32 number of a node each
 *   marks     +0  u32 the current mark                       +4  u8 for each node
 *
 * The owner provides the GRAPH_BYTES of a graph, and owns the items. The graph owns
 * its chunks, layers and marks. Changes go through the undo log.
 *
 * The nodes of a paged graph are in pages instead of chunks. Its owner defines the global
 * functions `pagedNode…` and `pagedLinksOf`, which a module without pages lacks.
 *
 * Graphs share no state, so an operation on one may run while a search of another
 * is suspended. One graph has one set of marks, and so one traversal at a time.
 *
 * Invariants (check.ts): links go both ways, and every layer is connected.
 */

import { free, usableSize } from "../../base/memory";
import { put32 } from "../../keyspace/undo";

@unmanaged
export class Graph {
  /** The block of pointers to the chunks. */
  chunks: u32;
  /** The number of nodes. */
  count: u32;
  /** The number of nodes that the chunks have room for. */
  room: u32;
  /** The node where searches begin; NO_NODE in an empty graph. */
  entry: u32;
  /** The block that says which nodes a traversal has visited. */
  marks: u32;
  /** The number of components of a vector. */
  dimension: u32;
  nodeBytes: u32;
  /** The bytes of a stored vector, with zeros up to a multiple of 16. */
  vectorBytes: u32;
  /** The offset of the vector in a node. */
  vectorOffset: u16;
  /** The most links of a node in a layer above 0. */
  m: u16;
  /** VECTOR_F32, VECTOR_Q8 or VECTOR_BIN. */
  quantisation: u8;
  /** The number of nodes in a full chunk, as a power of two. */
  chunkBits: u8;
  /** Whether memory has run out during the current change of links (links.ts). */
  linksFailed: bool;
  /** The head of a paged graph, or 0. */
  pages: u32;
  /** A block, and the search of a paged graph, that are in use. They stay here if a page throws. */
  work: u32;
  search: u32;
}

@unmanaged
export class Node {
  /** The owner's word for the node, which the graph never interprets. */
  item: u32;
  /** The block of links in the layers above 0; 0 if there are none. */
  layers: u32;
  /** The highest layer that the node is in. */
  level: u32;
  /** The length of the vector before it was normalised. */
  length: f32;
  /** The greatest component, if the vector is quantised to 8 bits. */
  range: f32;
}

export const GRAPH_BYTES: u32 = <u32>offsetof<Graph>() + 3 & ~3;
export const NODE_LINKS: u32 = <u32>offsetof<Node>();

/** Quantisations, by Redis's numbers: none, 8 bits a component, one bit. */
export const VECTOR_F32: u32 = 0;
export const VECTOR_Q8: u32 = 1;
export const VECTOR_BIN: u32 = 2;

/** Most components of a vector. */
export const DIMENSION_MAX: u32 = 65536;
/** Bounds of M. */
export const M_MIN: u32 = 4;
export const M_MAX: u32 = 4096;
/** The highest layer a node is in. */
export const LEVEL_MAX: u32 = 16;
/** No node. */
export const NO_NODE: u32 = 0xffffffff;

/** Bytes of a stored vector without its padding: as Redis keeps it. */
export function plainBytes(graph: Graph): u32 {
  const dimension = graph.dimension;
  if (graph.quantisation == VECTOR_F32) return dimension << 2;
  return graph.quantisation == VECTOR_Q8 ? dimension : dimension + 63 >> 6 << 3;
}

/** The node of a number. It may move when a node is added or removed. */
// @ts-ignore: decorator
@inline
export function nodeAt(graph: Graph, number: u32): Node {
  if (isDefined(pagedNodeAt)) if (graph.pages != 0) return pagedNodeAt(graph, number);
  const bits = <u32>graph.chunkBits;
  const chunk = number >> bits;
  return changetype<Node>(
    load<u32>(graph.chunks + (chunk << 2)) +
      (number - (chunk << bits)) * graph.nodeBytes,
  );
}

/** The address of a node's stored vector. */
// @ts-ignore: decorator
@inline
export function vectorOf(graph: Graph, node: Node): u32 {
  return changetype<u32>(node) + <u32>graph.vectorOffset;
}

/** Bytes of a layer above 0. */
// @ts-ignore: decorator
@inline
export function layerBytes(graph: Graph): u32 {
  return 4 + 4 * <u32>graph.m;
}

/** Where the links of a node in a layer begin: with how many there are. */
// @ts-ignore: decorator
@inline
export function linksOf(graph: Graph, number: u32, layer: u32): u32 {
  if (isDefined(pagedLinksOf)) if (graph.pages != 0) return pagedLinksOf(graph, number, layer, false);
  const node = nodeAt(graph, number);
  return layer == 0
    ? changetype<u32>(node) + NODE_LINKS
    : node.layers + (layer - 1) * layerBytes(graph);
}

/** `linksOf`, to be changed with `putLink`. */
// @ts-ignore: decorator
@inline
export function linksToChange(graph: Graph, number: u32, layer: u32): u32 {
  if (isDefined(pagedLinksOf)) if (graph.pages != 0) return pagedLinksOf(graph, number, layer, true);
  return linksOf(graph, number, layer);
}

/** Changes a link or a count. The undo log has a page as a whole. */
// @ts-ignore: decorator
@inline
export function putLink(graph: Graph, address: u32, value: u32): void {
  if (graph.pages != 0) store<u32>(address, value);
  else put32(address, value);
}

/** Makes a block, or 0, the graph's `work`, and frees the one before. */
export function workHold(graph: Graph, block: u32): u32 {
  free(graph.work);
  return graph.work = block;
}

/** Links that a node may have in a layer. */
// @ts-ignore: decorator
@inline
export function linksRoom(graph: Graph, layer: u32): u32 {
  return layer == 0 ? <u32>graph.m << 1 : <u32>graph.m;
}

// @ts-ignore: decorator
@inline
export function linkAt(links: u32, index: u32): u32 {
  return load<u32>(links + (index << 2), 4);
}

// --------------------------------------------------------------------- marks

/** Begins a traversal, in which no node is marked yet; returns its mark. */
export function marksClear(graph: Graph): u32 {
  const block = graph.marks;
  let mark = load<u32>(block) + 1;
  if (mark > 255) {
    memory.fill(block + 4, 0, usableSize(block) - 4);
    mark = 1;
  }
  store<u32>(block, mark);
  return mark;
}

// @ts-ignore: decorator
@inline
export function currentMark(graph: Graph): u32 {
  return load<u32>(graph.marks);
}

// @ts-ignore: decorator
@inline
export function isMarked(graph: Graph, number: u32): bool {
  return <u32>load<u8>(graph.marks + number, 4) == currentMark(graph);
}

// @ts-ignore: decorator
@inline
export function markNode(graph: Graph, number: u32): void {
  store<u8>(graph.marks + number, <u8>currentMark(graph), 4);
}

export function unmarkNode(graph: Graph, number: u32): void {
  store<u8>(graph.marks + number, 0, 4);
}
