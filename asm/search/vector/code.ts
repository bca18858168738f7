/**
 * Codes: the compact form in which an index holds vectors. Each component is a signed
 * byte times the code's scale (scalar quantization). A vector of few components would
 * lose too much by that and save little, so it has an f32 each.
 *
 *   +0 f32 scale   +4 f32 error   +8 f64 squares   +16 components, in whole 16 bytes
 *
 * A code knows how far it is from its vector, so two codes give a lower bound of the
 * distance of their vectors. For COSINE a code is of the normalized vector, where
 * 1 - cosine is half the squared Euclidean distance.
 *
 * A query is compared with many codes, so its bytes are widened to i16 once: a *wide code*.
 */
import { Graph } from "../../structures/hnsw/layout";
import { COSINE, dotProduct, IP, normalize, padded, sumOfLanes } from "./exact";
import { Field } from "./layout";

@unmanaged
export class Code {
  /** The value of a component of 1. */
  scale: f32;
  /** At least the Euclidean distance from the vector; infinite if the code says nothing. */
  error: f32;
  /** The squared length of the vector that the code stands for. */
  squares: f64;
}

export const HEADER_BYTES: u32 = <u32>offsetof<Code>();
/** Vectors of up to this many components are not quantized. */
export const SHORT_MAX: u32 = 32;
const STEPS: f64 = 127;
/** Adding 1.5 × 2^52 rounds a small number to an integer, which is then in the lowest bits. */
const ROUNDER: f64 = 6755399441055744;
/** More than the relative error of rounding to f32. */
const ROUNDING: f64 = 1e-6;
/** More than the relative error of a sum of products in f64. */
const CANCELLATION: f64 = 1e-11;

export function codeBytes(dimension: u32): u32 {
  return HEADER_BYTES +
    (dimension <= SHORT_MAX ? (dimension << 2) + 15 & ~15 : padded(dimension));
}

// ------------------------------------------------------------------- encoding

/** Writes an f32 for each component; returns the squared error. */
function narrow(dimension: u32, vector: u32, code: Code): f64 {
  let errors: f64 = 0;
  for (let i: u32 = 0; i < dimension; i++) {
    const value = load<f64>(vector + (i << 3));
    const kept = <f64><f32>value;
    store<f32>(changetype<u32>(code) + (i << 2), <f32>value, HEADER_BYTES);
    code.squares += kept * kept;
    errors += (value - kept) * (value - kept);
  }
  return errors;
}

/** Writes a byte for each component; returns the squared error. */
function quantize(dimension: u32, vector: u32, code: Code): f64 {
  const end = vector + (padded(dimension) << 3);
  let sizes = f64x2.splat(0);
  let others = sizes;
  for (let at = vector; at < end; at += 32) {
    sizes = f64x2.pmax(sizes, f64x2.abs(v128.load(at)));
    others = f64x2.pmax(others, f64x2.abs(v128.load(at, 16)));
  }
  sizes = f64x2.pmax(sizes, others);
  const greatest = Math.max(f64x2.extract_lane(sizes, 0), f64x2.extract_lane(sizes, 1));
  code.scale = <f32>(greatest / STEPS);
  if (code.scale < f32.MIN_NORMAL_VALUE) return dotProduct<f64, f64>(dimension, vector, vector);
  const scale = f64x2.splat(code.scale);
  const inverse = f64x2.splat(1 / <f64>code.scale);
  const rounder = f64x2.splat(ROUNDER);
  let errors = f64x2.splat(0);
  let to = changetype<u32>(code) + HEADER_BYTES;
  for (let at = vector; at < end; at += 16, to += 2) {
    const values = v128.load(at);
    const integers = f64x2.add(f64x2.mul(values, inverse), rounder);
    const steps = f64x2.sub(integers, rounder);
    const error = f64x2.sub(values, f64x2.mul(steps, scale));
    errors = f64x2.add(errors, f64x2.mul(error, error));
    v128.store8_lane(to, integers, 0);
    v128.store8_lane(to, integers, 8, 1);
  }
  code.squares = quantizedProduct(dimension, code, code);
  return sumOfLanes(errors);
}

