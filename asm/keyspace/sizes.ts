/**
 * How many keys of a database have values of which size, by type: bytes of strings,
 * elements of collections. Sizes are counted in classes, as powers of two, by a walk over
 * the keys, so that writes need not know of it.
 *
 *   counts, u32 by type (TYPE_STRING to TYPE_HASH), then by class
 *   class 0 holds size 0; class n sizes from 2^(n-1) up to 2^n - 1
 *
 * As with SCAN, keys that are there from the beginning to the end are counted, others may
 * be; those that are on disk only are not.
 */
import { digitCount } from "../base/number";
import { valueLength } from "../types/value";
import { databaseDict } from "./database";
import { keysScan } from "./database_keys";
import { emittedAt, emittedCount, emittedReset } from "../structures/dict/dict_scan";
import {
  ENCODING_INT,
  ENTRY_INLINE,
  entryBody,
  entryEncoding,
  entryFlags,
  entryInlineLength,
  entryType,
  TYPE_HASH,
  TYPE_STRING,
  valuePtr,
} from "./entry";

const CLASSES: u32 = 33;
/** (TYPE_HASH + 1) * CLASSES * 4 */
const COUNTS_BYTES: u32 = 660;

const counts: u32 = <u32>memory.data(660);
/** Where the walk goes on; 0 at its beginning. */
let cursor: u64 = 0;

function stringLength(entry: u32): u32 {
  if (entryFlags(entry) & ENTRY_INLINE) return entryInlineLength(entry);
  if (entryEncoding(entry) != ENCODING_INT) return load<u32>(entryBody(entry), 4);
  const value = load<i64>(entryBody(entry));
  return value < 0 ? 1 + digitCount(0 - <u64>value) : digitCount(<u64>value);
}

function count(entry: u32): void {
  const type = entryType(entry);
  if (type > TYPE_HASH) return;
  const size = type == TYPE_STRING
    ? stringLength(entry)
    : valueLength(type, entryEncoding(entry), valuePtr(entry));
  const at = counts + (type * CLASSES + 32 - clz(size) << 2);
  store<u32>(at, load<u32>(at) + 1);
}

/** Begins to count the keys of a database; returns where the counts are. */
export function sizesBegin(): u32 {
  memory.fill(counts, 0, COUNTS_BYTES);
  cursor = 0;
  return counts;
}

/** Counts the keys of that many positions more; true while others remain. */
export function sizesCount(db: u32, positions: u32): bool {
  const keys = databaseDict(db);
  do {
    emittedReset();
    cursor = keysScan(keys, cursor);
    for (let i: u32 = 0; i < emittedCount; i++) count(emittedAt(i));
  } while (cursor != 0 && --positions != 0);
  emittedReset();
  return cursor != 0;
}
