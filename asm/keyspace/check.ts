/**
 * Walks a database's keys and expiry index and verifies what the rest relies
 * on. Only the invariants build has this; O(keys). The codes tell the checks
 * apart, 0 is "all is well".
 */
import { SLOT_COUNT } from "../base/crc16";
import { databaseDict, databaseExpires, databasesCount } from "./database";
import { keysBucket, keysScan } from "./database_keys";
import {
  bits,
  bucketOf,
  childOf,
  dictCount,
  elementHash,
  hasChild,
  slotAddress,
  table,
  target,
  targetBits,
  usedMask,
} from "../structures/dict/dict";
import { walkBucket, walkEnd } from "../structures/dict/dict_walk";
import {
  entryExpires,
  entryKey,
  entryKeyLength,
  entryPlace,
  entryWhen,
} from "./entry";
import { expiresAt, expiresCount, expiresWhenAt } from "./expires";
import { hasSlots, keyHash, slotOfHash } from "./key_hash";
import { slotCount, slotDict, slotWithKeys } from "./slot_keys";
import {
  emittedAt,
  emittedCount,
  emittedReset,
} from "../structures/dict/dict_scan";
import { tierCheck } from "../tier/check";
import { entryOperations } from "../types/table";

/** Elements met, those of them with an expiry, and child buckets. */
let elements: u32 = 0;
let expiring: u32 = 0;
let children: u32 = 0;

/** One chain: full but for its last bucket, every element where it belongs. */
function checkChain(dict: u32, head: u32): i32 {
  let bucket = head;
  while (true) {
    const used = usedMask(bucket);
    if (hasChild(bucket) && used != 0x7ff) return 50;
    if (bucket != head && used == 0) return 51;
    for (let slots = used; slots != 0; slots &= slots - 1) {
      const slot = ctz(slots);
      const element = load<u32>(slotAddress(bucket, slot));
      const hash = elementHash(dict, element);
      if (bucketOf(dict, hash) != head) return 52;
      if (load<u8>(bucket + slot, 4) != <u8>(hash >> 56)) return 53;
      elements++;
      if (entryExpires(element)) expiring++;
    }
    if (!hasChild(bucket)) return 0;
    bucket = childOf(bucket);
    children++;
  }
}

/** A dict: all chains, and the counts. */
export function dictCheck(dict: u32): i32 {
  if (!INVARIANTS) return 0;
  elements = 0;
  expiring = 0;
  children = 0;
  if (table(dict) == 0) return dictCount(dict) == 0 ? 0 : 54;
  const mask: u32 = (1 << bits(dict)) - 1;
  const targetMask: u32 = target(dict) != 0 ? (1 << targetBits(dict)) - 1 : 0;
  const large = max<u32>(mask, targetMask);
  for (let position: u32 = 0; position <= large; position++) {
    const head = bucketOf(dict, <u64>position);
    // While resizing, positions of the larger table share a bucket of the
    // smaller one; the lowest of them stands for all.
    const inTable = head >= table(dict) && head - table(dict) >> 6 <= mask;
    if (position > (inTable ? mask : targetMask)) continue;
    const code = checkChain(dict, head);
    if (code != 0) return code;
  }
  if (elements != dictCount(dict)) return 55;
  return children == load<u32>(dict, 24) ? 0 : 56;
}

/** An expiry index: heap order, and entries that know their places. */
export function expiresCheck(heap: u32): i32 {
  if (!INVARIANTS) return 0;
  const count = expiresCount(heap);
  for (let i: u32 = 0; i < count; i++) {
    const entry = expiresAt(heap, i);
    if (!entryExpires(entry)) return 60;
    if (entryPlace(entry) != i) return 61;
    const whenMs = expiresWhenAt(heap, i);
    // Where slots move, a key may have to wait for its turn (slot_states.ts).
    if (hasSlots ? whenMs < entryWhen(entry) : whenMs != entryWhen(entry)) {
      return 62;
    }
    if (i > 0 && expiresWhenAt(heap, i - 1 >> 2) > whenMs) return 63;
  }
  return 0;
}

/** All databases: 0, or the number of the failed check. */
export function databasesCheck(): i32 {
  if (!INVARIANTS) return 0;
  for (let db: u32 = 0; db < databasesCount(); db++) {
    let code = keysCheck(databaseDict(db));
    if (code != 0) return code;
    code = expiresCheck(databaseExpires(db));
    if (code != 0) return code;
    // So every entry with an expiry is in the index: it holds as many, each
    // once, at its own place.
    if (expiring != expiresCount(databaseExpires(db))) return 64;
    code = tierCheck(databaseDict(db));
    if (code != 0) return code;
  }
  return 0;
}

/** The invariants of an entry's value: 0, or the code of its type's failed check. */
function valueCheck(db: u32, entry: u32): u32 {
  return entryOperations(entry).check(db, entry);
}

/** `valueCheck` of all keys in memory; O(elements), so it is not part of `databasesCheck`. */
export function valuesCheck(): u32 {
  if (!INVARIANTS) return 0;
  let code: u32 = 0;
  for (let db: u32 = 0; db < databasesCount(); db++) {
    let cursor: u64 = 0;
    do {
      emittedReset();
      cursor = keysScan(databaseDict(db), cursor);
      for (let i: u32 = 0; i < emittedCount && code == 0; i++) {
        code = valueCheck(db, emittedAt(i));
      }
    } while (cursor != 0 && code == 0);
  }
  emittedReset();
  return code;
}

/** The table of a database's keys. */
function keysCheck(keys: u32): i32 {
  if (!hasSlots) return dictCheck(keys);
  let total: u32 = 0;
  let totalExpiring: u32 = 0;
  for (let slot: u32 = 0; slot < SLOT_COUNT; slot++) {
    const dict = slotDict(keys, slot);
    if ((slotWithKeys(keys, slot) == slot) != (slotCount(keys, slot) != 0)) {
      return 70;
    }
    const bucket = dict == 0 ? 0 : bucketOf(dict, 0);
    // The word of the slot says the same.
    if (keysBucket(keys, <u64>slot << 32) != bucket) return 71;
    if (dict == 0) continue;
    const code = dictCheck(dict);
    if (code != 0) return code;
    if (!areOfSlot(keys, dict, slot)) return 72;
    total += elements;
    totalExpiring += expiring;
  }
  expiring = totalExpiring;
  return total == dictCount(keys) ? 0 : 73;
}

/** Whether all keys of a dict belong to a slot, and are found there. */
function areOfSlot(keys: u32, dict: u32, slot: u32): bool {
  const end = walkEnd(dict);
  for (let position: u32 = 0; position < end; position++) {
    const head = walkBucket(dict, position);
    for (let bucket = head; bucket != 0;) {
      for (let slots = usedMask(bucket); slots != 0; slots &= slots - 1) {
        const entry = load<u32>(slotAddress(bucket, ctz(slots)));
        const hash = keyHash(entryKey(entry), entryKeyLength(entry));
        if (slotOfHash(hash) != slot || keysBucket(keys, hash) != head) {
          return false;
        }
      }
      bucket = hasChild(bucket) ? childOf(bucket) : 0;
    }
  }
  return true;
}
