/**
 * Vectors: the form in which a graph stores them, and how far two are apart. All sums
 * are made in the order in which Redis makes them without vector instructions, so
 * that short vectors have the same scores to the last bit.
 *
 * The distance is 1 less the cosine of the angle: 0 to 2, or a little beyond that by
 * rounding where vectors are not quantised.
 *
 * A module with a stored form of its own defines the global function `ownDistance`,
 * which replaces these distances when it is compiled. It may define `ownPrefetch`, and
 * the three `ownQuery` functions for a faster form of a query (asm/search/vector/code.ts).
 */
import { bytesEqual } from "../../base/bytes";
import {
  Graph,
  Node,
  nodeAt,
  plainBytes,
  VECTOR_BIN,
  VECTOR_F32,
  VECTOR_Q8,
  vectorOf,
} from "./layout";

/** Shorter vectors are not worth four sums at a time. */
const SHORT: u32 = 16;
const LONG: u32 = 32;
const STEPS: f32 = 127;

/** A vector outside the graph, in memory of the caller's. */
@unmanaged
export class Vector {
  /** The address of the components: room for an f32 each, in whole 16 bytes. */
  data: u32;
  /** The length before normalising, as in `Node`. */
  length: f32;
  /** The greatest component, as in `Node`. */
  range: f32;
}

// ------------------------------------------------------------ bringing to form

/** Length of the vector at `data`, which has length 1 then; 1 if it is 0. */
function normalise(data: u32, dimension: u32): f32 {
  let sum: f32 = 0;
  const end = data + (dimension << 2);
  let at = data;
  for (; at + 12 < end; at += 16) {
    const a = load<f32>(at);
    const b = load<f32>(at, 4);
    const c = load<f32>(at, 8);
    const d = load<f32>(at, 12);
    sum += a * a + b * b + c * c + d * d;
  }
  for (; at < end; at += 4) sum += load<f32>(at) * load<f32>(at);
  if (sum == 0) return 1;
  const length = Mathf.sqrt(sum);
  for (at = data; at < end; at += 4) store<f32>(at, load<f32>(at) / length);
  return length;
}

/** Makes 8 bits of each component at `data`; returns the greatest. */
function quantise8(data: u32, dimension: u32): f32 {
  let greatest: f32 = 0;
  for (let i: u32 = 0; i < dimension; i++) {
    const size = Mathf.abs(load<f32>(data + (i << 2)));
    if (size > greatest) greatest = size;
  }
  const scale: f32 = greatest == 0 ? 0 : STEPS / greatest;
  for (let i: u32 = 0; i < dimension; i++) {
    const value = <f64>(load<f32>(data + (i << 2)) * scale);
    // Halves away from zero; what is no number is 0.
    const size = Math.floor(Math.abs(value) + 0.5);
    const steps = size <= 127 ? <i32>size : 0;
    store<i8>(data + i, <i8>(value < 0 ? -steps : steps));
  }
  return greatest;
}

/** Makes one bit of each component at `data`: whether it is above 0. */
function quantiseBits(data: u32, dimension: u32): void {
  for (let i: u32 = 0; i < dimension; i += 64) {
    const end = min<u32>(dimension, i + 64);
    let bits: u64 = 0;
    for (let j = i; j < end; j++) {
      if (load<f32>(data + (j << 2)) > 0) bits |= <u64>1 << <u64>(j - i);
    }
    store<u64>(data + (i >> 3), bits);
  }
}

/** Turns a vector of f32 components into the form that a graph stores, in place. */
export function vectorEncode(graph: Graph, vector: Vector): void {
  const data = vector.data;
  const dimension = graph.dimension;
  const quantisation = graph.quantisation;
  vector.length = normalise(data, dimension);
  vector.range = quantisation == VECTOR_Q8 ? quantise8(data, dimension) : 0;
  if (quantisation == VECTOR_BIN) quantiseBits(data, dimension);
  const bytes = plainBytes(graph);
  memory.fill(data + bytes, 0, graph.vectorBytes - bytes);
}

/** Writes an encoded vector into a node; the undo log does not record this. */
export function vectorStore(graph: Graph, node: Node, vector: Vector): void {
  node.length = vector.length;
  node.range = vector.range;
  memory.copy(vectorOf(graph, node), vector.data, graph.vectorBytes);
}

/** Whether a node has this encoded vector. */
export function vectorIsStored(graph: Graph, node: Node, vector: Vector): bool {
  return vector.length == node.length && vector.range == node.range &&
    memory.compare(vector.data, vectorOf(graph, node), graph.vectorBytes) == 0;
}

/** Whether two nodes have the same stored vector, and so the same distance from any other. */
export function areDuplicates(graph: Graph, one: u32, other: u32): bool {
  const a = nodeAt(graph, one);
  const b = nodeAt(graph, other);
  return bytesEqual(vectorOf(graph, a), vectorOf(graph, b), graph.vectorBytes) &&
    (isDefined(ownDistance) || a.range == b.range);
}

