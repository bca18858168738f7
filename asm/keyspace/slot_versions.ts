/**
 * When each slot last changed, on a logical clock that the host advances. A read over several
 * shards is validated with it (rule T12). Nothing is recorded until the first such read.
 */
import { keySlot, SLOT_COUNT } from "../base/crc16";
import { alloc } from "../base/memory";
import { changeLogListen } from "./change_log";

/** The bit of `listening` behind those of the change log's readers. */
export const READER_VERSIONS: u32 = 3;

/** An f64 for each slot. */
let table: u32 = 0;
let clock: f64 = 1;
/** The last change of all slots at once. */
let allVersion: f64 = 1;

/** Returns a time that is later than all changes so far, and no later than any to come; 0 when out of memory. */
export function slotVersionsTick(): f64 {
  if (table == 0) {
    table = alloc(SLOT_COUNT * 8);
    if (table == 0) return 0;
    memory.fill(table, 0, SLOT_COUNT * 8);
    changeLogListen(READER_VERSIONS, true);
  }
  return ++clock;
}

/** Whether a slot may have changed since a tick. */
export function slotChangedSince(slot: u32, time: f64): bool {
  return allVersion >= time || load<f64>(table + (slot << 3)) >= time;
}

export function slotVersionsTouch(key: u32, length: u32): void {
  store<f64>(table + (keySlot(key, length) << 3), clock);
}

export function slotVersionsTouchAll(): void {
  allVersion = clock;
}
