/** Lets periodic work and INFO skip the databases that hold nothing, with one call per database that does. */
import { dictBuckets } from "../structures/dict/dict_figures";
import { databaseDict, databaseExpires, databasesCount } from "./database";
import { expiresIsBare } from "./expires";
import { keysInAllTiers } from "./key_counts";
import { hasSlots } from "./key_hash";
import { slotKeysAreBare } from "./slot_keys";

function isInUse(db: u32): bool {
  const keys: u32 = databaseDict(db);
  const isBare: bool = hasSlots ? slotKeysAreBare(keys) : dictBuckets(keys) == 0;
  return !isBare || !expiresIsBare(databaseExpires(db)) || keysInAllTiers(db) != 0;
}

/** The first database after `db` that has keys, or tables left from them; -1 if there is none. */
export function databaseInUseAfter(db: i32): i32 {
  for (let next: u32 = <u32>(db + 1); next < databasesCount(); next++) {
    if (isInUse(next)) return <i32>next;
  }
  return -1;
}
