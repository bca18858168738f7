/**
 * Keys that a walk over the LSM store comes by: what it has may be deleted
 * since, or be in memory as well, perhaps with another value.
 */
import { globMatch } from "../base/glob";
import { isBlessed } from "../keyspace/blessed";
import { expiryMs, lfuDecayed, stalenessOf } from "../keyspace/clock";
import { isBuried } from "../keyspace/cold";
import { accessRecall } from "../keyspace/cold_access";
import { storedType } from "../keyspace/cold_value";
import { VALUE_EXPIRES, VALUE_HEAD_BYTES } from "../keyspace/stored_layout";
import { databaseCold, databaseDict } from "../keyspace/database";
import { keysFind } from "../keyspace/database_keys";
import { entryExpires, entryIsPaged, entryLru, entryType, entryWhen, valuePtr } from "../keyspace/entry";
import { EVICT_LFU, EVICT_LRU, EVICT_TTL } from "../keyspace/evict";
import { isExpired } from "../keyspace/expiry";
import { keyHash, slotOfHash } from "../keyspace/key_hash";
import { random32 } from "../keyspace/random";
import { hiddenOn, SLOT_HIDDEN, SLOT_OPEN, slotState, stillOn } from "../keyspace/slot_states";
import { pagedUsage } from "../paged/value";

/** Whether the key is in the store only; neither fetches it nor counts. */
export function storedIsCold(db: u32, key: u32, length: u32): bool {
  const hash = keyHash(key, length);
  return keysFind(databaseDict(db), key, length, hash) == 0 &&
    !isBuried(databaseCold(db), key, length, hash);
}

/** Whether a name matches (`patternLength` -1: any) and is of no hidden slot. */
export function storedNameMatches(key: u32, length: u32, pattern: u32, patternLength: i32): bool {
  if (
    patternLength >= 0 &&
    !globMatch(pattern, <u32>patternLength, key, length, false)
  ) return false;
  return !hiddenOn || slotState(slotOfHash(keyHash(key, length))) != SLOT_HIDDEN;
}

/**
 * Whether a key is there, of no hidden slot, not past its time, and matches (`patternLength` and
 * `type` -1: any). `value` is the beginning of what the store has. Of keys that
 * are in memory, too, that counts, unless `coldOnly` leaves them out.
 */
export function storedMatches(
  db: u32,
  key: u32,
  length: u32,
  value: u32,
  pattern: u32,
  patternLength: i32,
  type: i32,
  coldOnly: bool,
): bool {
  if (!storedNameMatches(key, length, pattern, patternLength)) return false;
  const hash = keyHash(key, length);
  const entry = keysFind(databaseDict(db), key, length, hash);
  if (entry != 0) {
    return !coldOnly && !isExpired(entry) &&
      (type < 0 || entryType(entry) == <u32>type);
  }
  if (isBuried(databaseCold(db), key, length, hash)) return false;
  if (type >= 0 && storedType(value) != type) return false;
  return (load<u8>(value, 1) & VALUE_EXPIRES) == 0 ||
    load<i64>(value, VALUE_HEAD_BYTES) >= expiryMs;
}

/**
 * How good a stored key is to evict from disk, by EVICT_*: higher is better, and -1 means
 * that it must stay or is gone. `value` is the beginning of what the store has; for a
 * key that is in memory, its entry counts instead.
 */
export function storedEvictionScore(
  db: u32,
  key: u32,
  length: u32,
  value: u32,
  how: u32,
  volatileOnly: bool,
): f64 {
  const hash = keyHash(key, length);
  if (stillOn && slotState(slotOfHash(hash)) != SLOT_OPEN) return -1;
  let whenMs: i64 = 0;
  let access: u32;
  const entry = keysFind(databaseDict(db), key, length, hash);
  if (entry != 0) {
    if (entryExpires(entry)) whenMs = entryWhen(entry);
    access = entryLru(entry);
  } else {
    if (isBuried(databaseCold(db), key, length, hash)) return -1;
    if (load<u8>(value, 1) & VALUE_EXPIRES) whenMs = load<i64>(value, VALUE_HEAD_BYTES);
    access = accessRecall(db, key, length, load<u32>(value, 1) >> 8);
  }
  if (whenMs != 0 && whenMs < expiryMs) return f64.MAX_VALUE;
  if (volatileOnly && whenMs == 0 || isBlessed(db, key, length)) return -1;
  if (how == EVICT_TTL) return 1 / <f64>max<i64>(whenMs - expiryMs, 1);
  if (how == EVICT_LFU) return <f64>(255 - lfuDecayed(access));
  return <f64>(how == EVICT_LRU ? stalenessOf(access) : random32());
}

/** Bytes of the pages of an entry's value, about; 0 if it is not paged. */
export function entryPagedBytes(entry: u32): f64 {
  return entryIsPaged(entry) ? pagedUsage(valuePtr(entry)) : 0;
}
