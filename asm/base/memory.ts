/**
 * The allocator: everything AiKv keeps lives in blocks handed out here.
 *
 * Memory is cut into 64 KiB pages (the WASM page). Blocks of up to 8 KiB come
 * from one-page slabs of equal slots, and larger ones from slabs of up to seven
 * pages that their slots fill exactly. A block of two or more whole pages is a
 * run. A slot has no header: the page table (page_table.ts) tells its size, so a
 * 56-byte entry costs 56 bytes.
 *
 * `size_classes.ts` has the sizes of blocks. `usedBytes` counts slots, exactly.
 *
 * The last pages are headroom, which data must leave free so that a full server
 * can still reply, log and save. While a write runs, `memoryCap` keeps its
 * allocations below them; buffers lift the cap (`resizeBuffer`). The headroom
 * grows with the longest string, of which reading or loading it makes a copy.
 *
 *   | data ........................ | headroom ....... | reserve |
 *                          CAP_DATA ^  ^ CAP_CHANGES   ^ pagesMax
 *
 * Complexity: O(1) for slabs, O(free runs of one size) for runs.
 * Invariants: page 0 and the last page of the address space are never handed
 * out, so 0 is "absent" and `ptr + bytes` never wraps. No two free runs touch.
 * `_memory_check.ts` verifies them.
 */
import { ceilingAdmits } from "./ceiling";
import { dirtyClear, dirtyMark } from "./dirty_pages";
import { injectsFailure } from "./memory_faults";
import { classHeads, info, isDraining, pageTableInit, slabListPush, slabListRemove, slabListReturn } from "./page_table";
import {
  blockBytes,
  CLASS_COUNT,
  classBytes,
  classOf,
  isRun,
  PAGE_BYTES,
  PAGE_SHIFT,
  slabPages,
  TIGHT_BYTES_MAX,
  tightBlockBytes,
} from "./size_classes";

export { classHeads, info, slabListPush } from "./page_table";
export { blockBytes, CLASS_COUNT, classBytes, PAGE_SHIFT, slabPages, tightBlockBytes } from "./size_classes";

// @ts-ignore: declared by the host
@external("host", "grown")
declare function hostGrown(): void;

const PAGES_MAX: u32 = 65535;
/**
 * The memory at least doubles when it grows, by 16 MiB to 512 MiB. Pages that
 * have not been touched cost nothing, but each growth makes V8 believe in as
 * much new garbage as the memory is large, and collect it for 10 to 20 ms.
 */
const GROW_PAGES_MIN: u32 = 256;
const GROW_PAGES_MAX: u32 = 8192;
/** Kept for rolling back, which must not run out of memory (4 MiB). */
const RESERVE_PAGES: u32 = 64;
/** The headroom is a sixteenth of the heap (256 MiB). */
export const HEADROOM_SHIFT: u32 = 4;

export const KIND_INNER: u32 = 0;
export const KIND_FREE: u32 = 1;
export const KIND_SLAB: u32 = 2;
export const KIND_SLAB_TAIL: u32 = 3;
export const KIND_RUN: u32 = 4;

/** What a run holds: a value, temporary memory (temporary.ts), or else 0. */
const RUN_VALUE: u8 = 1;
export const RUN_TEMPORARY: u8 = 2;

export const RUN_BINS: u32 = 17;
/** Free runs from this length on are sure to hold a slab of any class. */
const LARGE_RUN_PAGES: u32 = 16;

