/**
 * Keys that a walk over the LSM store comes by: what it has may be deleted
 * since, or be in memory as well, perhaps with another value.
 */
import { globMatch } from "../base/glob";
import { expiryMs } from "../keyspace/clock";
import { isBuried } from "../keyspace/cold";
import {
  storedType,
  VALUE_EXPIRES,
  VALUE_HEAD_BYTES,
} from "../keyspace/cold_value";
import { databaseCold, databaseDict } from "../keyspace/database";
import { keysFind } from "../keyspace/database_keys";
import { entryType } from "../keyspace/entry";
import { isExpired } from "../keyspace/expiry";
import { keyHash, slotOfHash } from "../keyspace/key_hash";
import { hiddenOn, SLOT_HIDDEN, slotState } from "../keyspace/slot_states";

/** Whether the key is in the store only; neither fetches it nor counts. */
export function storedIsCold(db: u32, key: u32, length: u32): bool {
  const hash = keyHash(key, length);
  return keysFind(databaseDict(db), key, length, hash) == 0 &&
    !isBuried(databaseCold(db), key, length, hash);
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
  if (
    patternLength >= 0 &&
    !globMatch(pattern, <u32>patternLength, key, length, false)
  ) return false;
  const hash = keyHash(key, length);
  if (hiddenOn && slotState(slotOfHash(hash)) == SLOT_HIDDEN) return false;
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
