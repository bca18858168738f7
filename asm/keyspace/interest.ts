/**
 * The keys and prefixes that somebody cares about: WATCH, blocked clients, tracking and
 * transfers. It is a counting Bloom filter with one hash function, which ignores databases.
 * A false positive costs a return to the host, which has the exact sets.
 *
 * The host puts a name's bytes at `interestRoom`: the end of a key, or the start of a prefix.
 */

/** Bytes at the end of a key that are hashed, with its length. */
export const INTEREST_KEY_BYTES: u32 = 64;
/** Longer prefixes count as their first so many bytes. */
export const INTEREST_PREFIX_BYTES: u32 = 32;

const COUNTER_BITS: u32 = 14;
export const INTEREST_COUNTERS: u32 = 1 << COUNTER_BITS;
const MULTIPLIER: u64 = 0x9e3779b97f4a7c15;

/** A u32 for each hash. */
const counters: u32 = <u32>memory.data(4 << COUNTER_BITS, 4);
/** A u32 for each length: the prefixes that have it. */
const prefixCounts: u32 = <u32>memory.data(4 * (INTEREST_PREFIX_BYTES + 1), 4);
const room: u32 = <u32>memory.data(INTEREST_KEY_BYTES + 8, 8);
/** A bit for each length that some prefix has. */
let prefixLengths: u64 = 0;
/** Transfers under way. While there are any, no kernel runs on a key of interest. */
export let guards: u32 = 0;

export function interestRoom(): u32 {
  return room;
}

/** The address of the counter for some bytes. */
// @ts-ignore: decorator
@inline
function counterOf(bytes: u32, length: u32, seed: u32): u32 {
  let hash = <u64>seed * MULTIPLIER;
  for (; length >= 8; length -= 8, bytes += 8) hash = rotl<u64>((hash ^ load<u64>(bytes)) * MULTIPLIER, 29);
  hash = (hash ^ load<u64>(bytes) & (<u64>1 << <u64>(length << 3)) - 1) * MULTIPLIER;
  return counters + (<u32>(hash >> <u64>(64 - COUNTER_BITS)) << 2);
}

function count(counter: u32, change: i32): u32 {
  const sum = load<i32>(counter) + change;
  if (sum < 0) unreachable();
  store<i32>(counter, sum);
  return sum;
}

/** Adds a key of `length` bytes, or removes it if `change` is -1. Returns the index of its counter. */
export function interestCountKey(length: u32, change: i32): u32 {
  const counter = counterOf(room, min(length, INTEREST_KEY_BYTES), length);
  count(counter, change);
  return counter - counters >> 2;
}

/** Removes so many keys that were added to one counter. */
export function interestRemoveKeys(index: u32, keyCount: i32): void {
  count(counters + (index << 2), -keyCount);
}

/** Adds a prefix of up to INTEREST_PREFIX_BYTES, or removes it if `change` is -1. */
export function interestCountPrefix(length: u32, change: i32): void {
  count(counterOf(room, length, ~length), change);
  const bit = <u64>1 << <u64>length;
  prefixLengths = count(prefixCounts + (length << 2), change) == 0 ? prefixLengths & ~bit : prefixLengths | bit;
}

/** A transfer begins, or ends if `change` is -1. */
export function interestGuard(change: i32): void {
  guards += change;
}

/** False if nobody cares about a key. */
export function isOfInterest(key: u32, length: u32): bool {
  const hashed = min(length, INTEREST_KEY_BYTES);
  if (load<u32>(counterOf(key + length - hashed, hashed, length)) != 0) return true;
  for (let lengths = prefixLengths; lengths != 0; lengths &= lengths - 1) {
    const prefix = <u32>ctz(lengths);
    if (prefix > length) break;
    if (load<u32>(counterOf(key, prefix, ~prefix)) != 0) return true;
  }
  return false;
}
