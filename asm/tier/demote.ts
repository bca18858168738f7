/** Keys on their way into the second tier. Only between commands, while no undo log is open. */
import { RECORD_BYTES_MAX, tierSetOn } from "./state";
import { takeOut } from "../keyspace/attach";
import { databaseDict } from "../keyspace/database";
import { epochKeep } from "../keyspace/epochs";
import { snapshotKeep, snapshotOn } from "../keyspace/snapshot";
import { undoOpen } from "../keyspace/undo";
import { tierAdd } from "./keys";
import { recordFree } from "./record";
import { entryFreeNow, hasRecordForm, recordMake } from "./record_value";

const record: u32 = <u32>memory.data(RECORD_BYTES_MAX, 8);
let demotions: f64 = 0;

/** Keys moved into the second tier since the start. */
export function tierDemotions(): f64 {
  return demotions;
}

/** Moves an entry with this hash; false if it has to stay, or there is no memory. */
export function demote(db: u32, entry: u32, hash: u64): bool {
  if (undoOpen) unreachable();
  if (!hasRecordForm(entry)) return false;
  // The snapshot may have passed its new place and not yet its old one.
  if (snapshotOn) snapshotKeep(db, entry);
  epochKeep(entry);
  const length = recordMake(record, entry, hash);
  if (length == 0) return false;
  tierSetOn(true);
  if (!tierAdd(databaseDict(db), record, length, hash)) {
    recordFree(record);
    return false;
  }
  takeOut(db, entry);
  entryFreeNow(entry);
  demotions++;
  return true;
}
