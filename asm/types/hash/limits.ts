/** Which hashes are kept small. */
import { ENCODING_HASHTABLE, ENCODING_PAGED, ENCODING_TABLE } from "../../keyspace/entry";

/** `hash-max-listpack-entries` and `hash-max-listpack-value`. */
export let hashEntriesMax: u32 = 512;
export let hashValueBytesMax: u32 = 64;

export function hashLimits(entries: u32, valueBytes: u32): void {
  hashEntriesMax = entries;
  hashValueBytesMax = valueBytes;
}

/** Whether a hash of so many fields, none of its texts longer, is kept small. */
export function hashBelongsSmall(fields: u32, longest: u32): bool {
  return fields <= hashEntriesMax && longest <= hashValueBytesMax;
}

/** Whether values of this encoding are tables: large hashes, and sets of which members expire. */
// @ts-ignore: decorator
@inline
export function isTable(encoding: u32): bool {
  return encoding == ENCODING_HASHTABLE || encoding == ENCODING_TABLE;
}

/** Whether a hash of this encoding is a table or paged. */
// @ts-ignore: decorator
@inline
export function isLargeEncoding(encoding: u32): bool {
  return encoding == ENCODING_HASHTABLE || encoding == ENCODING_PAGED;
}