/** First page that may be handed out. */
export let firstPage: u32 = 0;
/** First page never handed out yet; all behind it is untouched zeroes. */
export let wilderness: u32 = 0;
/** Pages in free runs. */
export let freePages: u32 = 0;
let pagesMax: u32 = PAGES_MAX - RESERVE_PAGES;
/** True while the reserve may be used. */
export let reserveOpen: bool = false;
/** Pages below `pagesMax` that new data may not take. */
let headroomPages: u32 = (PAGES_MAX - RESERVE_PAGES) >> HEADROOM_SHIFT;
/** Pages of the headroom that the running command may not take. */
let cappedPages: u32 = 0;
/** False while a buffer or a table is allocated: nobody makes a copy of those. */
let holdsValue: bool = true;
/** Size of the last request for pages that failed. */
let failedBytes: f64 = 0;
/** Pages in free runs of LARGE_RUN_PAGES and more. */
let largeFreePages: u32 = 0;
/** Slabs kept although none of their slots is in use. */
export let emptySlabs: u32 = 0;
/** Heads (page numbers) of the free runs, by log2 of their length. */
export let runHeads: u32 = 0;

/** Bytes in blocks handed out, padding of the size class included, and outside. */
let used: u64 = 0;
/** Bytes of data that are kept outside of this memory, by the host. */
let external: u64 = 0;
/** Bytes of the blocks of the second tier. */
let tiered: u64 = 0;
let usedPeak: u64 = 0;
/** Bytes of the runs that are RUN_TEMPORARY. */
export let temporaryBytes: u64 = 0;

/** Must be called once before anything else. Calling it again is an error. */
export function memoryInit(): void {
  const base = (<u32>__heap_base + 63) & ~63;
  pageTableInit(base, PAGES_MAX + 1);
  runHeads = classHeads + CLASS_COUNT * 4;
  const end = runHeads + RUN_BINS * 4;
  firstPage = (end + PAGE_BYTES - 1) >> PAGE_SHIFT;
  wilderness = firstPage;
  const have = <u32>memory.size();
  if (have <= wilderness) {
    memory.grow(<i32>(wilderness + 1 - have));
    hostGrown();
  }
}

/** Lowers the ceiling (tests of the out-of-memory paths); pages of 64 KiB. */
export function memoryLimitPages(pages: u32): void {
  pagesMax = min<u32>(pages, PAGES_MAX - RESERVE_PAGES);
  headroomPages = headroomFor(0);
}

export function memoryIsLowered(): bool {
  return pagesMax != PAGES_MAX - RESERVE_PAGES;
}

/** Pages of headroom that a heap needs whose longest value takes so many. */
function headroomFor(valuePages: u32): u32 {
  const least = pagesMax >> HEADROOM_SHIFT;
  return max<u32>(least, (least >> 1) + valuePages + (valuePages >> 1));
}

/** A value's run has been made, resized or freed, and had or has so many pages. */
function noteValueRun(pages: u32): void {
  if (headroomFor(pages) == headroomFor(0)) return;
  let longest: u32 = 0;
  for (let page = firstPage; page < wilderness; page++) {
    const entry = info(page);
    if (load<u8>(entry) != KIND_RUN) continue;
    const length = load<u32>(entry, 4);
    if (load<u8>(entry, 1) == RUN_VALUE) longest = max<u32>(longest, length);
    page += length - 1;
  }
  headroomPages = headroomFor(longest);
}

/** Whether a write leaves the headroom free that a value of `pages` needs, `more` of them new. */
function admitsValueRun(pages: u32, more: u32): bool {
  const headroom = headroomFor(pages);
  if (cappedPages == 0 || !holdsValue || headroom == headroomFor(0)) return true;
  // Pages are counted because loaded values may lie above the cap, with free pages below it.
  const isLongest = headroom > headroomPages;
  const kept = isLongest ? headroom : cappedPages;
  if (wilderness - freePages + more + kept <= pagesMax) return true;
  failedBytes = <f64>(<u64>(isLongest ? more + headroom - headroomPages : more) << PAGE_SHIFT);
  return false;
}

/** Bytes by which saving or loading grows a buffer or the data before the host has its turn (8 MiB). */
export function memoryBufferMax(): u32 {
  return max<u32>(1, pagesMax >> HEADROOM_SHIFT + 5) << PAGE_SHIFT;
}

