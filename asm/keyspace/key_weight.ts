/** Estimates the size of a key's value, from which the size of a reply is predicted. */
import { isPageable, pagedOperations } from "../paged/operations";
import { tierOn } from "../tier/state";
import { coldOn } from "./cold";
import { databaseDict } from "./database";
import { keysFind } from "./database_keys";
import { entryIsPaged, entryType } from "./entry";
import { entryUsage } from "./entry_value";
import { keyHash } from "./key_hash";
import { peekOpen } from "./peek";

function entryWeight(entry: u32): f64 {
  const tag = entryType(entry);
  const weight = isPageable(tag) && !entryIsPaged(entry) ? pagedOperations(tag).weight(entry) : 0;
  // Only the encodings that have a weight take long to measure.
  return weight != 0 ? weight : entryUsage(entry);
}

/** The bytes of a key's value if it is in the heap; infinite if it may be elsewhere. */
export function residentWeight(db: u32, key: u32, length: u32): f64 {
  const entry = keysFind(databaseDict(db), key, length, keyHash(key, length));
  if (entry != 0) return entryWeight(entry);
  return coldOn || tierOn ? Infinity : 0;
}

/** The bytes of a key's value wherever it is. It throws as a lookup does, and `peekClose` must follow. */
export function keyWeight(db: u32, key: u32, length: u32): f64 {
  const entry = peekOpen(db, key, length);
  return entry == 0 ? 0 : entryWeight(entry);
}
