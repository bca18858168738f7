/** The numbers of a database's keys, summed over the tiers that hold them. */
import { tierKeys, tierVolatileKeys } from "../tier/keys";
import { coldKeys, coldVolatileKeys } from "./cold";
import { databaseKeys, databaseVolatileKeys } from "./database";

/** Returns the number of keys in the core's heap and the second tier. */
export function keysInMemory(db: u32): f64 {
  return <f64>databaseKeys(db) + tierKeys(db);
}

/** Returns the number of all keys, including those that only the LSM store has. */
export function keysInAllTiers(db: u32): f64 {
  return keysInMemory(db) + coldKeys(db);
}

/** Returns the number of all keys that expire. */
export function volatileKeysInAllTiers(db: u32): f64 {
  return <f64>databaseVolatileKeys(db) + tierVolatileKeys(db) + coldVolatileKeys(db);
}
