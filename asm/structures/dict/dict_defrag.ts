/** Defragmentation of a dict, in the order of a scan, which survives resizing (dict_scan.ts). */
import { DefragCursor, relocateAt, workCount, workIsOver } from "../../base/relocation";
import { hasChild, LAST_SLOT, slotAddress, usedMask } from "./dict";
import { nextCursor } from "./dict_scan";
import { walkBucket, walkEnd } from "./dict_walk";

/** Offsets of the two tables in a dict. */
const TABLE: u32 = 0;
const TARGET: u32 = 4;

/** May move the element whose address is stored at `holder`. It must not add or remove any. */
type Visit = (holder: u32, owner: u32) => void;

/**
 * Relocates the buckets of one position, and at position 0 the tables. Calls `visit` for
 * their elements, and returns the next position; 0 at the end.
 */
export function dictDefragAt(dict: u32, position: u32, visit: Visit, owner: u32): u32 {
  workCount();
  const end = walkEnd(dict);
  if (end == 0) return 0;
  if (position == 0) {
    relocateAt(dict + TABLE);
    relocateAt(dict + TARGET);
  }
  let bucket = walkBucket(dict, position & end - 1);
  while (bucket != 0) {
    for (let slots = usedMask(bucket); slots != 0; slots &= slots - 1) {
      visit(slotAddress(bucket, ctz(slots)), owner);
    }
    bucket = hasChild(bucket) ? relocateAt(slotAddress(bucket, LAST_SLOT)) : 0;
  }
  return nextCursor(position, end - 1);
}

/** `dictDefragAt` from the cursor's position until the work is over; true while more remains. */
export function dictDefrag(dict: u32, cursor: DefragCursor, visit: Visit, owner: u32): bool {
  do cursor.position = dictDefragAt(dict, cursor.position, visit, owner);
  while (cursor.position != 0 && !workIsOver());
  return cursor.position != 0;
}
