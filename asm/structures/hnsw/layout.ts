/**
 * Vector sets: elements with a vector each, in a graph that leads to the nearest
 * ones. The graph is an HNSW, a hierarchical navigable small world (Malkov and
 * Yashunin, arXiv 1603.09320): each node is in layer 0, one of M nodes also in the
 * next layer, and so on; within a layer a node is linked to some that are near.
 *
 * Nodes are numbered from 0 without gaps, and stand by their number in chunks of
 * equal blocks. So a link is a number, a copy is a copy of the chunks, and a node
 * drawn by its number is a random one. Who is removed is replaced by the last.
 *
 *   a vector set   +0  u32 elements by name: a tree (zset/tree.ts)
 *                  +4  u32 chunks: u32 pointers
 *                  +8  u32 nodes         +12 u32 nodes that the chunks have room for
 *                  +16 u32 number of the node where searches begin
 *                  +20 u32 marks: u32 the mark last used, u8 a node
 *                  +24 u32 components of a vector
 *                  +28 u32 of those that are given, which are projected; 0 if as many
 *                  +32 u32 matrix of the projection; 0 for the usual one
 *                  +36 u32 M             +40 u32 quantisation
 *                  +44 u32 nodes with attributes
 *                  +48 u32 bytes of a node
 *                  +52 u32 nodes of a chunk, as a power of two
 *                  +56 u32 number of the set, as no other has it
 *                  +60 u32 while it is being freed: leaf of the tree to free next
 *   an element     +0  u32 number of its node   +4 u32 attributes: u32 length, bytes
 *                  +8  key header, name (structures/dict/element.ts)
 *   a node         +0  u32 element              +4 u32 layers above 0
 *                  +8  u32 highest layer
 *                  +12 f32 length of the vector that was given
 *                  +16 f32 greatest component, where those are quantised to 8 bits
 *                  +20 u32 links, u32 number of a node each, of 2 M
 *                  then the vector, from a multiple of 16
 *   layers above 0 for each, from 1 on: u32 links, u32 number of a node each, of M
 *
 * Invariants: links go both ways; no layer falls apart by what is done to it.
 */

import { usableSize } from "../../base/memory";

export const SET_NAMES: u32 = 0;
export const SET_CHUNKS: u32 = 4;
export const SET_COUNT: u32 = 8;
export const SET_ROOM: u32 = 12;
export const SET_ENTRY: u32 = 16;
export const SET_MARKS: u32 = 20;
export const SET_DIMENSION: u32 = 24;
export const SET_INPUT: u32 = 28;
export const SET_MATRIX: u32 = 32;
export const SET_M: u32 = 36;
export const SET_QUANTISATION: u32 = 40;
export const SET_ATTRIBUTES: u32 = 44;
export const SET_NODE_BYTES: u32 = 48;
export const SET_CHUNK_BITS: u32 = 52;
export const SET_UID: u32 = 56;
export const SET_LEAF: u32 = 60;
export const SET_BYTES: u32 = 64;

export const ELEMENT_ATTRIBUTES: u32 = 4;
export const ELEMENT_NAME: u32 = 8;

export const NODE_LAYERS: u32 = 4;
export const NODE_LEVEL: u32 = 8;
export const NODE_LENGTH: u32 = 12;
export const NODE_RANGE: u32 = 16;
export const NODE_LINKS: u32 = 20;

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

/** Bytes of a chunk, at most; a node may be larger. */
const CHUNK_BYTES_MAX: u32 = 1 << 20;

// The set in use. What is asked for with every node is kept here.
export let current: u32 = 0;
export let dimension: u32 = 0;
export let quantisation: u32 = 0;
export let vectorAt: u32 = 0;
/** Bytes of a vector as it is kept: with zeros up to a multiple of 16. */
export let vectorBytes: u32 = 0;
export let linksMax: u32 = 0;
let chunks: u32 = 0;
let chunkBits: u32 = 0;
let chunkMask: u32 = 0;
let nodeBytes: u32 = 0;

