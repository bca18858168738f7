/** Reading keys for key observers (keyspace/change_log.ts), and finding them in a backfill. */
import { observedAppend } from "../keyspace/change_log";
import { coldOn, isBuried } from "../keyspace/cold";
import { coldDrop } from "../keyspace/cold_fetch";
import { storedType } from "../keyspace/cold_value";
import { databaseCold, databaseDict } from "../keyspace/database";
import { keysFind } from "../keyspace/database_keys";
import { entryKey, entryKeyLength, entryType } from "../keyspace/entry";
import { keyHash } from "../keyspace/key_hash";
import { find } from "../keyspace/keyspace";
import { hasPrefixOf, Subscription } from "../keyspace/subscriptions";
import { emittedAt, emittedCount, emittedLost } from "../structures/dict/dict_scan";
import { storedIsCold } from "./stored_keys";

/** The entry that `observedRead` has fetched from the LSM store, or 0, and its database. */
let fetched: u32 = 0;
let fetchedDb: u32 = 0;

/**
 * The entry of a key, expired or not, if it has one of the subscription's types; else 0.
 * It counts as no access. `observedRelease` follows. Throws as `find` does.
 */
export function observedRead(address: u32, key: u32, length: u32): u32 {
  const subscription = changetype<Subscription>(address);
  const db = subscription.db;
  const wasCold = coldOn && storedIsCold(db, key, length);
  const entry = find(db, key, length);
  fetched = wasCold ? entry : 0;
  fetchedDb = db;
  return entry != 0 && subscription.observes(entryType(entry)) ? entry : 0;
}

/** Takes the key out of memory again if it was on disk only. */
export function observedRelease(): void {
  if (fetched != 0) coldDrop(fetchedDb, fetched);
  fetched = 0;
}

/** Logs those of the entries emitted by `scanRun` that match; false when out of memory. */
export function observedAppendEmitted(address: u32): bool {
  const subscription = changetype<Subscription>(address);
  for (let i: u32 = 0; i < emittedCount; i++) {
    const entry = emittedAt(i);
    const key = entryKey(entry);
    const length = entryKeyLength(entry);
    if (
      subscription.observes(entryType(entry)) &&
      hasPrefixOf(subscription, key, length) &&
      !observedAppend(address, key, length)
    ) return false;
  }
  return !emittedLost;
}

/**
 * Logs a key of the LSM store if it exists and matches; `value` is the beginning of
 * what the store has. False when out of memory.
 */
export function observedAppendStored(
  address: u32,
  key: u32,
  length: u32,
  value: u32,
): bool {
  const subscription = changetype<Subscription>(address);
  if (!hasPrefixOf(subscription, key, length)) return true;
  const db = subscription.db;
  const hash = keyHash(key, length);
  const entry = keysFind(databaseDict(db), key, length, hash);
  if (entry == 0 && isBuried(databaseCold(db), key, length, hash)) return true;
  const type = entry != 0 ? <i32>entryType(entry) : storedType(value);
  // A value of an unknown type cannot be fetched.
  if (type < 0 || !subscription.observes(type)) return true;
  return observedAppend(address, key, length);
}
