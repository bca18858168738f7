/** Removing groups and consumers, with their pending entries. */
import { undoFree, undoReserve } from "../../keyspace/undo";
import { GROUP_CONSUMERS, STREAM_GROUPS } from "./layout";
import { isInPages, pagesDiscard } from "./pending_pages";
import { listAt, listCount, listRemove } from "./groups";
import { pendingAt, pendingCount, pendingDiscard, pendingRemove } from "./pending";

/** Records that one change of a list may write. */
const RECORDS: u32 = 64;

/** Removes a group with all it holds; false when out of memory. */
export function groupRemove(stream: u32, group: u32): bool {
  if (!undoReserve(RECORDS)) return false;
  if (!listRemove(stream + STREAM_GROUPS, group)) return false;
  if (isInPages(group)) pagesDiscard(group);
  const consumers = load<u32>(group, GROUP_CONSUMERS);
  if (!pendingDiscard(group) || !undoReserve(listCount(consumers) + RECORDS)) return false;
  for (let i: u32 = 0; i < listCount(consumers); i++) undoFree(listAt(consumers, i));
  undoFree(consumers);
  undoFree(group);
  return true;
}

/** Removes a consumer with what is pending for it; false when out of memory. */
export function consumerRemove(group: u32, consumer: u32): bool {
  while (pendingCount(consumer) != 0) {
    if (!pendingRemove(group, pendingAt(group, consumer))) return false;
  }
  if (!undoReserve(RECORDS)) return false;
  if (!listRemove(group + GROUP_CONSUMERS, consumer)) return false;
  undoFree(consumer);
  return true;
}
