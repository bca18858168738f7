/**
 * How many keys of a database have values of which size, by type: bytes of strings,
 * elements of collections. Sizes are counted in classes, as powers of two, by a walk over
 * the keys, so that writes need not know of it.
 *
 *   counts, u32 by tag, of the types that have size classes, then by class
 *   class 0 holds size 0; class n sizes from 2^(n-1) up to 2^n - 1
 *
 * As with SCAN, keys that are there from the beginning to the end are counted, others may
 * be; those that are on disk only are not.
 */
import { databaseDict } from "./database";
import { isRecord, recordValueLength } from "../tier/record";
import { tiersScan } from "../tier/scan";
import { emittedAt, emittedCount, emittedReset } from "../structures/dict/dict_scan";
import { entryType } from "./entry";
import { operationsOf } from "../types/table";
import { entryLength } from "./entry_value";

const CLASSES: u32 = 33;
/** Tags of the types that have size classes are below this. */
const TYPES: u32 = 5;
const COUNTS_BYTES: u32 = TYPES * CLASSES * 4;

const counts: u32 = <u32>memory.data(COUNTS_BYTES);
/** Where the walk goes on; 0 at its beginning. */
let cursor: u64 = 0;

function count(entry: u32): void {
  const type = entryType(entry);
  if (!operationsOf(type).hasSizeClasses) return;
  if (type >= TYPES) unreachable();
  const size = isRecord(entry) ? recordValueLength(entry) : entryLength(entry);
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
    cursor = tiersScan(keys, cursor);
    for (let i: u32 = 0; i < emittedCount; i++) count(emittedAt(i));
  } while (cursor != 0 && --positions != 0);
  emittedReset();
  return cursor != 0;
}
