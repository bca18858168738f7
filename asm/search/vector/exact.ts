/**
 * Vectors at full precision. Whatever the type of their components, they are widened to
 * f64 and padded with zeros to a multiple of 16 components.
 */

/** Types of components and metrics. `src/search/vector/codes.ts` has the same order. */
export const FLOAT32: u32 = 0;
const FLOAT64: u32 = 1;
const FLOAT16: u32 = 2;
const BFLOAT16: u32 = 3;
const INT8: u32 = 4;
export const L2: u32 = 0;
export const IP: u32 = 1;
export const COSINE: u32 = 2;

/** The components of a padded vector. */
// @ts-ignore: decorator
@inline
export function padded(dimension: u32): u32 {
  return dimension + 15 & ~15;
}

/** The value of an IEEE 754 binary16 number. */
function halfValue(bits: u32): f64 {
  const magnitude = bits & 0x7fff;
  const shifted = magnitude << 13;
  // The factor, 2^112, changes the exponent's bias and normalizes a subnormal number.
  const size = magnitude >= 0x7c00
    ? <f64>reinterpret<f32>(shifted | 0x7f800000)
    : <f64>reinterpret<f32>(shifted) * 5192296858534828e18;
  return bits & 0x8000 ? -size : size;
}

/** A component of one of the types with fewer than 32 bits. */
// @ts-ignore: decorator
@inline
function narrowValue(component: u32, vector: u32, index: u32): f64 {
  if (component == FLOAT16) return halfValue(load<u16>(vector + (index << 1)));
  if (component == BFLOAT16) return <f64>reinterpret<f32>(<u32>load<u16>(vector + (index << 1)) << 16);
  return component == INT8 ? <f64>load<i8>(vector + index) : <f64>load<u8>(vector + index);
}

/** Writes the components at `from` as a padded vector at `to`. */
export function widen(component: u32, dimension: u32, from: u32, to: u32): void {
  if (component == FLOAT64) memory.copy(to, from, dimension << 3);
  else if (component == FLOAT32) {
    for (let i: u32 = 0; i < dimension; i += 2) {
      const pair = v128.load64_zero(from + (i << 2));
      v128.store(to + (i << 3), f64x2.promote_low_f32x4(pair));
    }
  } else {
    for (let i: u32 = 0; i < dimension; i++) store<f64>(to + (i << 3), narrowValue(component, from, i));
  }
  for (let i = dimension; i < padded(dimension); i++) store<f64>(to + (i << 3), 0);
}

// @ts-ignore: decorator
@inline
export function sumOfLanes(sums: v128): f64 {
  return f64x2.extract_lane(sums, 0) + f64x2.extract_lane(sums, 1);
}

/** One of the two pairs of components at an address, as f64. */
// @ts-ignore: decorator
@inline
function pairAt<T>(at: u32, isSecond: bool): v128 {
  if (sizeof<T>() == 8) return isSecond ? v128.load(at, 16) : v128.load(at);
  return f64x2.promote_low_f32x4(isSecond ? v128.load64_zero(at, 8) : v128.load64_zero(at));
}

/** The inner product of vectors of f32 or f64, which are padded to a multiple of four components. */
export function dotProduct<A, B>(dimension: u32, a: u32, b: u32): f64 {
  let x = f64x2.splat(0);
  let y = f64x2.splat(0);
  for (const end = a + dimension * <u32>sizeof<A>(); a < end; a += 4 * sizeof<A>(), b += 4 * sizeof<B>()) {
    x = f64x2.add(x, f64x2.mul(pairAt<A>(a, false), pairAt<B>(b, false)));
    y = f64x2.add(y, f64x2.mul(pairAt<A>(a, true), pairAt<B>(b, true)));
  }
  return sumOfLanes(f64x2.add(x, y));
}

function squaredDistance<B>(dimension: u32, a: u32, b: u32): f64 {
  let x = f64x2.splat(0);
  let y = f64x2.splat(0);
  for (const end = a + (dimension << 3); a < end; a += 32, b += 4 * sizeof<B>()) {
    const low = f64x2.sub(v128.load(a), pairAt<B>(b, false));
    const high = f64x2.sub(v128.load(a, 16), pairAt<B>(b, true));
    x = f64x2.add(x, f64x2.mul(low, low));
    y = f64x2.add(y, f64x2.mul(high, high));
  }
  return sumOfLanes(f64x2.add(x, y));
}

/** Scales a vector to length 1. False for the zero vector, which stays. */
export function normalize(dimension: u32, vector: u32): bool {
  const length = Math.sqrt(dotProduct<f64, f64>(dimension, vector, vector));
  if (length == 0) return false;
  const factor = f64x2.splat(1 / length);
  for (let at = vector; at < vector + (dimension << 3); at += 16) {
    v128.store(at, f64x2.mul(v128.load(at), factor));
  }
  return true;
}

/**
 * The distance as RediSearch defines it: the squared Euclidean distance, or 1 less the
 * inner product or the cosine. A zero vector is at a right angle to every vector. The
 * second vector has components of type B.
 */
export function exactDistance<B>(metric: u32, dimension: u32, a: u32, b: u32): f64 {
  if (metric == L2) return squaredDistance<B>(dimension, a, b);
  const product = dotProduct<f64, B>(dimension, a, b);
  if (metric == IP) return 1 - product;
  const lengths = Math.sqrt(dotProduct<f64, f64>(dimension, a, a) * dotProduct<B, B>(dimension, b, b));
  return lengths == 0 ? 1 : Math.max(0, 1 - product / lengths);
}
