/**
 * A map from 64-bit keys to 64-bit values, for temporary indexes. It uses open addressing
 * with linear probing, and is at most three quarters full. No key is 0, and an absent key
 * has the value 0.
 *
 *   slot, 16 bytes: u64 key, u64 value
 */
import { allocBuffer, free } from "../base/memory";

const SLOT_BYTES: u32 = 16;
const SLOTS_MIN: u32 = 16;
const SLOTS_MAX: u32 = 1 << 27;
export const INTEGER_MAP_BYTES: i32 = 12;

/** Zeroed memory is an empty map. */
@unmanaged
export class IntegerMap {
  slots: u32;
  /** A power of two, or 0. */
  capacity: u32;
  count: u32;
}

/** Fibonacci hashing: every bit of the key affects the high bits of the result. */
// @ts-ignore: decorator
@inline
export function integerHash(key: u64): u32 {
  return <u32>(key * 0x9e3779b97f4a7c15 >> 32);
}

/** The slot that holds a key, or the empty one where it belongs. */
function slotOf(slots: u32, capacity: u32, key: u64): u32 {
  let index = integerHash(key) >> clz(capacity) + 1;
  let found = load<u64>(slots + index * SLOT_BYTES);
  while (found != key && found != 0) {
    index = index + 1 & capacity - 1;
    found = load<u64>(slots + index * SLOT_BYTES);
  }
  return slots + index * SLOT_BYTES;
}

/** Makes room for `more` keys; false when out of memory. */
export function mapReserve(map: IntegerMap, more: u32): bool {
  const needed = map.count + more;
  if (needed <= (map.capacity >> 2) * 3) return true;
  let capacity = max<u32>(map.capacity, SLOTS_MIN);
  while (capacity <= SLOTS_MAX && needed > (capacity >> 2) * 3) capacity <<= 1;
  const slots = capacity <= SLOTS_MAX ? allocBuffer(capacity * SLOT_BYTES) : 0;
  if (slots == 0) return false;
  memory.fill(slots, 0, capacity * SLOT_BYTES);
  for (let i: u32 = 0; i < map.capacity; i++) {
    const from = map.slots + i * SLOT_BYTES;
    const key = load<u64>(from);
    if (key != 0) v128.store(slotOf(slots, capacity, key), v128.load(from));
  }
  free(map.slots);
  map.slots = slots;
  map.capacity = capacity;
  return true;
}

export function mapGet(map: IntegerMap, key: u64): u64 {
  return map.count == 0 ? 0 : load<u64>(slotOf(map.slots, map.capacity, key), 8);
}

/** Sets a key's value and returns the previous one. `mapReserve` must have succeeded. */
export function mapPut(map: IntegerMap, key: u64, value: u64): u64 {
  const slot = slotOf(map.slots, map.capacity, key);
  if (load<u64>(slot) == 0) map.count++;
  const previous = load<u64>(slot, 8);
  store<u64>(slot, key);
  store<u64>(slot, value, 8);
  return previous;
}

/** Empties the map and frees its slots. */
export function mapClear(map: IntegerMap): void {
  free(map.slots);
  map.slots = 0;
  map.capacity = 0;
  map.count = 0;
}