/** A component of a node's vector as it was given, as far as that is still known. */
export function componentAt(graph: Graph, node: Node, index: u32): f32 {
  const vector = vectorOf(graph, node);
  if (graph.quantisation == VECTOR_F32) {
    return load<f32>(vector + (index << 2)) * node.length;
  }
  if (graph.quantisation == VECTOR_Q8) {
    return <f32><i32>load<i8>(vector + index) * node.range / STEPS * node.length;
  }
  const bits = load<u64>(vector + (index >> 6 << 3));
  return bits >> <u64>(index & 63) & 1 ? 1 : -1;
}

// ------------------------------------------------------------------- distances

/** A distance that is no number is as far as can be. */
// @ts-ignore: decorator
@inline
function numberOf(distance: f32): f32 {
  return distance == distance ? distance : 2;
}

function shortProduct(graph: Graph, a: u32, b: u32): f32 {
  let even: f32 = 0;
  let odd: f32 = 0;
  const end = a + (graph.dimension << 2);
  for (; a + 28 < end; a += 32, b += 32) {
    even += load<f32>(a) * load<f32>(b) + load<f32>(a, 4) * load<f32>(b, 4) +
      load<f32>(a, 8) * load<f32>(b, 8) + load<f32>(a, 12) * load<f32>(b, 12);
    odd += load<f32>(a, 16) * load<f32>(b, 16) +
      load<f32>(a, 20) * load<f32>(b, 20) +
      load<f32>(a, 24) * load<f32>(b, 24) +
      load<f32>(a, 28) * load<f32>(b, 28);
  }
  for (; a < end; a += 4, b += 4) even += load<f32>(a) * load<f32>(b);
  return even + odd;
}

// @ts-ignore: decorator
@inline
function product(graph: Graph, a: u32, b: u32): f32 {
  if (graph.dimension < SHORT) return shortProduct(graph, a, b);
  let x = f32x4.splat(0);
  let y = f32x4.splat(0);
  const end = a + graph.vectorBytes;
  for (; a + 16 < end; a += 32, b += 32) {
    x = f32x4.add(x, f32x4.mul(v128.load(a), v128.load(b)));
    y = f32x4.add(y, f32x4.mul(v128.load(a, 16), v128.load(b, 16)));
  }
  if (a < end) x = f32x4.add(x, f32x4.mul(v128.load(a), v128.load(b)));
  x = f32x4.add(x, y);
  return f32x4.extract_lane(x, 0) + f32x4.extract_lane(x, 1) +
    (f32x4.extract_lane(x, 2) + f32x4.extract_lane(x, 3));
}

// @ts-ignore: decorator
@inline
function product8(graph: Graph, a: u32, b: u32): i32 {
  let x = i32x4.splat(0);
  let y = i32x4.splat(0);
  for (const end = a + graph.vectorBytes; a < end; a += 16, b += 16) {
    x = i32x4.add(
      x,
      i32x4.dot_i16x8_s(v128.load_ext<i8>(a), v128.load_ext<i8>(b)),
    );
    y = i32x4.add(
      y,
      i32x4.dot_i16x8_s(v128.load_ext<i8>(a, 8), v128.load_ext<i8>(b, 8)),
    );
  }
  x = i32x4.add(x, y);
  return i32x4.extract_lane(x, 0) + i32x4.extract_lane(x, 1) +
    (i32x4.extract_lane(x, 2) + i32x4.extract_lane(x, 3));
}

// @ts-ignore: decorator
@inline
function differing(graph: Graph, a: u32, b: u32): u32 {
  let bits: u64 = 0;
  for (const end = a + graph.vectorBytes; a < end; a += 16, b += 16) {
    bits += popcnt(load<u64>(a) ^ load<u64>(b)) +
      popcnt(load<u64>(a, 8) ^ load<u64>(b, 8));
  }
  return <u32>bits;
}

/** Distance of two vectors in stored form. */
// @ts-ignore: decorator
@inline
export function distanceOf(
  graph: Graph,
  a: u32,
  rangeA: f32,
  b: u32,
  rangeB: f32,
): f32 {
  if (isDefined(ownDistance)) return ownDistance(graph, a, b);
  if (graph.quantisation == VECTOR_Q8) {
    if (rangeA == 0 || rangeB == 0) return 1;
    const scale = rangeA / STEPS * (rangeB / STEPS);
    const cosine = product8(graph, a, b);
    // Redis rounds once where it has instructions for that, as it has for long vectors.
    const one: f32 = 1;
    const result: f32 = graph.dimension < LONG
      ? one - <f32>cosine * scale
      : <f32>(1.0 - <f64>cosine * <f64>scale);
    return numberOf(Mathf.max(0, Mathf.min(2, result)));
  }
  if (graph.quantisation == VECTOR_F32) return numberOf(1 - product(graph, a, b));
  return <f32>differing(graph, a, b) * 2 / <f32>graph.dimension;
}

/** Distance of two nodes. */
export function distanceBetween(graph: Graph, one: u32, other: u32): f32 {
  const a = nodeAt(graph, one);
  const b = nodeAt(graph, other);
  return distanceOf(graph, vectorOf(graph, a), a.range, vectorOf(graph, b), b.range);
}
