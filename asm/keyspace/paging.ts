/** The conversion of large values to paged ones. */
import { bufferData, bufferLength, bufferReset, bufferSetLength } from "../base/buffer";
import { atOnce } from "../paged/bulk_load";
import { hostPageFailed, PAGE_NO_MEMORY } from "../paged/host";
import { pagedOperations } from "../paged/operations";
import { pagedPlaced, pagedWorkBegin } from "../paged/value";
import { markChanged } from "./cold";
import { databaseDict, databasesCount } from "./database";
import { keysLocate } from "./database_keys";
import { ENCODING_PAGED, entryBody, entryType, newMarks, entryShape } from "./entry";
import { entryFreeValue, replaceValue } from "./entry_value";
import { pagingQueue, QUEUED_BYTES, wantsPaging } from "./paging_queue";
import { snapshotKeep, snapshotOn } from "./snapshot";
import { undoOpen, undoReserve, undoResume, undoSuspend } from "./undo";

function pagedFormOf(entry: u32): u32 {
  const operations = pagedOperations(entryType(entry));
  const paged = operations.create();
  if (!operations.bulkLoad(paged, entry, atOnce())) unreachable();
  return paged;
}

/** Pages a value within a command that is about to make it large. If it throws, the entry is unchanged. */
export function entryToPagesNow(entry: u32): void {
  if (!undoReserve(4)) hostPageFailed(PAGE_NO_MEMORY);
  const wasOpen = undoSuspend();
  const paged = pagedFormOf(entry);
  undoResume(wasOpen);
  replaceValue(entry, ENCODING_PAGED, paged);
  pagedPlaced(paged);
  if (newMarks != 0) markChanged(entry, entry);
}

/**
 * Replaces the value of an entry with a paged one of the same contents. It records
 * nothing, so no undo log may refer to the entry. If it throws, the entry is unchanged.
 */
export function entryToPages(entry: u32): void {
  entrySetPaged(entry, pagedFormOf(entry));
}

/** The last step of `entryToPages`: frees the entry's value, and gives it the paged one. */
export function entrySetPaged(entry: u32, paged: u32): void {
  const tag = entryType(entry);
  entryFreeValue(entry);
  store<u8>(entry, <u8>entryShape(tag, ENCODING_PAGED));
  store<u32>(entryBody(entry), paged);
  pagedPlaced(paged);
}

/** The database of the entry that `pagingTake` has returned. */
export let takenDb: u32 = 0;

/** Takes a record off the queue, which must have one: its entry, or 0 if that is not to be paged any more. */
export function pagingTake(): u32 {
  const length = bufferLength(pagingQueue) - QUEUED_BYTES;
  const at = bufferData(pagingQueue) + length;
  const hash = load<u64>(at);
  const entry = load<u32>(at, 8);
  takenDb = load<u32>(at, 12);
  if (length == 0) bufferReset(pagingQueue);
  else bufferSetLength(pagingQueue, length);
  return takenDb < databasesCount() && keysLocate(databaseDict(takenDb), entry, hash) && wantsPaging(entry) ? entry : 0;
}

/** Above a store: converts a value of the queue; true while more remain. After a throw, `pagedAbort` must follow. */
export function pagingRun(): bool {
  if (undoOpen) unreachable();
  if (bufferLength(pagingQueue) == 0) return false;
  const entry = pagingTake();
  if (entry != 0) {
    if (snapshotOn) snapshotKeep(takenDb, entry);
    pagedWorkBegin();
    entryToPages(entry);
    markChanged(entry, entry);
  }
  return bufferLength(pagingQueue) != 0;
}
