/** Reading the value of a key of the second tier without promoting it, one key at a time. */
import { RECORD_BYTES_MAX } from "./state";
import { databaseDict } from "../keyspace/database";
import { undoResume, undoSuspend } from "../keyspace/undo";
import { tierLocate, tierOf } from "./keys";
import { isFlat, isRecord, recordHash } from "./record";
import { entryFreeNow, recordEntry } from "./record_value";

const opening: u32 = <u32>memory.data(RECORD_BYTES_MAX, 8);
let opened: u32 = 0;

/** A private entry with the value of a whole record, until `tierClose`; 0 when out of memory. */
export function recordOpen(record: u32): u32 {
  tierClose();
  if (isFlat(record)) return record;
  const wasOpen = undoSuspend();
  opened = recordEntry(record);
  undoResume(wasOpen);
  return opened;
}

/** `recordOpen` of what a scan has emitted, which does not promote the key. An entry is returned as it is. */
export function tierOpen(db: u32, entry: u32): u32 {
  if (!isRecord(entry)) return entry;
  tierLocate(tierOf(databaseDict(db)), entry, recordHash(entry), opening);
  return recordOpen(opening);
}

export function tierClose(): void {
  if (opened != 0) entryFreeNow(opened);
  opened = 0;
}
