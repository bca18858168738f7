/**
 * The bits of an item, by double hashing (Kirsch and Mitzenmacher, "Less Hashing, Same
 * Performance", 2006). Bit `i` is at `(first + i * second) % 2 ** 64 % modulus`.
 *
 * Each position follows from the one before by an addition, so a sub-filter costs two
 * divisions whatever its hash count. When the 64-bit sum overflows, the step is smaller
 * by `2 ** 64 % modulus`.
 */
import { murmurHash2, murmurHash64A } from "../../base/murmur";
import { undoOpen } from "../../keyspace/undo";
import { flatLoad, flatPut } from "../../paged/flat";
import { bitsOf, Filter, FLAG_HASH_64, SubFilter } from "./layout";

const SEED_64: u64 = 0xc6a4a7935bd1e995;
const SEED_32: u32 = 0x9747b28c;

/** Hashes an item for a filter with these flags. The first hash is the seed of the second. */
// @ts-ignore: decorator
@inline
export function firstHash(flags: u32, item: u32, length: u32): u64 {
  return (flags & FLAG_HASH_64) != 0
    ? murmurHash64A(item, length, SEED_64)
    : <u64>murmurHash2(item, length, SEED_32);
}

// @ts-ignore: decorator
@inline
export function secondHash(flags: u32, item: u32, length: u32, first: u64): u64 {
  return (flags & FLAG_HASH_64) != 0
    ? murmurHash64A(item, length, first)
    : <u64>murmurHash2(item, length, <u32>first);
}

/** `(a + b) % modulus`, for `a` below the modulus and `b` not above it. */
// @ts-ignore: decorator
@inline
function addModulo(a: u64, b: u64, modulus: u64): u64 {
  const sum = a + b;
  return select<u64>(sum - modulus, sum, sum >= modulus);
}

/** Whether all bits of an item are set. It stops at the first that is clear, unless it `readsAll`. */
export function hasBits(filter: Filter, sub: SubFilter, first: u64, second: u64, readsAll: bool = false): bool {
  const pages = filter.pages;
  const bits = bitsOf(filter, sub);
  const modulus = sub.modulus;
  const step = second % modulus;
  const overflowStep = addModulo(step, modulus - sub.overflow, modulus);
  let position = first % modulus;
  let sum = first;
  let hasAll = true;
  for (let left = sub.hashCount; left != 0; left--) {
    const byte = <u32>flatLoad<u8>(pages, bits + (position >> 3));
    if ((byte >> (<u32>position & 7) & 1) == 0) {
      if (!readsAll) return false;
      hasAll = false;
    }
    sum += second;
    position = addModulo(position, select<u64>(overflowStep, step, sum < second), modulus);
  }
  return hasAll;
}

/** Sets all bits of an item; true if any was clear. Each such bit takes a reserved undo record. */
export function setBits(filter: Filter, sub: SubFilter, first: u64, second: u64): bool {
  const pages = filter.pages;
  const bits = bitsOf(filter, sub);
  const isDirect = pages == 0 && !undoOpen;
  const modulus = sub.modulus;
  const step = second % modulus;
  const overflowStep = addModulo(step, modulus - sub.overflow, modulus);
  let position = first % modulus;
  let sum = first;
  let changed: u32 = 0;
  for (let left = sub.hashCount; left != 0; left--) {
    const at = bits + (position >> 3);
    const before = <u32>flatLoad<u8>(pages, at);
    const after = before | 1 << (<u32>position & 7);
    // Without an undo log, no branch depends on the byte, so cache misses overlap.
    if (isDirect) store<u8>(<u32>at, <u8>after);
    else if (after != before) flatPut<u8>(pages, at, <u8>after);
    changed |= before ^ after;
    sum += second;
    position = addModulo(position, select<u64>(overflowStep, step, sum < second), modulus);
  }
  return changed != 0;
}
