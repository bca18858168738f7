/**
 * The table of a database's keys, at `databaseDict`: a dict, or in a cluster a dict a
 * slot (slot_keys.ts). Hashes are those of key_hash.ts. The word behind either leads to
 * the database's keys in the second tier, which the functions here do not see.
 */
import { alloc } from "../base/memory";
import { TIER_OF_KEYS } from "../tier/state";
import {
  bucketOf,
  chainFind,
  chainLocate,
  dictAdd,
  dictCount,
  dictFree,
  dictMove,
  dictRemoveFound,
  dictShrinkIfSparse,
} from "../structures/dict/dict";
import { dictDrain, dictScan } from "../structures/dict/dict_scan";
import { dictRandom, dictSample } from "../structures/dict/dict_random";
import { KIND_ENTRY } from "../structures/dict/element";
import { hasSlots } from "./key_hash";
import {
  slotBucket,
  slotKeysAdd,
  slotKeysDrain,
  slotKeysFree,
  slotKeysPrepare,
  slotKeysRandom,
  slotKeysRandomDict,
  slotKeysRemoveFound,
  slotKeysResize,
  slotKeysScan,
  slotScan,
} from "./slot_keys";

/** An empty table; 0 when out of memory. */
export function keysNew(): u32 {
  const keys = alloc(TIER_OF_KEYS + 4);
  if (keys == 0) return 0;
  // All zeroes is an empty dict of entries.
  memory.fill(keys, 0, TIER_OF_KEYS + 4);
  if (hasSlots) slotKeysPrepare(keys);
  return keys;
}

/** The bucket where a key with this hash would be; one without keys if there is none. */
// @ts-ignore: decorator
@inline
export function keysBucket(keys: u32, hash: u64): u32 {
  return hasSlots ? slotBucket(keys, hash) : bucketOf(keys, hash);
}

/** The entry with this key, or 0; found for `dictPutFound` and `keysRemoveFound`. */
export function keysFind(keys: u32, key: u32, length: u32, hash: u64): u32 {
  return chainFind(keysBucket(keys, hash), KIND_ENTRY, key, length, hash);
}

/** Finds this very entry; false if it is not there. */
export function keysLocate(keys: u32, entry: u32, hash: u64): bool {
  return chainLocate(keysBucket(keys, hash), entry);
}

/** Adds an entry whose key is not there; false when out of memory, no key changed. */
// @ts-ignore: decorator
@inline
export function keysAdd(keys: u32, entry: u32, hash: u64): bool {
  return hasSlots ? slotKeysAdd(keys, entry, hash) : dictAdd(keys, entry, hash);
}

/** Takes the entry with this hash out that was found last. */
// @ts-ignore: decorator
@inline
export function keysRemoveFound(keys: u32, hash: u64): void {
  if (hasSlots) slotKeysRemoveFound(keys, hash);
  else dictRemoveFound(keys);
}

/** Emits the entries of one position (`dictScan`) and returns the next cursor; 0 at the end. */
export function keysScan(keys: u32, cursor: u64): u64 {
  return hasSlots
    ? slotKeysScan(keys, cursor)
    : <u64>dictScan(keys, <u32>cursor);
}

/** `keysScan` that ends with the slot of the cursor. */
export function keysScanSlot(keys: u32, cursor: u64): u64 {
  return hasSlots ? slotScan(keys, cursor) : keysScan(keys, cursor);
}

/** A random entry, as `dictRandom`; 0 if there is none. */
export function keysRandom(keys: u32): u32 {
  return hasSlots ? slotKeysRandom(keys) : dictRandom(keys);
}

/** Writes up to `countMax` entries to `out`, as `dictSample`; how many. There must be a key. */
export function keysSample(keys: u32, out: u32, countMax: u32): u32 {
  const dict = hasSlots ? slotKeysRandomDict(keys) : keys;
  const count = min<u32>(countMax, dictCount(dict));
  dictSample(dict, out, count);
  return count;
}

/** Moves on with resizing, up to `steps` buckets; true while more remains. */
export function keysResize(keys: u32, steps: u32): bool {
  if (hasSlots) return slotKeysResize(keys, steps);
  return dictMove(keys, steps) || dictShrinkIfSparse(keys);
}

/** `dictDrain`: `position` is 0 at first, then what the last call returned. */
export function keysDrain(keys: u32, position: u32, limit: u32): i32 {
  return hasSlots
    ? slotKeysDrain(keys, position, limit)
    : dictDrain(keys, position, limit);
}

/** Frees the table, which must have been drained. */
export function keysFree(keys: u32): void {
  if (hasSlots) slotKeysFree(keys);
  else dictFree(keys);
}