/** Allocations may take all of the headroom, half of it, or none. */
export const CAP_NONE: u32 = 0;
export const CAP_CHANGES: u32 = 1;
export const CAP_DATA: u32 = 2;

/** Limits the allocations that follow; `cap` is one of CAP_*. */
// @ts-ignore: decorator
@inline
export function memoryCap(cap: u32): void {
  cappedPages = headroomPages * cap >> 1;
}

/** Lifts the cap, and returns what `memoryRecap` needs to put it back. */
export function memoryUncap(): u32 {
  const pages = cappedPages;
  cappedPages = 0;
  return pages;
}

export function memoryRecap(pages: u32): void {
  cappedPages = pages;
}

function isBelowCeiling(pages: u32): bool {
  return reserveOpen || ceilingAdmits(used - temporaryBytes + (<u64>pages << PAGE_SHIFT));
}

/** Bytes of the heap that data may take. */
export function memoryDataMax(): f64 {
  return <f64>((<i64>pagesMax - <i64>headroomPages) << PAGE_SHIFT);
}

export function memoryHeadroom(): f64 {
  return <f64>(<u64>headroomPages << PAGE_SHIFT);
}

/** Bytes of the free pages that data may take; negative while the headroom is in use. */
export function memoryDataFree(): f64 {
  return memoryDataMax() - <f64>(<u64>(wilderness - freePages) << PAGE_SHIFT);
}

/** Bytes of the last allocation that failed since this was last called; 0 if none did. */
export function memoryTakeFailure(): f64 {
  const bytes = failedBytes;
  failedBytes = 0;
  return bytes;
}

export function memoryNoteFailure(bytes: f64): void {
  failedBytes = bytes;
}

/** Opens the reserve, for work that cannot be refused, or closes it. */
export function memoryUseReserve(value: bool): void {
  reserveOpen = value;
}

/** Data that the host keeps has grown, or shrunk, by so many bytes. */
export function memoryExternal(bytes: f64): void {
  external += <u64>(<i64>bytes);
  used += <u64>(<i64>bytes);
  if (used > usedPeak) usedPeak = used;
}

export function externalBytes(): u64 {
  return external;
}

/** The second tier has grown, or shrunk, by so many bytes. */
export function memoryTiered(bytes: i64): void {
  tiered += <u64>bytes;
  used += <u64>bytes;
}

export function tieredBytes(): f64 {
  return <f64>tiered;
}

/** Bytes in the blocks of this memory. */
export function heapBytes(): f64 {
  return <f64>(used - external - tiered);
}

/** Bytes in blocks handed out, and outside. An f64: exact, and cheap to return to JS. */
export function memoryUsed(): f64 {
  return <f64>used;
}

// @ts-ignore: decorator
@inline
export function usedBytes(): u64 {
  return used;
}

export function memoryPeak(): f64 {
  return <f64>usedPeak;
}

/** Bytes of pages that were ever handed out, and outside. */
export function memoryReserved(): f64 {
  return <f64>((<u64>wilderness << PAGE_SHIFT) + external + tiered);
}

/** Bytes of the pages that are in use, the page table's included, and outside. */
export function memoryActive(): f64 {
  return <f64>((<u64>(wilderness - freePages) << PAGE_SHIFT) + external + tiered);
}

// ---------------------------------------------------------------- page runs

export function runBin(pages: u32): u32 {
  return 31 - clz(pages);
}

function runLink(page: u32, pages: u32): void {
  freePages += pages;
  const head = info(page);
  store<u8>(head, KIND_FREE);
  store<u32>(head, pages, 4);
  const tail = info(page + pages - 1);
  store<u8>(tail, KIND_FREE);
  if (pages > 1) store<u32>(tail, pages, 4);
  const bin = runHeads + (runBin(pages) << 2);
  const next = load<u32>(bin);
  store<u16>(head, <u16>next, 8);
  store<u16>(head, 0, 10);
  if (next != 0) store<u16>(info(next), <u16>page, 10);
  store<u32>(bin, page);
  if (pages >= LARGE_RUN_PAGES) largeFreePages += pages;
}

