/** Decides whether a kernel may run, and keeps the reason if it may not. The host's side is src/server/execution/lane.ts. */
import { LONG_BUFFER_BYTES, temporaryIsTight } from "../base/temporary";
import { guards, isOfInterest } from "../keyspace/interest";
import { residentWeight } from "../keyspace/key_weight";
import { snapshotLacksLarge, snapshotOn } from "../keyspace/snapshot";
import { argLength, argPtr } from "../resp/frame";
import { conversionHolds } from "../tier/conversion";
import { converting } from "../tier/state";
import { Kernel, Keys, keysEnd, keysStep } from "./kernels";
import { laneDb, laneDbSet } from "./lane_common";
import { areKeysServed } from "./lane_slots";
import { rightsAllow } from "./rights";

// The bits of a mode.
export const LANE_READS: u32 = 1;
export const LANE_WRITES: u32 = 2;
/** The input is an append-only file: no inline commands, but annotations. */
export const LANE_LOG: u32 = 4;
/** Only for keys in slots that are served. */
export const LANE_SLOTS: u32 = 8;
/** Only what the rights of rights.ts allow. */
export const LANE_RIGHTS: u32 = 16;
/** The host is to hear of every command that a kernel has run. */
export const LANE_STEPS: u32 = 32;
/** A transaction that has arrived whole may run without being queued. */
export const LANE_TRANSACTIONS: u32 = 64;
/** The senders of commands. A kernel can be closed for each of them. */
export const LANE_CLIENT: u32 = 128;
export const LANE_SCRIPT: u32 = 256;
export const LANE_MASTER: u32 = 512;

// The reasons why a command takes the general path.
export const DETOUR_NO_KERNEL: u32 = 0;
export const DETOUR_DECLINED: u32 = 1;
export const DETOUR_CLIENT: u32 = 2;
export const DETOUR_PERMISSIONS: u32 = 3;
export const DETOUR_PLACE: u32 = 4;
export const DETOUR_RULE: u32 = 5;
export const DETOUR_EVENTS: u32 = 6;
export const DETOUR_MONITORING: u32 = 7;
export const DETOUR_OFF: u32 = 8;

export let mode: u32 = 0;
const detour: u32 = <u32>memory.data(4, 4);

/** Sets the database and the mode for the next commands. */
export function laneMode(database: u32, flags: u32): void {
  laneDbSet(database);
  mode = flags;
}

/** The address of the DETOUR_* for the last kernel that has not run. */
export function laneDetour(): u32 {
  return detour;
}

/** Notes a DETOUR_*, and returns false. */
export function refuse(reason: u32): bool {
  store<u32>(detour, reason);
  return false;
}

function hasGuardedKey(keys: Keys): bool {
  for (let i: u32 = 1; i < keysEnd(keys); i += keysStep(keys)) {
    if (isOfInterest(argPtr(i), argLength(i))) return true;
  }
  return false;
}

/** Whether the command may have to wait for a snapshot or a conversion of a large value, or for room for its reply. */
function hasBusyKey(kernel: Kernel): bool {
  const keys = kernel.keys;
  const isWeighed = temporaryIsTight() && (mode & LANE_CLIENT) != 0;
  let weight: f64 = 0;
  for (let i: u32 = 1; i < keysEnd(keys); i += keysStep(keys)) {
    if (!kernel.isReading && snapshotLacksLarge(laneDb, argPtr(i), argLength(i)) != 0) return true;
    if (conversionHolds(laneDb, argPtr(i), argLength(i))) return true;
    if (isWeighed) weight += residentWeight(laneDb, argPtr(i), argLength(i));
  }
  return weight >= <f64>LONG_BUFFER_BYTES;
}

/** Whether the kernel may run the command in the frame. `laneHashForget` must follow. */
// @ts-ignore: decorator
@inline
export function isOpen(kernel: Kernel): bool {
  if (mode & kernel.closedFor) return refuse(kernel.detour);
  if ((mode & (kernel.isReading ? LANE_READS : LANE_WRITES)) == 0) return refuse(DETOUR_CLIENT);
  if (mode & LANE_RIGHTS && !rightsAllow(kernel.id, laneDb)) return refuse(DETOUR_PERMISSIONS);
  if (mode & LANE_SLOTS && !areKeysServed(kernel.keys)) return refuse(DETOUR_PLACE);
  if ((<u32>snapshotOn | converting | <u32>temporaryIsTight()) != 0 && hasBusyKey(kernel)) return refuse(DETOUR_PLACE);
  return guards == 0 || !hasGuardedKey(kernel.keys) || refuse(DETOUR_PLACE);
}
