/**
 * Dirty pages, in jemalloc's sense: free pages that are still resident. The allocator
 * marks the pages that it frees and clears those that it takes; `decay.ts` ages them.
 *
 * The mark is the page table's `used` field (`memory.ts`), which only the first page
 * of a slab needs otherwise:
 *
 *   0         in use, or not resident
 *   1         dirty, and due for release
 *   2 to 11   dirty, and due in 1 to 10 seconds
 */

const ENTRY_BYTES: u32 = 16;
export const MARK_OFFSET: u32 = 2;
export const MARK_DUE: u32 = 1;
/** The time for which a free page stays resident, as jemalloc's `dirty_decay_ms`. */
export const DECAY_SECONDS: u32 = 10;

export let dirtyPages: u32 = 0;

/** Marks pages that were in use, given the page table entry of the first. */
export function dirtyMark(entry: u32, pages: u32): void {
  for (let i: u32 = 0; i < pages; i++) {
    store<u16>(entry + i * ENTRY_BYTES, <u16>(MARK_DUE + DECAY_SECONDS), MARK_OFFSET);
  }
  dirtyPages += pages;
}

/** Clears the marks of free pages that are taken or released. */
export function dirtyClear(entry: u32, pages: u32): void {
  for (let i: u32 = 0; i < pages; i++, entry += ENTRY_BYTES) {
    if (load<u16>(entry, MARK_OFFSET) == 0) continue;
    store<u16>(entry, 0, MARK_OFFSET);
    dirtyPages--;
  }
}
