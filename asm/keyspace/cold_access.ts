/**
 * The access bits of keys that have left memory. A read does not make a key dirty, so
 * the store knows only the access bits of its last write. Eviction from disk would
 * therefore take keys that are only read for unused ones.
 *
 * The table is a direct-mapped cache. A key that loses its slot falls back to the
 * stored bits; one that shares a slot and a fingerprint gets another key's.
 *
 *   slot, u32: bits 0-23 access bits   24-31 fingerprint, 1 to 255; 0: empty
 */
import { alloc, free } from "../base/memory";
import { xxh64 } from "../base/xxh64";
import { idleOf, lfuDecayed, usesLfu } from "./clock";

let table: u32 = 0;
let slots: u32 = 0;

/** Gives the table so many slots, all empty; 0 turns it off. False when out of memory. */
export function coldAccessResize(count: u32): bool {
  if (count == slots) return true;
  free(table);
  table = count == 0 ? 0 : alloc(count << 2);
  slots = table == 0 ? 0 : count;
  memory.fill(table, 0, slots << 2);
  return slots == count;
}

function slotOf(hash: u64): u32 {
  return table + (<u32>((hash >> 32) * slots >> 32) << 2);
}

function fingerprintOf(hash: u64): u32 {
  return <u32>hash % 255 + 1;
}

/** Remembers the access bits of a key that leaves memory. */
export function accessNote(db: u32, key: u32, length: u32, bits: u32): void {
  if (slots == 0) return;
  const hash = xxh64(key, length, db);
  store<u32>(slotOf(hash), fingerprintOf(hash) << 24 | bits);
}

/** The access bits of a key that is not in memory: those remembered, or the stored ones. */
export function accessRecall(db: u32, key: u32, length: u32, stored: u32): u32 {
  if (slots == 0) return stored;
  const hash = xxh64(key, length, db);
  const slot = load<u32>(slotOf(hash));
  if (slot >> 24 != fingerprintOf(hash)) return stored;
  const bits = slot & 0xffffff;
  const isHotter = usesLfu()
    ? lfuDecayed(bits) >= lfuDecayed(stored)
    : idleOf(bits) <= idleOf(stored);
  return isHotter ? bits : stored;
}
