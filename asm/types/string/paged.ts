/**
 * Paged strings: a sparse array of bytes (paged/bytes.ts), so a sparse bitmap takes few pages.
 *
 *   own bytes   +0 u32 length of the string
 */
import { INLINE_VALUE_BYTES_MAX } from "../../keyspace/entry";
import { put32, undoReserve } from "../../keyspace/undo";
import { pagedBytesNew, pagedCopyOut, pagedOverwrite } from "../../paged/bytes";
import { hostPageFailed, PAGE_NO_MEMORY } from "../../paged/host";
import { pagedOwn } from "../../paged/layout";
import { pagesInTier } from "../../paged/tier_swap";
import { pagingBytes } from "../../paged/value";
import { TYPE_STRING } from "./tag";

/** A string that is never edited in place stays whole below this length. */
export const UNEDITED_BYTES_MIN: u32 = 256 * 1024;

/** Whether a string that one write extends from `have` to `length` bytes is paged by that write. */
// @ts-ignore: decorator
@inline
export function growsIntoPages(have: u32, length: u32): bool {
  return length > INLINE_VALUE_BYTES_MAX && <f64>length - <f64>have > pagingBytes && !pagesInTier;
}

/** An empty string. The undo log must be suspended. */
export function pagedStringNew(): u32 {
  return pagedBytesNew(TYPE_STRING);
}

// @ts-ignore: decorator
@inline
export function pagedStringLength(paged: u32): u32 {
  return load<u32>(pagedOwn(paged));
}

/** A contiguous copy of the string, in a slot of paged/scratch.ts. */
export function pagedFlatten(paged: u32, slot: u32): u32 {
  return pagedCopyOut(paged, 0, pagedStringLength(paged), slot);
}

/** Pads the string with zeros to at least `length` bytes. */
export function pagedExtend(paged: u32, length: u32): void {
  if (length <= pagedStringLength(paged)) return;
  if (!undoReserve(1)) hostPageFailed(PAGE_NO_MEMORY);
  put32(pagedOwn(paged), length);
}

/** `pagedOverwrite` that may extend the string. */
export function pagedWrite(paged: u32, offset: u32, source: u32, length: u32): void {
  if (offset + length < offset) unreachable();
  pagedExtend(paged, offset + length);
  pagedOverwrite(paged, offset, source, length);
}
