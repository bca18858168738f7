/** XDELEX and XACKDEL: deleting entries with a look at who refers to them. */
import { dirtyAdd, touched } from "../../../keyspace/touched";
import { argLength, argPtr } from "../../../resp/frame";
import { replyArray, replyInteger } from "../../../resp/reply";
import { departureNote } from "../departures";
import { streamOf } from "../layout";
import {
  isReferenced,
  REFERENCES_DELETE,
  REFERENCES_NONE,
  referencesRemove,
} from "../references";
import { streamDelete } from "../stream";
import { ID, idParse } from "./ids";
import { pendingFind, pendingRemove } from "../pending";

/** Outcomes for an entry, as they are replied. */
const NOT_THERE: i32 = -1;
const DELETED: i32 = 1;
const STILL_REFERENCED: i32 = 2;
const OUT_OF_MEMORY: i32 = -2;

/** Entries deleted, and references removed, by the command. */
let deleted: i32 = 0;
let changed: i32 = 0;

/** Deletes an entry as `references` allows; what has become of it. */
function deleteEntry(stream: u32, ms: u64, seq: u64, references: u32): i32 {
  if (references == REFERENCES_NONE && isReferenced(stream, ms, seq)) {
    return STILL_REFERENCED;
  }
  if (references == REFERENCES_DELETE) {
    const removed = referencesRemove(stream, ms, seq);
    if (removed < 0) return OUT_OF_MEMORY;
    changed += removed;
  }
  const result = streamDelete(stream, ms, seq);
  if (result < 0) return OUT_OF_MEMORY;
  if (result != 0 && !departureNote(0, ms, seq)) return OUT_OF_MEMORY;
  deleted += result;
  return result == 0 ? NOT_THERE : DELETED;
}

/**
 * XDELEX of the `count` IDs from argument `first` on, or, with a group, XACKDEL: only
 * of what is pending for it, which it is not any more. Replies what has become of
 * each. Returns how many were deleted, -1 when out of memory.
 */
export function streamDeleteReferenced(
  db: u32,
  entry: u32,
  group: u32,
  first: u32,
  count: u32,
  references: u32,
): i32 {
  deleted = changed = 0;
  replyArray(count);
  for (let i = first; i < first + count; i++) {
    idParse(ID, argPtr(i), argLength(i));
    const ms = load<u64>(ID);
    const seq = load<u64>(ID, 8);
    if (group != 0) {
      const pending = pendingFind(group, ms, seq);
      if (pending == 0) {
        replyInteger(NOT_THERE);
        continue;
      }
      if (!departureNote(group, ms, seq)) return -1;
      if (!pendingRemove(group, pending)) return -1;
      changed++;
    }
    const result = deleteEntry(streamOf(entry), ms, seq, references);
    if (result == OUT_OF_MEMORY) return -1;
    // An entry that was pending, and somebody else has deleted, is gone as well.
    replyInteger(group != 0 && result == NOT_THERE ? DELETED : result);
  }
  // To WATCH a key is as it was when only groups have changed.
  if (deleted != 0) touched(db, entry, deleted);
  dirtyAdd(changed);
  return deleted;
}
