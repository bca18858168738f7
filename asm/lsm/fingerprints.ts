/**
 * The fingerprints of a table's plain strings. They tell that the table has such a key without a
 * read of its block, which is all that SET needs to know of the value that it replaces
 * (docs/internals/decisions/0022-key-space-over-store.md).
 *
 * The filter's hash picks a partition. That is a hash table of u64 with linear probing, in which 0
 * is empty, followed by the secret seed. A key that finds its partition full is left out,
 * and is looked up like any other.
 */
import { setHashSeed, siphash } from "../base/siphash";
import { KEY_HEAD_BYTES, SPACE_OF_TIMES, VALUE_EXPIRES, VALUE_PAGED } from "../keyspace/stored_layout";
import { RDB_STRING } from "../rdb/layout";
import { filterLineIndex, PARTITION_BYTES } from "./filter";

const SEED_OFFSET: u32 = PARTITION_BYTES - 8;
const SLOTS: u32 = SEED_OFFSET >> 3;
/** At this load, one key in 200 is left out. */
const KEYS_PER_PARTITION: u32 = 107;
/** The fingerprint of a shorter value would be a large part of its size. */
const VALUE_BYTES_MIN: u32 = 128;
/** What a writer notes of a key: u64 the filter's hash, u64 the fingerprint. */
export const NOTE_BYTES: u32 = 16;

/** Whether an entry is a string in a database that is neither short nor paged, and does not expire. */
export function hasFingerprint(key: u32, keyLength: u32, value: u32, valueLength: u32): bool {
  if (valueLength < VALUE_BYTES_MIN || keyLength < KEY_HEAD_BYTES) return false;
  const space = bswap<u32>(load<u32>(key));
  return space != 0 && space < SPACE_OF_TIMES && <u32>load<u8>(value) == RDB_STRING &&
    (<u32>load<u8>(value, 1) & (VALUE_EXPIRES | VALUE_PAGED)) == 0;
}

export function fingerprintOf(seed: u64, key: u32, length: u32): u64 {
  setHashSeed(seed, 0);
  return siphash(key, length) | 1;
}

export function fingerprintPartitions(keys: u32): u32 {
  return (keys + KEYS_PER_PARTITION - 1) / KEYS_PER_PARTITION;
}

/** The slot that has a fingerprint, or else the empty one where it belongs; 0 if the partition is full. */
function slotOf(partition: u32, fingerprint: u64): u32 {
  let index = filterLineIndex(fingerprint, SLOTS);
  for (let i: u32 = 0; i < SLOTS; i++) {
    const held = load<u64>(partition + (index << 3));
    if (held == fingerprint || held == 0) return partition + (index << 3);
    index = index == SLOTS - 1 ? 0 : index + 1;
  }
  return 0;
}

/** Builds the partitions for so many notes at `target`. */
export function fingerprintsBuild(target: u32, notes: u32, count: u32, seed: u64): void {
  const partitions = fingerprintPartitions(count);
  memory.fill(target, 0, partitions * PARTITION_BYTES);
  for (let i: u32 = 0; i < partitions; i++) store<u64>(target + i * PARTITION_BYTES, seed, SEED_OFFSET);
  for (let note = notes; count != 0; count--, note += NOTE_BYTES) {
    const partition = target + filterLineIndex(load<u64>(note), partitions) * PARTITION_BYTES;
    const slot = slotOf(partition, load<u64>(note, 8));
    if (slot != 0) store<u64>(slot, load<u64>(note, 8));
  }
}

export function partitionHas(partition: u32, key: u32, length: u32): bool {
  const slot = slotOf(partition, fingerprintOf(load<u64>(partition, SEED_OFFSET), key, length));
  return slot != 0 && load<u64>(slot) != 0;
}