/** Writes the code of a padded vector, which is normalized in place for COSINE. */
export function encode(field: Field, vector: u32, to: u32): void {
  const dimension = field.components;
  const code = changetype<Code>(to);
  const isZero = field.metric == COSINE && !normalize(dimension, vector);
  memory.fill(to, 0, field.vectorBytes);
  const errors = dimension <= SHORT_MAX
    ? narrow(dimension, vector, code)
    : quantize(dimension, vector, code);
  code.error = <f32>(Math.sqrt(errors) * (1 + ROUNDING)) + f32.MIN_NORMAL_VALUE;
  // With this length, a zero vector is at a right angle to all others.
  if (isZero) code.squares = 1;
  if (!isFinite(code.error)) {
    memory.fill(to, 0, field.vectorBytes);
    code.error = Infinity;
  }
}

// ------------------------------------------------------------------ distances

// @ts-ignore: decorator
@inline
function quantizedProduct(dimension: u32, one: Code, other: Code): f64 {
  let a = changetype<u32>(one) + HEADER_BYTES;
  let b = changetype<u32>(other) + HEADER_BYTES;
  let x = i32x4.splat(0);
  let y = i32x4.splat(0);
  for (const end = a + dimension; a < end; a += 16, b += 16) {
    x = i32x4.add(x, i32x4.dot_i16x8_s(v128.load8x8_s(a), v128.load8x8_s(b)));
    y = i32x4.add(y, i32x4.dot_i16x8_s(v128.load8x8_s(a, 8), v128.load8x8_s(b, 8)));
  }
  return scaledSum(i32x4.add(x, y), one, other);
}

/** `quantizedProduct` of a wide code and a code. */
// @ts-ignore: decorator
@inline
function wideProduct(dimension: u32, wide: Code, other: Code): f64 {
  let a = changetype<u32>(wide) + HEADER_BYTES;
  let b = changetype<u32>(other) + HEADER_BYTES;
  let x = i32x4.splat(0);
  let y = i32x4.splat(0);
  for (const end = b + (padded(dimension) & ~31); b < end; a += 64, b += 32) {
    x = i32x4.add(x, i32x4.dot_i16x8_s(v128.load(a), v128.load8x8_s(b)));
    y = i32x4.add(y, i32x4.dot_i16x8_s(v128.load(a, 16), v128.load8x8_s(b, 8)));
    x = i32x4.add(x, i32x4.dot_i16x8_s(v128.load(a, 32), v128.load8x8_s(b, 16)));
    y = i32x4.add(y, i32x4.dot_i16x8_s(v128.load(a, 48), v128.load8x8_s(b, 24)));
  }
  if (padded(dimension) & 16) {
    x = i32x4.add(x, i32x4.dot_i16x8_s(v128.load(a), v128.load8x8_s(b)));
    y = i32x4.add(y, i32x4.dot_i16x8_s(v128.load(a, 16), v128.load8x8_s(b, 8)));
  }
  return scaledSum(i32x4.add(x, y), wide, other);
}

// @ts-ignore: decorator
@inline
export function scaledSum(sums: v128, one: Code, other: Code): f64 {
  const sum = i32x4.extract_lane(sums, 0) + i32x4.extract_lane(sums, 1) +
    (i32x4.extract_lane(sums, 2) + i32x4.extract_lane(sums, 3));
  return <f64>sum * (<f64>one.scale * <f64>other.scale);
}

/** The inner product of two short codes, or else their squared Euclidean distance. */
function shortSum(dimension: u32, a: u32, b: u32, isProduct: bool): f64 {
  let sums = f64x2.splat(0);
  for (const end = a + (dimension << 2); a < end; a += 8, b += 8) {
    const x = f64x2.promote_low_f32x4(v128.load64_zero(a, HEADER_BYTES));
    const y = f64x2.promote_low_f32x4(v128.load64_zero(b, HEADER_BYTES));
    const apart = f64x2.sub(x, y);
    sums = f64x2.add(sums, isProduct ? f64x2.mul(x, y) : f64x2.mul(apart, apart));
  }
  return sumOfLanes(sums);
}

