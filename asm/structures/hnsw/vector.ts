/**
 * Vectors: the one that a command gives, what of it is kept in a node, and how far
 * two are apart. All sums are made in the order in which Redis makes them without
 * vector instructions, so that short vectors have the same scores to the last bit.
 *
 * The distance is 1 less the cosine of the angle: 0 to 2, or a little beyond that by
 * rounding where vectors are not quantised.
 */
import { alloc, free, usableSize } from "../../base/memory";
import {
  dimension,
  nodeAt,
  NODE_LENGTH,
  NODE_RANGE,
  quantisation,
  VECTOR_BIN,
  VECTOR_F32,
  VECTOR_Q8,
  vectorAt,
  vectorBytes,
} from "./layout";

/** Shorter vectors are not worth four sums at a time. */
const SHORT: u32 = 16;
const LONG: u32 = 32;
const STEPS: f32 = 127;

/** The vector given, as it came, and how many components it has. */
export let given: u32 = 0;
export let givenDimension: u32 = 0;

/** The vector that distances are asked from, as a node keeps it; behind the one given. */
export let query: u32 = 0;
export let queryLength: f32 = 1;
export let queryRange: f32 = 0;

/** A larger block is given back when it is not needed. */
const KEEP_BYTES: u32 = 65536;

/** Room for a vector of so many components to be given; false when out of memory. */
export function givenRoom(components: u32): bool {
  const bytes: u32 = (components << 2) + 15 & ~15;
  const both: u32 = bytes << 1;
  const have: u32 = given == 0 ? 0 : usableSize(given);
  givenDimension = components;
  if (have < both || have > KEEP_BYTES && both <= KEEP_BYTES) {
    free(given);
    given = alloc(both);
    if (given == 0) return false;
  }
  query = given + bytes;
  return true;
}

// ------------------------------------------------------------ bringing to form

/** Length of the vector at query, which has length 1 then; 1 if it is 0. */
function normalise(): f32 {
  let sum: f32 = 0;
  const end = query + (dimension << 2);
  let at = query;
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
  for (at = query; at < end; at += 4) store<f32>(at, load<f32>(at) / length);
  return length;
}

/** Makes 8 bits of each component at query; returns the greatest. */
function quantise8(): f32 {
  let greatest: f32 = 0;
  for (let i: u32 = 0; i < dimension; i++) {
    const size = Mathf.abs(load<f32>(query + (i << 2)));
    if (size > greatest) greatest = size;
  }
  const scale: f32 = greatest == 0 ? 0 : STEPS / greatest;
  for (let i: u32 = 0; i < dimension; i++) {
    const value = <f64>(load<f32>(query + (i << 2)) * scale);
    // Halves away from zero; what is no number is 0.
    const size = Math.floor(Math.abs(value) + 0.5);
    const steps = size <= 127 ? <i32>size : 0;
    store<i8>(query + i, <i8>(value < 0 ? -steps : steps));
  }
  return greatest;
}

/** Makes one bit of each component at query: whether it is above 0. */
function quantiseBits(): void {
  for (let i: u32 = 0; i < dimension; i += 64) {
    const end = min<u32>(dimension, i + 64);
    let bits: u64 = 0;
    for (let j = i; j < end; j++) {
      if (load<f32>(query + (j << 2)) > 0) bits |= <u64>1 << <u64>(j - i);
    }
    store<u64>(query + (i >> 3), bits);
  }
}

/** Distances are from the vector given from now on; it has as many components as the set in use. */
export function queryGiven(): void {
  memory.copy(query, given, dimension << 2);
  queryLength = normalise();
  queryRange = 0;
  if (quantisation == VECTOR_Q8) queryRange = quantise8();
  else if (quantisation == VECTOR_BIN) quantiseBits();
  const bytes = quantisation == VECTOR_F32
    ? dimension << 2
    : quantisation == VECTOR_Q8
    ? dimension
    : dimension + 63 >> 6 << 3;
  memory.fill(query + bytes, 0, vectorBytes - bytes);
}

/** Distances are from a node's vector from now on; false when out of memory. */
export function queryNode(number: u32): bool {
  if (!givenRoom(dimension)) return false;
  const node = nodeAt(number);
  memory.copy(query, node + vectorAt, vectorBytes);
  queryLength = load<f32>(node, NODE_LENGTH);
  queryRange = load<f32>(node, NODE_RANGE);
  return true;
}

/** A component of a node's vector as it was given, as far as that is still known. */
export function componentAt(node: u32, index: u32): f32 {
  const vector = node + vectorAt;
  const length = load<f32>(node, NODE_LENGTH);
  if (quantisation == VECTOR_F32) return load<f32>(vector + (index << 2)) * length;
  if (quantisation == VECTOR_Q8) {
    const range = load<f32>(node, NODE_RANGE);
    return <f32><i32>load<i8>(vector + index) * range / STEPS * length;
  }
  const bits = load<u64>(vector + (index >> 6 << 3));
  return bits >> <u64>(index & 63) & 1 ? 1 : -1;
}

