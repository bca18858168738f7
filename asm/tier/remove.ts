/** Deleting a key of the second tier in place, which needs no memory in the first. */
import { blessedLeave } from "../keyspace/blessed";
import { databaseDict } from "../keyspace/database";
import { touched } from "../keyspace/touched";
import { tierLocate, tierOf, tierRemove, tierSegment, tierTrim } from "./keys";
import { recordHash } from "./record";
import { RECORD_BYTES_MAX } from "./state";

const removed: u32 = <u32>memory.data(RECORD_BYTES_MAX, 8);

/**
 * Deletes the key of a record's copy; `changes` counts as in `touched`. No undo log may be
 * open, and no snapshot may need the key.
 */
export function tierDelete(db: u32, record: u32, changes: u32): void {
  const tier = tierOf(databaseDict(db));
  const hash = recordHash(record);
  const index = tierLocate(tier, record, hash, removed);
  touched(db, removed, changes);
  blessedLeave(db, removed);
  tierRemove(tier, tierSegment(tier, hash), index, removed);
  tierTrim(tier, hash);
}
