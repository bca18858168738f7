/**
 * Slots and the fast lane. In a cluster a kernel may run only if its keys are of one
 * slot that is served here. The host keeps a table of them, a byte a slot, which is
 * 1 where it would do no more than run the command. In all other cases the command
 * is the host's: it may have to answer MOVED, ASK, CROSSSLOT, …
 */
import { SLOT_COUNT } from "../base/crc16";
import { alloc } from "../base/memory";
import { keyHash, slotOfHash } from "../keyspace/key_hash";
import { argLength, argPtr, frameArgc } from "../resp/frame";
import { Keys, keysEnd, keysStep } from "./kernels";
import { laneKeyHash } from "./lane_common";

let table: u32 = 0;
/** The only slot that the script which runs may reach; any if negative. */
let onlySlot: i32 = -1;

/** Makes the table, of slots that are not served; false when out of memory. */
export function laneSlotsInit(): bool {
  table = alloc(SLOT_COUNT);
  if (table != 0) memory.fill(table, 0, SLOT_COUNT);
  return table != 0;
}

/** Address of the table; 0 without a cluster. */
export function laneSlots(): u32 {
  return table;
}

/** Restricts the lane to one slot, or to none in particular if it is negative. */
export function laneOnlySlot(slot: i32): void {
  onlySlot = slot;
}

/** Whether the keys of the command in the frame are of one slot that is served, and may be reached. */
// @ts-ignore: decorator
@inline
export function areKeysServed(keys: Keys): bool {
  // A kernel that lacks its key leaves the command to its handler.
  if (keys == Keys.None || frameArgc < 2) return true;
  const slot = slotOfHash(laneKeyHash());
  if (load<u8>(table + slot) == 0 || onlySlot >= 0 && slot != <u32>onlySlot) return false;
  return keys == Keys.First || areOthersOfSlot(keys, slot);
}

function areOthersOfSlot(keys: Keys, slot: u32): bool {
  const step = keysStep(keys);
  const end = keysEnd(keys);
  for (let i: u32 = 1 + step; i < end; i += step) {
    if (slotOfHash(keyHash(argPtr(i), argLength(i))) != slot) return false;
  }
  return true;
}
