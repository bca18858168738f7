/** DEBUG RELOAD: entries are replaced by what is read from their form in the store. */
import {
  outFailed,
  outTruncate,
  rdbOutData,
  rdbOutLength,
} from "../rdb/out";
import { coldSpace } from "./cold";
import { arriveFrom } from "./cold_fetch";
import { coldWrite, RECORD_HEAD_BYTES } from "./cold_value";
import { KEY_HEAD_BYTES } from "./stored_layout";
import { attach, takeOut } from "./attach";
import {
  entryEpoch,
  entryIsPaged,
  entryMarks,
  entrySetEpoch,
  entrySetMarks,
} from "./entry";
import { entryFree } from "./entry_value";

/** Reloads an entry. False when out of memory, nothing changed. */
export function coldReload(db: u32, entry: u32): bool {
  // Pages have the same form in memory as in the store.
  if (entryIsPaged(entry)) return true;
  const start = rdbOutLength();
  coldWrite(coldSpace(db), entry);
  const ok = !outFailed() && replaced(db, entry, start);
  outTruncate(start);
  return ok;
}

function replaced(db: u32, entry: u32, start: u32): bool {
  const record = rdbOutData() + start;
  const keyLength = load<u32>(record);
  const valueLength = load<u32>(record, 4) >> 1;
  const key = record + RECORD_HEAD_BYTES;
  const marks = entryMarks(entry);
  takeOut(db, entry);
  const reloaded = arriveFrom(
    db,
    key + KEY_HEAD_BYTES,
    keyLength - KEY_HEAD_BYTES,
    key + keyLength,
    valueLength,
  );
  if (reloaded == 0) {
    attach(db, entry);
    return false;
  }
  entrySetMarks(reloaded, marks);
  // A checkpoint under way has it only if it had the old one.
  entrySetEpoch(reloaded, entryEpoch(entry));
  entryFree(entry);
  return true;
}