function runUnlink(page: u32): void {
  const head = info(page);
  const pages = load<u32>(head, 4);
  freePages -= pages;
  const next = <u32>load<u16>(head, 8);
  const prev = <u32>load<u16>(head, 10);
  if (prev != 0) store<u16>(info(prev), <u16>next, 8);
  else store<u32>(runHeads + (runBin(pages) << 2), next);
  if (next != 0) store<u16>(info(next), <u16>prev, 10);
  store<u8>(head, KIND_INNER);
  store<u8>(info(page + pages - 1), KIND_INNER);
  if (pages >= LARGE_RUN_PAGES) largeFreePages -= pages;
}

/** Whether the cap allows a run that ends before this page. */
function isBelowCap(end: u32): bool {
  return cappedPages == 0 || reserveOpen || end + cappedPages <= pagesMax;
}

/** Makes sure `pages` more pages exist behind the wilderness mark. */
function growFor(pages: u32): bool {
  const need = wilderness + pages;
  if (need > (reserveOpen ? pagesMax + RESERVE_PAGES : pagesMax)) return false;
  // One page more than is handed out, so that reading a vector across the end
  // of a block never leaves the memory.
  const have = <u32>memory.size() - 1;
  if (need <= have) return true;
  let more = need - have;
  const double = max<u32>(GROW_PAGES_MIN, min<u32>(have, GROW_PAGES_MAX));
  const ahead = min<u32>(double, PAGES_MAX - have);
  if (more < ahead) more = ahead;
  if (memory.grow(<i32>more) < 0) {
    if (memory.grow(<i32>(need - have)) < 0) return false;
  }
  hostGrown();
  return true;
}

/** A run of `pages` pages; 0 where there is no room left. */
function takePages(pages: u32): u32 {
  if (!isBelowCeiling(pages)) return 0;
  let page = takeRun(pages);
  if (page == 0 && emptySlabs != 0) {
    releaseEmptySlabs();
    page = takeRun(pages);
  }
  if (page == 0) failedBytes = <f64>(<u64>pages << PAGE_SHIFT);
  else dirtyClear(info(page), pages);
  return page;
}

function takeRun(pages: u32): u32 {
  for (let bin = runBin(pages); bin < RUN_BINS; bin++) {
    let page = load<u32>(runHeads + (bin << 2));
    while (page != 0) {
      const length = load<u32>(info(page), 4);
      if (length >= pages && isBelowCap(page + pages)) {
        runUnlink(page);
        if (length > pages) runLink(page + pages, length - pages);
        return page;
      }
      page = <u32>load<u16>(info(page), 8);
    }
  }
  // A free run at the very end is too short, but what is behind it is free too.
  const last = info(wilderness - 1);
  const have = load<u8>(last) == KIND_FREE ? load<u32>(last, 4) : 0;
  const page = wilderness - have;
  if (!isBelowCap(page + pages) || !growFor(pages - have)) return 0;
  if (have != 0) runUnlink(page);
  wilderness += pages - have;
  return page;
}

/** Gives a run back and joins it with free neighbours. */
function givePages(page: u32, pages: u32): void {
  dirtyMark(info(page), pages);
  const after = page + pages;
  if (after < wilderness && load<u8>(info(after)) == KIND_FREE) {
    const length = load<u32>(info(after), 4);
    runUnlink(after);
    pages += length;
  }
  const before = info(page - 1);
  if (load<u8>(before) == KIND_FREE) {
    const length = load<u32>(before, 4);
    page -= length;
    runUnlink(page);
    pages += length;
  }
  runLink(page, pages);
}

// --------------------------------------------------------------------- slabs

