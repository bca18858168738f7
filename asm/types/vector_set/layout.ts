/**
 * Vector sets: named elements with a vector and perhaps attributes each. The vectors
 * are in an HNSW graph (structures/hnsw), where the item of a node is its element.
 *
 *   a vector set   its graph, and behind that:
 *                  +0  u32 elements by name: a tree (structures/btree.ts)
 *                  +4  u32 components of the vectors given, if they are projected; else 0
 *                  +8  u32 matrix of the projection; 0 for the usual one
 *                  +12 u32 elements with attributes
 *                  +16 u32 number of the set, as no other has it
 *                  +20 u32 while it is being freed: leaf of the tree to free next
 *                  +24 u64 bytes of all names and attributes of a whole set
 *   an element     +0  u32 number of its node   +4 u32 attributes: u32 length, bytes
 *                  +8  key header, name (structures/dict/element.ts)
 *
 * The `rest` of a paged set is such a set without a tree or elements (paged.ts).
 */
import { Graph, GRAPH_BYTES } from "../../structures/hnsw/layout";

export const SET_NAMES: u32 = GRAPH_BYTES;
export const SET_INPUT: u32 = GRAPH_BYTES + 4;
export const SET_MATRIX: u32 = GRAPH_BYTES + 8;
export const SET_ATTRIBUTES: u32 = GRAPH_BYTES + 12;
export const SET_UID: u32 = GRAPH_BYTES + 16;
export const SET_LEAF: u32 = GRAPH_BYTES + 20;
export const SET_TEXT_BYTES: u32 = GRAPH_BYTES + 24;
export const SET_BYTES: u32 = GRAPH_BYTES + 32;

export const ELEMENT_ATTRIBUTES: u32 = 4;
export const ELEMENT_NAME: u32 = 8;

// @ts-ignore: decorator
@inline
export function graphOf(set: u32): Graph {
  return changetype<Graph>(set);
}

// @ts-ignore: decorator
@inline
export function setCount(set: u32): u32 {
  return graphOf(set).count;
}
