/**
 * The index of one vector field in a segment. It is an HNSW graph (asm/structures/hnsw) whose
 * nodes hold codes (code.ts), and whose items are document numbers. An *unlinked* index only
 * uses the graph's storage, and is scanned. In a sealed segment, the nodes and `firsts` are
 * arrays in its pages, and the `layers` of a node are a reference.
 *
 * The nodes of a document form a singly linked list. It begins in `firsts`, and
 * continues in the word of each node that vector sets use for `length`.
 *
 *   firsts    u32 for each document: the number of a node, or NO_NODE
 *   scratch   +0 the components as TypeScript has written them, with room for f64
 *             then two padded vectors (exact.ts), then a code, then the query's wide code
 *
 * A mutable field owns both blocks. `scratch` holds nothing across a yield.
 */
import {
  Graph,
  layerBytes,
  Node,
  NODE_LINKS,
  nodeAt,
  NO_NODE,
  vectorOf,
} from "../../structures/hnsw/layout";
import { Pages, RECORD_PAGE_BYTES } from "../pages";
import { padded } from "./exact";

@unmanaged
export class Field extends Graph {
  /** The dimension of the vectors. To the graph, each byte of a code is a dimension. */
  components: u32;
  /** The type of a component, and the metric (exact.ts). */
  component: u32;
  metric: u32;
  /** The candidates that an insertion considers; 0 if the index is unlinked. */
  efConstruction: u32;
  firsts: u32;
  /** The number of documents that `firsts` has room for. */
  idCount: u32;
  scratch: u32;
  /** The number of nodes ever added, which seeds the level of the next. */
  addedCount: u32;
  /** The number of documents that have a node. */
  documentCount: u32;
  /** The array of a sealed field's nodes, with `1 << chunkBits` in a page. */
  nodes: u32;
  /** The last traversal of a query follows no links from this many of its farthest candidates. */
  spareCount: u32;
}

/** The nodes in a page of a sealed field, as a power of two. */
export function nodePageShift(field: Field): u32 {
  return 31 - clz(RECORD_PAGE_BYTES / field.nodeBytes | 1);
}

// @ts-ignore: decorator
@global @inline
export function pagedNodeAt(graph: Graph, number: u32): Node {
  const nodes = changetype<Field>(graph).nodes;
  return changetype<Node>(changetype<Pages>(graph.pages).item(nodes, number, graph.nodeBytes, graph.chunkBits));
}

// @ts-ignore: decorator
@global
export function pagedLinksOf(graph: Graph, number: u32, layer: u32, isToChange: bool): u32 {
  if (isToChange) unreachable();
  const node = pagedNodeAt(graph, number);
  if (layer == 0) return changetype<u32>(node) + NODE_LINKS;
  return changetype<Pages>(graph.pages).at(node.layers) + (layer - 1) * layerBytes(graph);
}

/** The parts of `scratch`. */
export const INPUT: u32 = 0;
export const QUERY: u32 = 1;
export const VECTOR: u32 = 2;
export const CODE: u32 = 3;

/** The address of the query's wide code (code.ts), which follows CODE. */
export function wideQueryAt(field: Field): u32 {
  return scratchAt(field, CODE) + field.vectorBytes;
}

export function scratchAt(field: Field, part: u32): u32 {
  return field.scratch + part * (padded(field.components) << 3);
}

// @ts-ignore: decorator
@inline
export function codeOf(field: Field, number: u32): u32 {
  return vectorOf(field, nodeAt(field, number));
}

/** The address of the word with the first node of a document below `idCount`. */
// @ts-ignore: decorator
@inline
export function firstSlot(field: Field, id: u32): u32 {
  return field.pages == 0 ? field.firsts + (id << 2) : changetype<Pages>(field.pages).item(field.firsts, id, 4);
}

/** The address of the word with the node that follows this one in its document. */
// @ts-ignore: decorator
@inline
export function nextSlot(field: Field, number: u32): u32 {
  return changetype<u32>(nodeAt(field, number)) + <u32>offsetof<Node>("length");
}

// @ts-ignore: decorator
@inline
export function firstNode(field: Field, id: u32): u32 {
  return id < field.idCount ? load<u32>(firstSlot(field, id)) : NO_NODE;
}
