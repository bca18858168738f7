/**
 * Frees a retired dictionary that keeps a better one out: the cron walks over the second tier
 * once, and compresses that dictionary's records again. Pages wait until they are used.
 */
import { databaseDict, databasesCount } from "../keyspace/database";
import { demote } from "./demote";
import { tierOf } from "./keys";
import { labelNumber, packingForget, setUnwanted, unwanted } from "./packing";
import { PROMOTION_FAILED, tierPromoteHash } from "./promote";
import { recordHash, recordLabel } from "./record";
import { tierVisit } from "./scan";

/** A step looks at so many segments. Further records of one segment wait for another walk. */
const STEP_SEGMENTS: u32 = 32;
const FOUND_MAX: u32 = 128;

const hashes: u32 = <u32>memory.data(FOUND_MAX * 8, 8);
let foundCount: u32 = 0;
let db: u32 = 0;
let cursor: u64 = 0;

function noteRecord(record: u32): u32 {
  if (labelNumber(recordLabel(record)) == unwanted && foundCount < FOUND_MAX) {
    store<u64>(hashes + (foundCount++ << 3), recordHash(record));
  }
  return 0;
}

/** Does a step; false if no dictionary is unwanted. Only between commands. */
export function repackingStep(): bool {
  if (unwanted == 0 || db == databasesCount()) {
    setUnwanted(0);
    cursor = db = 0;
    return false;
  }
  const visitedDb = db;
  for (let segments: u32 = 0; segments < STEP_SEGMENTS && foundCount == 0 && db == visitedDb; segments++) {
    cursor = tierOf(databaseDict(db)).count == 0 ? 0 : tierVisit(databaseDict(db), cursor, 0, noteRecord);
    if (cursor == 0) db++;
  }
  while (foundCount != 0) {
    const hash = load<u64>(hashes + (--foundCount << 3));
    const entry = tierPromoteHash(visitedDb, hash);
    packingForget();
    if (entry > PROMOTION_FAILED) demote(visitedDb, entry, hash);
  }
  return true;
}