/** The inner product of two codes for IP, and otherwise their squared Euclidean distance. The first may be wide. */
// @ts-ignore: decorator
@inline
function measure(field: Field, a: u32, b: u32, isWide: bool): f64 {
  const dimension = field.components;
  if (dimension <= SHORT_MAX) return shortSum(dimension, a, b, field.metric == IP);
  const one = changetype<Code>(a);
  const other = changetype<Code>(b);
  const product = isWide ? wideProduct(dimension, one, other) : quantizedProduct(dimension, one, other);
  return measureOf(field, one, other, product);
}

/** `measure` of two quantized codes with this inner product. */
// @ts-ignore: decorator
@inline
export function measureOf(field: Field, one: Code, other: Code, product: f64): f64 {
  return field.metric == IP ? product : one.squares + other.squares - 2 * product;
}

/** The finite distance by which the graph orders codes (asm/structures/hnsw/vector.ts). */
// @ts-ignore: decorator
@global
export function ownDistance(graph: Graph, a: u32, b: u32): f32 {
  const field = changetype<Field>(graph);
  return orderOf(field, measure(field, a, b, false));
}

// @ts-ignore: decorator
@inline
export function orderOf(field: Field, measured: f64): f32 {
  const distance = <f32>(field.metric == IP ? -measured : measured);
  return distance < f32.MAX_VALUE ? distance : f32.MAX_VALUE;
}

/** Room for a wide code. */
// @ts-ignore: decorator
@global
export function ownQueryBytes(graph: Graph): u32 {
  return graph.vectorBytes << 1;
}

/** Writes the wide form of a code. A short code is its own. */
// @ts-ignore: decorator
@global
export function ownQueryWrite(graph: Graph, code: u32, to: u32): void {
  const isShort = changetype<Field>(graph).components <= SHORT_MAX;
  memory.copy(to, code, isShort ? graph.vectorBytes : HEADER_BYTES);
  if (isShort) return;
  for (let at: u32 = 0; at < graph.vectorBytes - HEADER_BYTES; at += 8) {
    v128.store(to + (at << 1), v128.load8x8_s(code + at, HEADER_BYTES), HEADER_BYTES);
  }
}

/** `ownDistance` of a wide code and a code. */
// @ts-ignore: decorator
@global
export function ownQueryDistance(graph: Graph, wide: u32, code: u32): f32 {
  const field = changetype<Field>(graph);
  return orderOf(field, measure(field, wide, code, true));
}

/**
 * A distance that the vectors of a wide code and a code have at least. With a `share` of 1
 * that is certain, by the Cauchy-Schwarz inequality. A smaller share assumes that only so
 * much of the codes' errors lies in the one direction that matters.
 */
export function lowerBound(field: Field, a: u32, b: u32, share: f64): f32 {
  return boundOf(field, changetype<Code>(a), changetype<Code>(b), measure(field, a, b, true), share);
}

/** `lowerBound` of codes whose `ownQueryDistance` is known. */
export function lowerBoundAt(field: Field, a: u32, b: u32, distance: f32, share: f64): f32 {
  const size = abs(distance);
  if (size >= f32.MAX_VALUE || size < f32.MIN_NORMAL_VALUE || field.components <= SHORT_MAX) return lowerBound(field, a, b, share);
  const least = <f64>distance - <f64>size * <f64>f32.EPSILON;
  return boundOf(field, changetype<Code>(a), changetype<Code>(b), field.metric == IP ? -least : least, share);
}

function boundOf(field: Field, one: Code, other: Code, measured: f64, share: f64): f32 {
  const oneError = <f64>one.error;
  const otherError = <f64>other.error;
  const rounding = (one.squares + other.squares) * CANCELLATION;
  if (field.metric == IP) {
    const margin = oneError * Math.sqrt(other.squares) +
      otherError * Math.sqrt(one.squares) + oneError * otherError;
    const bound = <f32>(1 - measured - margin * share - rounding);
    return isNaN(bound) ? -Infinity : bound;
  }
  const error = oneError + otherError;
  const margin = (2 * share * Math.sqrt(Math.abs(measured)) + error) * error;
  const squared = measured - margin - rounding;
  return squared > 0 ? <f32>(field.metric == COSINE ? squared / 2 : squared) : 0;
}

/** The share of `lowerBound` that is about three standard deviations of random errors. */
export function likelyShare(dimension: u32): f64 {
  return Math.min(1, 2 / Math.sqrt(<f64>dimension));
}