function slabNew(cls: u32, size: u32): u32 {
  const pages = slabPages(size);
  const page = takePages(pages);
  if (page == 0) return 0;
  const head = info(page);
  store<u8>(head, KIND_SLAB);
  store<u8>(head, <u8>cls, 1);
  store<u16>(head, 0, 2);
  store<u32>(head, 0, 4);
  store<u32>(head, 0, 8);
  store<u32>(head, 0, 12);
  emptySlabs++;
  for (let i: u32 = 1; i < pages; i++) {
    const tail = info(page + i);
    store<u8>(tail, KIND_SLAB_TAIL);
    store<u16>(tail, <u16>i, 14);
  }
  return page;
}

/** The slab to use in place of one that is draining: another or a new one, unless that one is new itself. */
function slabBeside(cls: u32, size: u32, drained: u32): u32 {
  if (<u32>load<u16>(info(drained), 12) != slabCapacity(size)) return drained;
  let page = drained;
  while (page != 0 && isDraining(page)) page = <u32>load<u16>(info(page), 8);
  if (page != 0) slabListRemove(cls, page);
  else if ((page = slabNew(cls, size)) == 0) return drained;
  slabListPush(cls, page);
  return page;
}

// @ts-ignore: decorator
@inline
export function slabCapacity(size: u32): u32 {
  return (slabPages(size) << PAGE_SHIFT) / size;
}

function slabAlloc(size: u32): u32 {
  const cls = classOf(size);
  let page = load<u32>(classHeads + (cls << 2));
  if (page == 0) {
    page = slabNew(cls, size);
    if (page == 0) return 0;
    slabListPush(cls, page);
  } else if (isDraining(page)) page = slabBeside(cls, size, page);
  const entry = info(page);
  let ptr = load<u32>(entry, 4);
  if (ptr != 0) {
    store<u32>(entry, load<u32>(ptr), 4);
  } else {
    const fresh = <u32>load<u16>(entry, 12);
    ptr = (page << PAGE_SHIFT) + fresh * size;
    store<u16>(entry, <u16>(fresh + 1), 12);
  }
  const before = <u32>load<u16>(entry, 2);
  if (before == 0) emptySlabs--;
  store<u16>(entry, <u16>(before + 1), 2);
  if (
    load<u32>(entry, 4) == 0 &&
    <u32>load<u16>(entry, 12) == slabCapacity(size)
  ) {
    slabListRemove(cls, page);
  }
  used += size;
  if (used > usedPeak) usedPeak = used;
  return ptr;
}

function slabFree(ptr: u32, page: u32): void {
  const entry = info(page);
  const cls = <u32>load<u8>(entry, 1);
  const size = classBytes(cls);
  const free = load<u32>(entry, 4);
  const full = free == 0 &&
    <u32>load<u16>(entry, 12) == slabCapacity(size);
  store<u32>(ptr, free);
  store<u32>(entry, ptr, 4);
  const left = load<u16>(entry, 2) - 1;
  store<u16>(entry, left, 2);
  used -= size;
  if (full) slabListReturn(cls, page);
  // The last slab of a class stays while there is memory, so that one block
  // taken and given back in a loop does not rebuild it each time.
  if (left != 0) return;
  emptySlabs++;
  if (load<u32>(entry, 8) != 0) slabRelease(cls, page);
}

/** Gives the pages of a slab back, no slot of which is in use. */
function slabRelease(cls: u32, page: u32): void {
  emptySlabs--;
  slabListRemove(cls, page);
  const pages = slabPages(classBytes(cls));
  for (let i: u32 = 0; i < pages; i++) store<u8>(info(page + i), KIND_INNER);
  givePages(page, pages);
}

/** Gives back the slabs that were only kept for speed. */
export function releaseEmptySlabs(): void {
  for (let cls: u32 = 0; cls < CLASS_COUNT; cls++) {
    let page = load<u32>(classHeads + (cls << 2));
    while (page != 0) {
      const next = <u32>load<u16>(info(page), 8);
      if (load<u16>(info(page), 2) == 0) slabRelease(cls, page);
      page = next;
    }
  }
}

