/**
 * The filter of a table: a Bloom filter in lines of 64 bytes, so that a key is
 * looked for in one cache line.
 *
 *   +0  u32 lines   +4 u32 probes   +8 u64 seed   +16 lines of 512 bits
 *
 * The upper half of a key's hash picks the line, the lower half the bits: the
 * top nine bits of it, then of its product with PHI, and so on.
 *
 * A table of format 1 stores that as one block. Format 2 stores only the lines,
 * in partitions of PARTITION_LINES (the last may have fewer), so the hash also
 * picks the partition. Its seed is FILTER_SEED.
 */
import { xxh64 } from "../base/xxh64";
import { TRAILER_BYTES } from "./stored";

export const FILTER_HEADER_BYTES: u32 = 16;
export const LINE_BYTES: u32 = 64;
/** With the cache's header, a partition fits in 1 KiB. */
export const PARTITION_LINES: u32 = 15;
export const PARTITION_BYTES: u32 = PARTITION_LINES * LINE_BYTES;
export const PARTITION_STORED_BYTES: u32 = PARTITION_BYTES + TRAILER_BYTES;
/** The same in all tables, so a lookup hashes its key once. */
export const FILTER_SEED: u64 = 0;
const LINE_BITS: u32 = 512;
const PHI: u32 = 0x9e3779b1;
export const PROBES_MAX: u32 = 16;

/** Bytes of the filter for `keys` keys. */
export function filterBytes(keys: u32, bitsPerKey: u32): u32 {
  return FILTER_HEADER_BYTES + filterLines(keys, bitsPerKey) * LINE_BYTES;
}

function filterLines(keys: u32, bitsPerKey: u32): u32 {
  const lines = (<u64>keys * bitsPerKey + LINE_BITS - 1) / LINE_BITS;
  return max<u32>(1, <u32>min<u64>(lines, 0x02000000));
}

export function filterProbes(bitsPerKey: u32): u32 {
  // Bits a key times ln 2 minimise false answers; a line's unevenness asks for fewer.
  return max<u32>(1, min<u32>(bitsPerKey * 6 / 10, PROBES_MAX));
}

export function filterSetHeader(target: u32, lines: u32, probes: u32, seed: u64): void {
  store<u32>(target, lines);
  store<u32>(target, probes, 4);
  store<u64>(target, seed, 8);
}

/** Builds the filter at `target` from the keys' hashes, u64 each. */
export function filterBuild(
  target: u32,
  hashes: u32,
  keys: u32,
  bitsPerKey: u32,
  seed: u64,
): void {
  const lines = filterLines(keys, bitsPerKey);
  const probes = filterProbes(bitsPerKey);
  filterSetHeader(target, lines, probes, seed);
  memory.fill(target + FILTER_HEADER_BYTES, 0, lines * LINE_BYTES);
  for (let i: u32 = 0; i < keys; i++) {
    const hash = load<u64>(hashes + (i << 3));
    const line = lineOf(target, hash, lines);
    let bits = <u32>hash;
    for (let probe: u32 = 0; probe < probes; probe++) {
      const bit = bits >> 23;
      const word = line + (bit >> 3);
      store<u8>(word, load<u8>(word) | <u8>(<u32>1 << (bit & 7)));
      bits *= PHI;
    }
  }
}

/** The number of the line that a hash picks. */
// @ts-ignore: decorator
@inline
export function filterLineIndex(hash: u64, lines: u32): u32 {
  return <u32>((hash >> 32) * <u64>lines >> 32);
}

// @ts-ignore: decorator
@inline
function lineOf(filter: u32, hash: u64, lines: u32): u32 {
  return filter + FILTER_HEADER_BYTES + filterLineIndex(hash, lines) * LINE_BYTES;
}

/** Whether bytes are a filter. */
export function filterIsSound(filter: u32, bytes: u32): bool {
  if (bytes < FILTER_HEADER_BYTES + LINE_BYTES) return false;
  const lines = load<u32>(filter);
  const probes = load<u32>(filter, 4);
  return probes >= 1 && probes <= PROBES_MAX &&
    (bytes - FILTER_HEADER_BYTES) % LINE_BYTES == 0 &&
    (bytes - FILTER_HEADER_BYTES) / LINE_BYTES == lines;
}

/** False only when the key is not in the table. */
export function filterMayHold(filter: u32, key: u32, length: u32): bool {
  const hash = xxh64(key, length, load<u64>(filter, 8));
  const line = lineOf(filter, hash, load<u32>(filter));
  return filterLineMayHold(line, hash, load<u32>(filter, 4));
}

/** Whether a line has all the bits of a hash. An early exit would be a mispredicted branch. */
export function filterLineMayHold(line: u32, hash: u64, probes: u32): bool {
  let bits = <u32>hash;
  let all: u32 = 1;
  for (let probe: u32 = 0; probe < probes; probe++) {
    const bit = bits >> 23;
    all &= <u32>load<u8>(line + (bit >> 3)) >> (bit & 7);
    bits *= PHI;
  }
  return all != 0;
}
