/** The state and the limits of the second tier that the rest of the core reads (docs/internals/decisions/0055-a-full-heap.md). */
import { HEADROOM_SHIFT } from "../base/memory";

/** Marks of entries. The LSM engine uses the same bits, and has no second tier. */
export const MARK_RECORD: u32 = 0x8000;
/** The reference bit of CLOCK. */
export const MARK_REFERENCED: u32 = 0x4000;
/** The only mark of an entry that has neither changed nor been looked up again since its promotion. In a record, the bit is MARK_BLOCK. */
export const MARK_UNCHANGED: u32 = 0x1000;

/** The first tier's share of the heap that data may take. The rest is for single commands and fragmentation. */
export const FIRST_SHARE: f64 = 0.8;
/** That share of a whole address space without its headroom: the usual size of the first tier. */
export const TIER_FIRST_BYTES: f64 = FIRST_SHARE * <f64>((<u64>1 << 32) - (<u64>1 << 32 - HEADROOM_SHIFT));

/** An entry with a longer key stays in the first tier. */
export const KEY_BYTES_MAX: u32 = 16384;
/** The longest record: such a key, 1 KiB of a value, and the headers. */
export const RECORD_BYTES_MAX: u32 = KEY_BYTES_MAX + 1024 + 64;

/** The offset of the pointer to its `TierKeys` in a database's table of keys. */
export const TIER_OF_KEYS: u32 = 32;

/** Whether the second tier is in use. Until then, nothing else here costs anything. */
export let tierOn: bool = false;

export function tierIsOn(): bool {
  return tierOn;
}

export function tierSetOn(value: bool): void {
  tierOn = value;
}

/** Whether the first tier was full, or nearly so, at the last balance. */
export let isFirstFull: bool = false;

/** The same of the second tier. */
export let isSecondFull: bool = false;

export function setFullness(first: bool, second: bool): void {
  isFirstFull = first;
  isSecondFull = second;
}

/** The entry whose value is partly copied to pages (conversion.ts), or 0. */
export let converting: u32 = 0;

export function setConverting(entry: u32): void {
  converting = entry;
}

/** Must precede any change of an entry or its value. */
// @ts-ignore: decorator
@inline
export function conversionDisturb(entry: u32): void {
  if (entry == converting) converting = 0;
}
