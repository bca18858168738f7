/** How large Lua 5.1 makes the parts of a table. */

import type { Key } from "./node_order.ts";

/**
 * The limit on the size of the array part, as a power of two. Lua's is 26; V8
 * would make a dictionary of so long an array, and end the process.
 */
const ARRAY_BITS_MAX = 25;
export const ARRAY_MAX = 2 ** ARRAY_BITS_MAX;

/** Scratch: how many keys of a table are up to which power of two. */
export const countsOfKeys = new Int32Array(ARRAY_BITS_MAX + 1);

/** PUC Lua writes these sizes into its code as numbers with three bits of mantissa, rounded up. */
export function constructorSize(count: number): number {
  let exponent = 0;
  while (count >= 16) {
    count = (count + 1) >> 1;
    exponent++;
  }
  return count << exponent;
}

/** Nodes that there is room for in a table made with so many fields. */
export function recordCapacity(fieldCount: number): number {
  return powerOfTwo(constructorSize(fieldCount));
}

export function powerOfTwo(count: number): number {
  return 1 << (32 - Math.clz32(count - 1));
}

export function isArrayIndex(key: Key, size: number): key is number {
  return typeof key === "number" && key >= 1 && key <= size &&
    Number.isInteger(key);
}

/** 1 when the key may be in an array part, after counting it, or 0. */
export function countInteger(key: Key, counts: Int32Array): number {
  if (!isArrayIndex(key, ARRAY_MAX)) return 0;
  counts[key === 1 ? 0 : 32 - Math.clz32(key - 1)]++;
  return 1;
}

/**
 * The largest size of an array part of which more than half is in use, and how
 * many are. `counts[n]` is of the keys above 2^(n-1) up to 2^n.
 */
export function arraySize(
  counts: Int32Array,
  integers: number,
): { size: number; used: number } {
  let used = integers;
  for (let bits = ARRAY_BITS_MAX; used > 0; used -= counts[bits--]) {
    if (2 * used > 1 << bits) return { size: 1 << bits, used };
  }
  return { size: 0, used: 0 };
}
