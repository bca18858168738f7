/** Reading the value of a key of the second tier without promoting it, one key at a time. */
import { RECORD_BYTES_MAX } from "./state";
import { databaseDict } from "../keyspace/database";
import { undoResume, undoSuspend } from "../keyspace/undo";
import { hostFailed } from "./host";
import { hashSlotOf, tableOf, tierLocate, tierOf } from "./keys";
import { packingForget } from "./packing";
import { isFlat, isRecord, recordHash, recordLabel } from "./record";
import { entryFreeNow, recordEntry } from "./record_value";
import { segmentFind } from "./segment";
import { segmentOf } from "./table";

const opening: u32 = <u32>memory.data(RECORD_BYTES_MAX, 8);
let opened: u32 = 0;

/** A private entry with the value of a whole record, until `tierClose`; 0 when out of memory. */
export function recordOpen(record: u32): u32 {
  tierClose();
  if (isFlat(record) && recordLabel(record) == 0) return record;
  const wasOpen = undoSuspend();
  opened = recordEntry(record);
  undoResume(wasOpen);
  packingForget();
  return opened;
}

/** `recordOpen` of what a scan has emitted, which does not promote the key. An entry is returned as it is. */
export function tierOpen(db: u32, entry: u32): u32 {
  if (!isRecord(entry)) return entry;
  tierLocate(tierOf(databaseDict(db)), entry, recordHash(entry), opening);
  return recordOpen(opening);
}

/** `recordOpen` of a key; 0 if the second tier does not have it. Throws when out of memory. */
export function tierPeek(db: u32, key: u32, length: u32, hash: u64): u32 {
  const table = tableOf(tierOf(databaseDict(db)), hashSlotOf(hash));
  if (table.count == 0 || segmentFind(segmentOf(table, hash), key, length, hash, opening) < 0) return 0;
  const entry = recordOpen(opening);
  if (entry == 0) hostFailed();
  return entry;
}

export function tierClose(): void {
  if (opened != 0) entryFreeNow(opened);
  opened = 0;
}
