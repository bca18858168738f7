/**
 * References of consumer groups to entries, and what deleting an entry does
 * about them. They are looked up in the tree of each group: an index of its own
 * would make reading and acknowledging pay for those who delete.
 */
import { departureNote } from "./departures";
import { groupsOf, listAt, listCount } from "./groups";
import { GROUP_LAST, idCompare } from "./layout";
import { pendingFind, pendingRemove } from "./pending";

/** References stay: the groups have entries pending that are not there. */
export const REFERENCES_KEEP: u32 = 0;
/** References are removed, too. */
export const REFERENCES_DELETE: u32 = 1;
/** Only entries go that all groups have read and acknowledged. */
export const REFERENCES_NONE: u32 = 2;

/** Whether a group has yet to read the entry, or to acknowledge it. */
export function isReferenced(stream: u32, ms: u64, seq: u64): bool {
  const groups = groupsOf(stream);
  for (let i: u32 = 0; i < listCount(groups); i++) {
    const group = listAt(groups, i);
    if (idCompare(group + GROUP_LAST, ms, seq) < 0) return true;
    if (pendingFind(group, ms, seq) != 0) return true;
  }
  return false;
}

/** The entry is pending for no group any more: for how many it was, -1 when out of memory. */
export function referencesRemove(stream: u32, ms: u64, seq: u64): i32 {
  const groups = groupsOf(stream);
  let removed: i32 = 0;
  for (let i: u32 = 0; i < listCount(groups); i++) {
    const group = listAt(groups, i);
    const pending = pendingFind(group, ms, seq);
    if (pending == 0) continue;
    if (!departureNote(group, ms, seq)) return -1;
    if (!pendingRemove(group, pending)) return -1;
    removed++;
  }
  return removed;
}
