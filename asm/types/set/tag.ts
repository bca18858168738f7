/** The tag of sets, and the encoding that only they have (keyspace/entry.ts). */
import { ENCODING_PAGED, ENCODING_TABLE, entryIs } from "../../keyspace/entry";

export const TYPE_SET: u32 = 2;

export const ENCODING_INTSET: u32 = 4;

/** Whether an entry holds a set. */
// @ts-ignore: decorator
@inline
export function entryIsSet(entry: u32): bool {
  return entryIs(entry, TYPE_SET);
}

/** Whether `tag | encoding << 4` is that of a set whose members may expire. */
// @ts-ignore: decorator
@inline
export function isTimedSetShape(shape: u32): bool {
  return shape == (TYPE_SET | ENCODING_TABLE << 4) || shape == (TYPE_SET | ENCODING_PAGED << 4);
}

/** Whether an entry holds a set whose members may expire. */
// @ts-ignore: decorator
@inline
export function entryIsTimedSet(entry: u32): bool {
  return isTimedSetShape(<u32>load<u8>(entry));
}