// -------------------------------------------------------------- the interface

/**
 * A block of at least `bytes` bytes, 8-byte aligned, contents undefined;
 * 0 when memory is exhausted. `bytes` of 0 gives the smallest block.
 */
export function alloc(bytes: u32): u32 {
  return bytes > 0xfffe0000 ? 0 : allocBlock(blockBytes(bytes));
}

/** `alloc` with less padding, for a block that is not expected to grow. */
export function allocTight(bytes: u32): u32 {
  return bytes > TIGHT_BYTES_MAX ? alloc(bytes) : allocBlock(tightBlockBytes(bytes));
}

// @ts-ignore: decorator
@inline
function allocBlock(size: u32): u32 {
  if (INVARIANTS) if (cappedPages != 0 && !reserveOpen && injectsFailure()) return 0;
  return isRun(size) ? runAlloc(size >> PAGE_SHIFT) : slabAlloc(size);
}

function runAlloc(pages: u32): u32 {
  const page = admitsValueRun(pages, pages) ? takePages(pages) : 0;
  if (page == 0) return 0;
  const entry = info(page);
  store<u8>(entry, KIND_RUN);
  store<u8>(entry, holdsValue ? RUN_VALUE : 0, 1);
  store<u32>(entry, pages, 4);
  if (holdsValue) noteValueRun(pages);
  used += <u64>pages << PAGE_SHIFT;
  if (used > usedPeak) usedPeak = used;
  return page << PAGE_SHIFT;
}

/** Gives a block back; `free(0)` does nothing. */
export function free(ptr: u32): void {
  if (ptr == 0) return;
  let page = ptr >> PAGE_SHIFT;
  const entry = info(page);
  const kind = <u32>load<u8>(entry);
  if (kind == KIND_SLAB) return slabFree(ptr, page);
  if (kind == KIND_SLAB_TAIL) {
    page -= <u32>load<u16>(entry, 14);
    return slabFree(ptr, page);
  }
  if (INVARIANTS) if (kind != KIND_RUN) unreachable();
  const pages = load<u32>(entry, 4);
  used -= <u64>pages << PAGE_SHIFT;
  store<u8>(entry, KIND_INNER);
  givePages(page, pages);
  if (load<u8>(entry, 1) == RUN_VALUE) noteValueRun(pages);
  else if (load<u8>(entry, 1) == RUN_TEMPORARY) temporaryBytes -= <u64>pages << PAGE_SHIFT;
}

/** Frees the first bytes of a longer buffer, which must be whole pages. Returns the block that is left. */
export function freeFront(ptr: u32, bytes: u32): u32 {
  const entry = info(ptr >> PAGE_SHIFT);
  const pages = bytes >> PAGE_SHIFT;
  if (load<u8>(entry) != KIND_RUN || load<u8>(entry, 1) != 0 || pages >= load<u32>(entry, 4)) unreachable();
  const rest = info((ptr >> PAGE_SHIFT) + pages);
  store<u8>(rest, KIND_RUN);
  store<u8>(rest, 0, 1);
  store<u32>(rest, load<u32>(entry, 4) - pages, 4);
  store<u32>(entry, pages, 4);
  free(ptr);
  return ptr + bytes;
}

/** Marks a buffer as temporary, or takes the mark off. Only a run can have it. */
export function memoryMarkTemporary(ptr: u32, isTemporary: bool): void {
  const entry = info(ptr >> PAGE_SHIFT);
  if (load<u8>(entry) != KIND_RUN || (load<u8>(entry, 1) == RUN_TEMPORARY) == isTemporary) return;
  const bytes = <u64>load<u32>(entry, 4) << PAGE_SHIFT;
  temporaryBytes = isTemporary ? temporaryBytes + bytes : temporaryBytes - bytes;
  store<u8>(entry, isTemporary ? RUN_TEMPORARY : 0, 1);
}

