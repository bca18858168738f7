/**
 * The allocator's table of pages (memory.ts), and its lists of slabs that have a free slot.
 *
 *   page table entry, 16 bytes, one a page, at PAGE_TABLE + page * 16
 *   +0  u8   kind      KIND_* below
 *   +1  u8   class     size class of a slab; of a run, RUN_* below
 *   +2  u16  used      slots in use in a slab; free page: see `dirty_pages.ts`
 *   +4  u32  free      slab: first free slot (each holds the next), 0 = none
 *                      run (allocated or free): length in pages
 *   +8  u16  next      list link, a page number, 0 = end
 *   +10 u16  prev      list link
 *   +12 u16  fresh     slots handed out at least once; the rest is untouched
 *   +14 u16  back      pages back to the head of a slab of several pages
 */

let pageTable: u32 = 0;
/** Heads (page numbers) of the lists of slabs that have a free slot. */
export let classHeads: u32 = 0;
/** Pages whose slabs are being emptied. New blocks would keep them all resident, so they go elsewhere. */
let drainingStart: u32 = 0;
let drainingPages: u32 = 0;

/** Puts a table of so many pages at `base`, and the heads of the lists behind it. */
export function pageTableInit(base: u32, pages: u32): void {
  pageTable = base;
  classHeads = base + pages * 16;
}

// @ts-ignore: decorator
@inline
export function info(page: u32): u32 {
  return pageTable + (page << 4);
}

export function setDraining(start: u32, pages: u32): void {
  drainingStart = start;
  drainingPages = pages;
}

// @ts-ignore: decorator
@inline
export function isDraining(page: u32): bool {
  return page - drainingStart < drainingPages;
}

export function slabListPush(cls: u32, page: u32): void {
  const head = classHeads + (cls << 2);
  const next = load<u32>(head);
  store<u16>(info(page), <u16>next, 8);
  store<u16>(info(page), 0, 10);
  if (next != 0) store<u16>(info(next), <u16>page, 10);
  store<u32>(head, page);
}

export function slabListRemove(cls: u32, page: u32): void {
  const entry = info(page);
  const next = <u32>load<u16>(entry, 8);
  const prev = <u32>load<u16>(entry, 10);
  if (prev != 0) store<u16>(info(prev), <u16>next, 8);
  else store<u32>(classHeads + (cls << 2), next);
  if (next != 0) store<u16>(info(next), <u16>prev, 10);
}

/** Lists a slab that was full. One that is draining leaves the first place to the slab that has it. */
export function slabListReturn(cls: u32, page: u32): void {
  const first = isDraining(page) ? load<u32>(classHeads + (cls << 2)) : 0;
  if (first != 0) slabListRemove(cls, first);
  slabListPush(cls, page);
  if (first != 0) slabListPush(cls, first);
}
