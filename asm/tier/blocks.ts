/**
 * Blocks in the second tier, from a compacting allocator. The blocks of a size class lie
 * back to back in one chain of pages, and freeing one moves the last into the hole. So
 * there is no external fragmentation. A block above 1 MiB has a chain of its own.
 *
 * A block is known by a handle: eight bytes in the core's heap that must not move, and
 * that are 0 without a block. The block begins with the address of its handle.
 *
 *   handle   +0 u32 page   +4 u16 offset   +6 u16 class; of a chain, CHAIN + its pages
 */
import { allocBuffer, free, memoryTiered } from "../base/memory";
import {
  pageAppend,
  pageFree,
  pageNext,
  pagePrevious,
  pagesCopy,
  pagesPrefetch,
  pagesReserve,
  TIER_PAGE_BYTES,
  TIER_PAGE_SHIFT,
} from "./pages";

export const HANDLE_BYTES: u32 = 8;
/** A block holds at most 1 GiB. */
export const BLOCK_BYTES_MAX: u32 = 1 << 30;

/** V8 copies shared memory byte by byte unless both ends have the same alignment to eight. */
const HEADER_BYTES: u32 = 8;
const CLASS_BYTES_MAX: u32 = 1 << 20;
/** Without the header, classes are 32 bytes apart up to this size. Then there are eight a doubling. */
const TIGHT_BYTES_MAX: u32 = 8192;
const FIRST_WIDE_CLASS: u32 = 256;
const CHAIN: u32 = 312;
const BOUNCE_BYTES: u32 = 8192;

/** Of each class: u32 last page, or 0; u32 bytes in use of that page. */
const ends: u32 = <u32>memory.data(CHAIN * 8, 8);
const bounce: u32 = <u32>memory.data(BOUNCE_BYTES, 8);

/** The class of a block that holds so many bytes. */
function classOf(bytes: u32): u32 {
  if (bytes <= TIGHT_BYTES_MAX) return max<u32>(bytes, 1) - 1 >> 5;
  if (bytes > CLASS_BYTES_MAX) return CHAIN + (bytes + HEADER_BYTES + TIER_PAGE_BYTES - 1 >> TIER_PAGE_SHIFT);
  const log = 31 - clz(bytes - 1);
  return FIRST_WIDE_CLASS + (log - 13 << 3) + (bytes - 1 >> log - 3 & 7);
}

// @ts-ignore: decorator
@inline
function classBytes(cls: u32): u32 {
  if (cls < FIRST_WIDE_CLASS) return (cls + 1 << 5) + HEADER_BYTES;
  if (cls >= CHAIN) return cls - CHAIN << TIER_PAGE_SHIFT;
  return (9 + (cls & 7) << 10 + (cls - FIRST_WIDE_CLASS >> 3)) + HEADER_BYTES;
}

/** Rounds a size above 0 up to one of eight a doubling, for a block that is expected to grow. */
export function blockRoomFor(bytes: u32): u32 {
  const step: u32 = 1 << 28 - clz(bytes - 1 | 256);
  return bytes + step - 1 & ~(step - 1);
}

// @ts-ignore: decorator
@inline
function classAt(handle: u32): u32 {
  return <u32>load<u16>(handle, 6);
}

/** Bytes that a block can hold; 0 without one. */
// @ts-ignore: decorator
@inline
export function blockCapacity(handle: u32): u32 {
  return load<u32>(handle) == 0 ? 0 : classBytes(classAt(handle)) - HEADER_BYTES;
}

/** Whether so many bytes would fit a block that is at least two steps of `blockRoomFor` smaller. */
export function blockIsSparse(handle: u32, bytes: u32): bool {
  return classOf(blockRoomFor(blockRoomFor(bytes) + 1)) < classAt(handle);
}

export function blockRead(handle: u32, offset: u32, to: u32, length: u32): void {
  if (INVARIANTS) if (offset + length > blockCapacity(handle)) unreachable();
  pagesCopy(load<u32>(handle), <u32>load<u16>(handle, 4) + HEADER_BYTES + offset, to, length, false);
}