/** The vector given becomes that of a node; false when out of memory. */
export function giveNode(number: u32): bool {
  if (!givenRoom(dimension)) return false;
  const node = nodeAt(number);
  for (let i: u32 = 0; i < dimension; i++) {
    store<f32>(given + (i << 2), componentAt(node, i));
  }
  return true;
}

// ------------------------------------------------------------------ projecting

/**
 * A component of the usual projection from `input` to fewer components: the sign
 * is that of a Hadamard matrix.
 */
export function matrixValue(input: u32, row: u32, column: u32): f32 {
  const scale = <f32>(1 / Math.sqrt(<f64>input));
  return popcnt(row & column) & 1 ? -scale : scale;
}

/** Projects the vector given to fewer components, by a matrix or, if that is 0, the usual one. */
export function projectGiven(components: u32, matrix: u32): void {
  const input = givenDimension;
  const scale = matrixValue(input, 0, 0);
  for (let row: u32 = 0; row < components; row++) {
    let sum: f32 = 0;
    for (let column: u32 = 0; column < input; column++) {
      const factor = matrix != 0
        ? load<f32>(matrix + (row * input + column << 2))
        : popcnt(row & column) & 1
        ? -scale
        : scale;
      sum += factor * load<f32>(given + (column << 2));
    }
    store<f32>(query + (row << 2), sum);
  }
  memory.copy(given, query, components << 2);
  givenDimension = components;
}

// ------------------------------------------------------------------- distances

/** A distance that is no number is as far as can be. */
// @ts-ignore: decorator
@inline
function numberOf(distance: f32): f32 {
  return distance == distance ? distance : 2;
}

function shortProduct(a: u32, b: u32): f32 {
  let even: f32 = 0;
  let odd: f32 = 0;
  const end = a + (dimension << 2);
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

function product(a: u32, b: u32): f32 {
  if (dimension < SHORT) return shortProduct(a, b);
  let x = f32x4.splat(0);
  let y = f32x4.splat(0);
  const end = a + vectorBytes;
  for (; a + 16 < end; a += 32, b += 32) {
    x = f32x4.add(x, f32x4.mul(v128.load(a), v128.load(b)));
    y = f32x4.add(y, f32x4.mul(v128.load(a, 16), v128.load(b, 16)));
  }
  if (a < end) x = f32x4.add(x, f32x4.mul(v128.load(a), v128.load(b)));
  x = f32x4.add(x, y);
  return f32x4.extract_lane(x, 0) + f32x4.extract_lane(x, 1) +
    (f32x4.extract_lane(x, 2) + f32x4.extract_lane(x, 3));
}

function product8(a: u32, b: u32): i32 {
  let x = i32x4.splat(0);
  let y = i32x4.splat(0);
  for (const end = a + vectorBytes; a < end; a += 16, b += 16) {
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

function differing(a: u32, b: u32): u32 {
  let bits: u64 = 0;
  for (const end = a + vectorBytes; a < end; a += 16, b += 16) {
    bits += popcnt(load<u64>(a) ^ load<u64>(b)) +
      popcnt(load<u64>(a, 8) ^ load<u64>(b, 8));
  }
  return <u32>bits;
}

function distance(a: u32, rangeA: f32, b: u32, rangeB: f32): f32 {
  if (quantisation == VECTOR_Q8) {
    if (rangeA == 0 || rangeB == 0) return 1;
    const scale = rangeA / STEPS * (rangeB / STEPS);
    const cosine = product8(a, b);
    // Redis rounds once where it has instructions for that, as it has for long vectors.
    const one: f32 = 1;
    const result: f32 = dimension < LONG
      ? one - <f32>cosine * scale
      : <f32>(1.0 - <f64>cosine * <f64>scale);
    return numberOf(Mathf.max(0, Mathf.min(2, result)));
  }
  if (quantisation == VECTOR_F32) return numberOf(1 - product(a, b));
  return <f32>differing(a, b) * 2 / <f32>dimension;
}

/** Distance of a node from the query. */
export function distanceTo(number: u32): f32 {
  const node = nodeAt(number);
  return distance(query, queryRange, node + vectorAt, load<f32>(node, NODE_RANGE));
}

/** Distance of two nodes. */
export function distanceBetween(one: u32, other: u32): f32 {
  const a = nodeAt(one);
  const b = nodeAt(other);
  return distance(
    a + vectorAt,
    load<f32>(a, NODE_RANGE),
    b + vectorAt,
    load<f32>(b, NODE_RANGE),
  );
}