/** Bytes the block at `ptr` really has. */
export function usableSize(ptr: u32): u32 {
  let page = ptr >> PAGE_SHIFT;
  let entry = info(page);
  const kind = <u32>load<u8>(entry);
  if (kind == KIND_RUN) return load<u32>(entry, 4) << PAGE_SHIFT;
  if (kind == KIND_SLAB_TAIL) {
    page -= <u32>load<u16>(entry, 14);
    entry = info(page);
  }
  return classBytes(<u32>load<u8>(entry, 1));
}

/** Tries to make a run longer where it is. */
function runExtend(page: u32, have: u32, want: u32): bool {
  const after = page + have;
  const more = want - have;
  if (!isBelowCap(page + want) || !isBelowCeiling(more)) return false;
  if (after == wilderness) {
    if (!growFor(more)) return false;
    wilderness += more;
  } else {
    if (load<u8>(info(after)) != KIND_FREE) return false;
    const length = load<u32>(info(after), 4);
    if (length < more) {
      if (after + length != wilderness || !growFor(more - length)) return false;
      wilderness += more - length;
    }
    runUnlink(after);
    if (length > more) runLink(after + more, length - more);
  }
  dirtyClear(info(after), more);
  store<u32>(info(page), want, 4);
  used += <u64>more << PAGE_SHIFT;
  if (used > usedPeak) usedPeak = used;
  return true;
}

/**
 * The block at `ptr` with room for `bytes`, moved if it must be, its contents
 * kept; 0 when memory is exhausted (the old block is then untouched).
 */
export function resize(ptr: u32, bytes: u32): u32 {
  if (ptr == 0) return alloc(bytes);
  const have = usableSize(ptr);
  const want = blockBytes(bytes);
  if (have == want) return ptr;
  if (isRun(have) && isRun(want)) {
    const page = ptr >> PAGE_SHIFT;
    const havePages = have >> PAGE_SHIFT;
    const wantPages = want >> PAGE_SHIFT;
    if (wantPages > havePages) {
      if (!admitsValueRun(wantPages, wantPages - havePages)) return 0;
      if (runExtend(page, havePages, wantPages)) {
        if (holdsValue) noteValueRun(wantPages);
        return ptr;
      }
    } else {
      store<u32>(info(page), wantPages, 4);
      used -= <u64>(havePages - wantPages) << PAGE_SHIFT;
      givePages(page + wantPages, havePages - wantPages);
      if (holdsValue) noteValueRun(havePages);
      return ptr;
    }
  }
  const moved = alloc(bytes);
  if (moved == 0) return 0;
  memory.copy(moved, ptr, min<u32>(have, bytes));
  free(ptr);
  return moved;
}

/** `resize` for a buffer, which may use the headroom even while a write runs. */
export function resizeBuffer(ptr: u32, bytes: u32): u32 {
  const cap = memoryUncap();
  holdsValue = false;
  const block = resize(ptr, bytes);
  holdsValue = true;
  memoryRecap(cap);
  return block;
}

export function allocBuffer(bytes: u32): u32 {
  return resizeBuffer(0, bytes);
}

/** `alloc` for a hash table, whose size the headroom does not follow. */
export function allocTable(bytes: u32): u32 {
  holdsValue = false;
  const block = alloc(bytes);
  holdsValue = true;
  return block;
}

/** Pages kept clear of by fast paths, so that they never run out half-way. */
const NEAR_LIMIT_PAGES: u32 = 1024;

/** Whether less than 64 MiB are left in pieces that any block fits in. */
// @ts-ignore: decorator
@inline
export function memoryNearLimit(): bool {
  return wilderness + NEAR_LIMIT_PAGES + headroomPages > pagesMax + largeFreePages;
}
