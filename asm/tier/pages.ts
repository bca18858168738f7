/**
 * The second tier's memory: pages of 64 KiB in the host's arenas, which the core reaches
 * only by copying. Pages are numbered from 1, and linked into chains by a table here.
 *
 *   link, 8 bytes a page: u32 next, u32 previous
 *
 * A free page is dirty until the host has returned it to the operating system.
 */
import { free, resizeBuffer } from "../base/memory";
import { hostGrow, hostPrefetch, hostRead, hostRelease, hostWrite } from "./host";

export const TIER_PAGE_SHIFT: u32 = 16;
export const TIER_PAGE_BYTES: u32 = 1 << TIER_PAGE_SHIFT;
/** 1 GiB. */
export const TIER_ARENA_PAGES: u32 = 16384;

/** Above 64 MiB of dirty pages, some are released at once, or promoted keys would be resident twice. */
const DIRTY_PAGES_MAX: u32 = 1024;
const RELEASED_PAGES: u32 = 16;

const PLACES_MAX: u32 = 128;
/** The places that wait to be prefetched. */
const places: u32 = <u32>memory.data(PLACES_MAX * 8, 8);
let placeCount: u32 = 0;

let links: u32 = 0;
/** Pages of all arenas, and the first that has never been used. */
let pageCount: u32 = 0;
let fresh: u32 = 1;
let usedCount: u32 = 0;
/** The first free page of each kind. */
let dirty: u32 = 0;
let clean: u32 = 0;
let dirtyCount: u32 = 0;
/** The lowest `dirtyCount` since the last decay, and the dirty pages that are to be released. */
let unusedCount: u32 = 0;
let dueCount: u32 = 0;

// @ts-ignore: decorator
@inline
export function pageNext(page: u32): u32 {
  return load<u32>(links + (page << 3));
}

// @ts-ignore: decorator
@inline
export function pagePrevious(page: u32): u32 {
  return load<u32>(links + (page << 3), 4);
}

function setNext(page: u32, next: u32): void {
  store<u32>(links + (page << 3), next);
}

/** Makes sure that so many pages can be taken; false when out of memory. */
export function pagesReserve(count: u32): bool {
  while (usedCount + count >= pageCount) {
    const grown = resizeBuffer(links, pageCount + TIER_ARENA_PAGES << 3);
    if (grown == 0) return false;
    links = grown;
    if (!hostGrow()) return false;
    pageCount += TIER_ARENA_PAGES;
  }
  return true;
}

/** Takes a reserved page and links it behind `last`, which may be 0. */
export function pageAppend(last: u32): u32 {
  let page = dirty;
  if (page != 0) {
    dirty = pageNext(page);
    unusedCount = min<u32>(unusedCount, --dirtyCount);
    dueCount = min<u32>(dueCount, dirtyCount);
  } else if (clean != 0) {
    page = clean;
    clean = pageNext(page);
  } else page = fresh++;
  if (page >= pageCount) unreachable();
  usedCount++;
  store<u64>(links + (page << 3), <u64>last << 32);
  if (last != 0) setNext(last, page);
  return page;
}

export function pageFree(page: u32): void {
  setNext(page, dirty);
  dirty = page;
  dirtyCount++;
  usedCount--;
  if (dirtyCount <= DIRTY_PAGES_MAX) return;
  dueCount = RELEASED_PAGES;
  hostRelease(false);
}

/** Copies bytes from or to a chain. `offset` counts from the start of `page`, and may lie behind it. */
// @ts-ignore: decorator
@inline
export function pagesCopy(page: u32, offset: u32, ptr: u32, length: u32, isWrite: bool): void {
  while (length != 0) {
    for (; offset >= TIER_PAGE_BYTES; offset -= TIER_PAGE_BYTES) page = pageNext(page);
    const piece = min<u32>(length, TIER_PAGE_BYTES - offset);
    if (isWrite) hostWrite(page, offset, ptr, piece);
    else hostRead(page, offset, ptr, piece);
    offset += piece;
    ptr += piece;
    length -= piece;
  }
}

/** Notes a place of a chain for `pagesPrefetchAll`. */
// @ts-ignore: decorator
@inline
export function pagesPrefetch(page: u32, offset: u32): void {
  if (placeCount == PLACES_MAX) return;
  for (; offset >= TIER_PAGE_BYTES; offset -= TIER_PAGE_BYTES) page = pageNext(page);
  store<u64>(places + (placeCount++ << 3), <u64>((page % TIER_ARENA_PAGES) << TIER_PAGE_SHIFT | offset) << 32 | <u64>(page / TIER_ARENA_PAGES));
}

export function pagesPrefetchAll(): void {
  if (placeCount != 0) hostPrefetch(places, placeCount);
  placeCount = 0;
}

/** Bytes of the pages in use. */
export function tierActiveBytes(): f64 {
  return <f64>(<u64>usedCount << TIER_PAGE_SHIFT);
}

/** Bytes of the free pages that are still resident. */
export function tierDirtyBytes(): f64 {
  return <f64>(<u64>dirtyCount << TIER_PAGE_SHIFT);
}

/** Makes the pages due that have stayed free since the last call, or all free ones. */
export function tierDecay(isPurge: bool): void {
  dueCount = isPurge ? dirtyCount : unusedCount;
  unusedCount = dirtyCount;
}

/** A free page that the host is to release now; 0 if none is due. */
export function tierTakeDue(): u32 {
  if (dueCount == 0) return 0;
  dueCount--;
  unusedCount = min<u32>(unusedCount, --dirtyCount);
  const page = dirty;
  dirty = pageNext(page);
  setNext(page, clean);
  clean = page;
  return page;
}

/** Forgets all pages if none is in use; true if the host is then to drop its arenas. */
export function tierVacate(): bool {
  if (usedCount != 0 || pageCount == 0) return false;
  free(links);
  links = pageCount = dirty = clean = dirtyCount = unusedCount = dueCount = 0;
  fresh = 1;
  return true;
}