export function blockWrite(handle: u32, offset: u32, from: u32, length: u32): void {
  if (INVARIANTS) if (offset + length > blockCapacity(handle)) unreachable();
  pagesCopy(load<u32>(handle), <u32>load<u16>(handle, 4) + HEADER_BYTES + offset, from, length, true);
}

/** Notes a byte of a block for `pagesPrefetchAll`. */
// @ts-ignore: decorator
@inline
export function blockPrefetch(handle: u32, offset: u32): void {
  if (INVARIANTS) if (offset >= blockCapacity(handle)) unreachable();
  pagesPrefetch(load<u32>(handle), <u32>load<u16>(handle, 4) + HEADER_BYTES + offset);
}

/**
 * Gives a handle a block for `bytes` in place of the one it may have. The contents are
 * undefined. False when out of memory, nothing changed.
 */
export function blockRenew(handle: u32, bytes: u32): bool {
  if (bytes > BLOCK_BYTES_MAX) return false;
  const cls = classOf(bytes);
  if (load<u32>(handle) != 0 && classAt(handle) == cls) return true;
  const size = classBytes(cls);
  if (!pagesReserve((size >> TIER_PAGE_SHIFT) + 1)) return false;
  blockFree(handle);
  const end = ends + (cls << 3);
  let last: u32 = cls < CHAIN ? load<u32>(end) : 0;
  let offset: u32 = last == 0 ? TIER_PAGE_BYTES : load<u32>(end, 4);
  if (offset == TIER_PAGE_BYTES) {
    last = pageAppend(last);
    offset = 0;
  }
  store<u32>(handle, last);
  store<u32>(handle, offset | cls << 16, 4);
  store<u32>(bounce, handle);
  pagesCopy(last, offset, bounce, HEADER_BYTES, true);
  for (offset += size; offset > TIER_PAGE_BYTES; offset -= TIER_PAGE_BYTES) last = pageAppend(last);
  if (cls < CHAIN) store<u64>(end, <u64>offset << 32 | <u64>last);
  memoryTiered(<i64>size);
  return true;
}

/** Copies bytes to a new block, and returns its handle, which begins an allocation of `handleBytes`; 0 when out of memory. */
export function blockNew(handleBytes: u32, ptr: u32, length: u32): u32 {
  const handle = allocBuffer(handleBytes);
  if (handle == 0) return 0;
  store<u64>(handle, 0);
  if (!blockRenew(handle, length)) {
    free(handle);
    return 0;
  }
  blockWrite(handle, 0, ptr, length);
  return handle;
}

/** Frees the block of a handle, if it has one. Another block may move. */
export function blockFree(handle: u32): void {
  let page = load<u32>(handle);
  if (page == 0) return;
  const cls = classAt(handle);
  if (cls < CHAIN) fillHole(handle, cls);
  else {
    while (page != 0) {
      const next = pageNext(page);
      pageFree(page);
      page = next;
    }
  }
  store<u64>(handle, 0);
  memoryTiered(-<i64>classBytes(cls));
}

/** Moves the last block of a class to where a handle's block is, and shortens the chain. */
function fillHole(handle: u32, cls: u32): void {
  const size = classBytes(cls);
  const end = ends + (cls << 3);
  let page = load<u32>(end);
  let offset = <i32>(load<u32>(end, 4) - size);
  for (; offset < 0; offset += TIER_PAGE_BYTES) page = pagePrevious(page);
  const holePage = load<u32>(handle);
  const holeOffset = <u32>load<u16>(handle, 4);
  if (page != holePage || <u32>offset != holeOffset) {
    for (let done: u32 = 0; done < size; done += BOUNCE_BYTES) {
      const piece = min<u32>(BOUNCE_BYTES, size - done);
      pagesCopy(page, <u32>offset + done, bounce, piece, false);
      if (done == 0) store<u64>(load<u32>(bounce), load<u64>(handle));
      pagesCopy(holePage, holeOffset + done, bounce, piece, true);
    }
  }
  const kept = offset == 0 ? pagePrevious(page) : page;
  for (let last = load<u32>(end); last != kept; last = pagePrevious(last)) pageFree(last);
  store<u32>(end, kept);
  store<u32>(end, offset == 0 ? TIER_PAGE_BYTES : <u32>offset, 4);
}
