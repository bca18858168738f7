/** The tag of hashes, and the encoding that only they have (keyspace/entry.ts). */
import { entryIs } from "../../keyspace/entry";

export const TYPE_HASH: u32 = 4;

export const ENCODING_LISTPACK_EX: u32 = 9;

// @ts-ignore: decorator
@inline
export function isHashTag(tag: u32): bool {
  return tag == TYPE_HASH;
}

/** Whether an entry holds a hash. */
// @ts-ignore: decorator
@inline
export function entryIsHash(entry: u32): bool {
  return entryIs(entry, TYPE_HASH);
}
