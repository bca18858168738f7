/** Austin Appleby's MurmurHash2 functions, which stored HyperLogLogs and Bloom filters depend on. */

const FACTOR_64: u64 = 0xc6a4a7935bd1e995;
const FACTOR_32: u32 = 0x5bd1e995;

/** The first 1 to 7 bytes at an address, as a little-endian number. The heap allows reading past them. */
// @ts-ignore: decorator
@inline
function loadTail(ptr: u32, length: u32): u64 {
  const unusedBits = <u64>(64 - (length << 3));
  return load<u64>(ptr) << unusedBits >> unusedBits;
}

/** MurmurHash64A. */
export function murmurHash64A(ptr: u32, length: u32, seed: u64): u64 {
  let hash = seed ^ <u64>length * FACTOR_64;
  const end = ptr + (length & ~7);
  for (; ptr != end; ptr += 8) {
    let word = load<u64>(ptr) * FACTOR_64;
    word ^= word >> 47;
    hash = (hash ^ word * FACTOR_64) * FACTOR_64;
  }
  if ((length & 7) != 0) hash = (hash ^ loadTail(ptr, length & 7)) * FACTOR_64;
  hash ^= hash >> 47;
  hash *= FACTOR_64;
  return hash ^ hash >> 47;
}

/** MurmurHash2, the 32-bit function. */
export function murmurHash2(ptr: u32, length: u32, seed: u32): u32 {
  let hash = seed ^ length;
  const end = ptr + (length & ~3);
  for (; ptr != end; ptr += 4) {
    let word = load<u32>(ptr) * FACTOR_32;
    word ^= word >> 24;
    hash = hash * FACTOR_32 ^ word * FACTOR_32;
  }
  if ((length & 3) != 0) hash = (hash ^ <u32>loadTail(ptr, length & 3)) * FACTOR_32;
  hash ^= hash >> 13;
  hash *= FACTOR_32;
  return hash ^ hash >> 15;
}
