/**
 * Spilling of a snapshot's records to the host. A value is serialised in one go, and
 * may be larger than the heap has room for: its bytes then leave as they are made.
 */
import { memoryBufferMax } from "../base/memory";

// @ts-ignore: declared by the host
@external("host", "spill")
declare function hostSpill(ptr: u32, length: u32): void;

/** The host keeps these bytes aside. With `isLast`, it adds all such bytes to those that are spilled. */
// @ts-ignore: declared by the host
@external("host", "spillDeferred")
export declare function spillDeferred(ptr: u32, length: u32, isLast: bool): void;

/** Bytes from which the output is spilled; nothing is, outside of a record. */
export let spillAt: u64 = u64.MAX_VALUE;

/** Allows spilling while a record is written that nobody reads back, or forbids it. */
export function spillAllow(isAllowed: bool): void {
  spillAt = isAllowed ? <u64>memoryBufferMax() : u64.MAX_VALUE;
}

/** The host takes all of the output so far, and these bytes behind it. */
export function spill(ptr: u32, length: u32): void {
  hostSpill(ptr, length);
}