/** Bytes that say all of a vector in a quantisation: as Redis keeps it. */
export function plainBytes(components: u32, by: u32): u32 {
  if (by == VECTOR_F32) return components << 2;
  return by == VECTOR_Q8 ? components : components + 63 >> 6 << 3;
}

// @ts-ignore: decorator
@inline
function vectorPlace(m: u32): u32 {
  return NODE_LINKS + 4 + 8 * m + 15 & ~15;
}

/** Bytes of a node of a set like this. */
export function nodeBytesOf(components: u32, by: u32, m: u32): u32 {
  return vectorPlace(m) + (plainBytes(components, by) + 15 & ~15);
}

/** Nodes of a chunk, as a power of two. */
export function chunkBitsOf(bytes: u32): u32 {
  return bytes >= CHUNK_BYTES_MAX ? 0 : 31 - clz(CHUNK_BYTES_MAX / bytes);
}

/** Makes a set the one in use; again after it has grown. */
export function use(set: u32): void {
  const m = load<u32>(set, SET_M);
  current = set;
  dimension = load<u32>(set, SET_DIMENSION);
  quantisation = load<u32>(set, SET_QUANTISATION);
  vectorAt = vectorPlace(m);
  vectorBytes = plainBytes(dimension, quantisation) + 15 & ~15;
  linksMax = m;
  chunks = load<u32>(set, SET_CHUNKS);
  chunkBits = load<u32>(set, SET_CHUNK_BITS);
  chunkMask = (1 << chunkBits) - 1;
  nodeBytes = load<u32>(set, SET_NODE_BYTES);
}

/** The node of a number, of the set in use. */
// @ts-ignore: decorator
@inline
export function nodeAt(number: u32): u32 {
  return load<u32>(chunks + (number >> chunkBits << 2)) +
    (number & chunkMask) * nodeBytes;
}

// @ts-ignore: decorator
@inline
export function setCount(set: u32): u32 {
  return load<u32>(set, SET_COUNT);
}

// @ts-ignore: decorator
@inline
export function nodeElement(node: u32): u32 {
  return load<u32>(node);
}

// @ts-ignore: decorator
@inline
export function nodeLevel(node: u32): u32 {
  return load<u32>(node, NODE_LEVEL);
}

/** Bytes of a layer above 0. */
// @ts-ignore: decorator
@inline
export function layerBytes(): u32 {
  return 4 + 4 * linksMax;
}

/** Where the links of a node in a layer begin: with how many there are. */
// @ts-ignore: decorator
@inline
export function linksOf(node: u32, layer: u32): u32 {
  return layer == 0
    ? node + NODE_LINKS
    : load<u32>(node, NODE_LAYERS) + (layer - 1) * layerBytes();
}

/** Links that a node may have in a layer. */
// @ts-ignore: decorator
@inline
export function linksRoom(layer: u32): u32 {
  return layer == 0 ? linksMax << 1 : linksMax;
}

// @ts-ignore: decorator
@inline
export function linkAt(links: u32, index: u32): u32 {
  return load<u32>(links + (index << 2), 4);
}

// --------------------------------------------------------------------- marks

let marks: u32 = 0;
let mark: u32 = 0;

/** Takes the marks of all nodes of the set in use away. */
export function marksClear(): void {
  const block = load<u32>(current, SET_MARKS);
  mark = load<u32>(block) + 1;
  if (mark > 255) {
    memory.fill(block + 4, 0, usableSize(block) - 4);
    mark = 1;
  }
  store<u32>(block, mark);
  marks = block + 4;
}

// @ts-ignore: decorator
@inline
export function isMarked(number: u32): bool {
  return <u32>load<u8>(marks + number) == mark;
}

// @ts-ignore: decorator
@inline
export function markNode(number: u32): void {
  store<u8>(marks + number, <u8>mark);
}
