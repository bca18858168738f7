/**
 * Finds the dirty pages (`dirty_pages.ts`) that the host should return to the operating
 * system. The allocator keeps nothing in a free page, and promises nothing about the
 * contents of a new block, so a released page may hold anything.
 *
 * Complexity: O(pages) for `memoryDecay`, and for all calls of `memoryDueStart` after it.
 */
import {
  DECAY_SECONDS,
  dirtyClear,
  dirtyPages,
  MARK_DUE,
  MARK_OFFSET,
} from "./dirty_pages";
import {
  emptySlabs,
  firstPage,
  info,
  KIND_SLAB,
  PAGE_SHIFT,
  releaseEmptySlabs,
  wilderness,
} from "./memory";

/** No page below this one is due. */
let cursor: u32 = 0;

// @ts-ignore: decorator
@inline
export function markOf(page: u32): u32 {
  const entry = info(page);
  return load<u8>(entry) == KIND_SLAB ? 0 : <u32>load<u16>(entry, MARK_OFFSET);
}

/** Bytes of the free pages that are still resident. */
export function memoryDirty(): f64 {
  return <f64>(<u64>dirtyPages << PAGE_SHIFT);
}

/** Frees the empty slabs, and makes all dirty pages older by so many seconds. */
export function memoryDecay(seconds: u32): void {
  if (emptySlabs != 0) releaseEmptySlabs();
  const step = min<u32>(seconds, DECAY_SECONDS);
  cursor = wilderness;
  if (dirtyPages == 0) return;
  for (let page = firstPage; page < wilderness; page++) {
    const mark = markOf(page);
    if (mark == 0) continue;
    const isDue = mark <= MARK_DUE + step;
    store<u16>(info(page), <u16>(isDue ? MARK_DUE : mark - step), MARK_OFFSET);
    if (isDue) cursor = min<u32>(cursor, page);
  }
}

/** The address of the first page that is due for release; 0 if there is none. */
export function memoryDueStart(): u32 {
  for (; cursor < wilderness; cursor++) {
    if (markOf(cursor) == MARK_DUE) return cursor << PAGE_SHIFT;
  }
  return 0;
}

/** Bytes of the adjacent due pages from `start` on, up to `bytesMax`. */
export function memoryDueBytes(start: u32, bytesMax: u32): u32 {
  const first = start >> PAGE_SHIFT;
  const end = min<u32>(wilderness, first + (bytesMax >> PAGE_SHIFT));
  let page = first;
  while (page < end && markOf(page) == MARK_DUE) page++;
  return page - first << PAGE_SHIFT;
}

/** Records that the host has released due pages. */
export function memoryReleased(start: u32, bytes: u32): void {
  if (INVARIANTS) if (memoryDueBytes(start, bytes) != bytes) unreachable();
  dirtyClear(info(start >> PAGE_SHIFT), bytes >> PAGE_SHIFT);
}
