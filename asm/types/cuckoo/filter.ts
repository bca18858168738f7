/** Building a filter, adding and removing sub-filters, and freeing it. */
import { alloc, free } from "../../base/memory";
import { put32, undoAlloc, undoFree, undoReserve } from "../../keyspace/undo";
import { bytesOf, directorySlot, Filter, slotsOf } from "./layout";

/** The undo records of `append`: four for a new directory, and three for the sub-filter. */
export const APPEND_RECORDS: u32 = 7;

let total: u32 = 0;

/** The number of filters in memory. */
export function cuckooTotal(): u32 {
  return total;
}

/** A filter with the parameters and counts of a draft, and no sub-filter yet; null when out of memory. */
export function filterNew(draft: Filter, pages: u32): Filter | null {
  const block = alloc(<u32>offsetof<Filter>());
  if (block == 0) return null;
  memory.copy(block, changetype<u32>(draft), offsetof<Filter>());
  const filter = changetype<Filter>(block);
  filter.directory = 0;
  filter.directoryCapacity = 0;
  filter.subFilterCount = 0;
  filter.pages = pages;
  total++;
  return filter;
}

export function filterFree(filter: Filter): void {
  for (let sub: u32 = 0; sub < filter.subFilterCount && filter.pages == 0; sub++) free(<u32>slotsOf(filter, sub));
  if (filter.directory != 0) free(filter.directory);
  free(changetype<u32>(filter));
  total--;
}

function setSubFilterCount(filter: Filter, count: u32): void {
  put32(changetype<u32>(filter) + <u32>offsetof<Filter>("subFilterCount"), count);
}

function growDirectory(filter: Filter): bool {
  const capacity = max<u32>(filter.directoryCapacity << 1, 2);
  const directory = undoAlloc(capacity << 2);
  if (directory == 0) return false;
  memory.copy(directory, filter.directory, filter.subFilterCount << 2);
  undoFree(filter.directory);
  put32(changetype<u32>(filter) + <u32>offsetof<Filter>("directory"), directory);
  put32(changetype<u32>(filter) + <u32>offsetof<Filter>("directoryCapacity"), capacity);
  return true;
}

function allocateSlots(filter: Filter, sub: u32): bool {
  if (sub == filter.directoryCapacity && !growDirectory(filter)) return false;
  const slots = undoAlloc(bytesOf(filter, sub));
  if (slots == 0) return false;
  memory.fill(slots, 0, bytesOf(filter, sub));
  put32(directorySlot(filter, sub), slots);
  return true;
}

/** Appends an empty sub-filter, which must fit. False when out of memory. */
export function append(filter: Filter): bool {
  const sub = filter.subFilterCount;
  if (!undoReserve(APPEND_RECORDS) || filter.pages == 0 && !allocateSlots(filter, sub)) return false;
  setSubFilterCount(filter, sub + 1);
  return true;
}

/** Frees the newest sub-filter, which is empty; false when out of memory. */
export function removeNewest(filter: Filter): bool {
  if (!undoReserve(2)) return false;
  if (filter.pages == 0) undoFree(<u32>slotsOf(filter, filter.subFilterCount - 1));
  setSubFilterCount(filter, filter.subFilterCount - 1);
  return true;
}

/**
 * A filter like `model` with so many empty sub-filters, and a head or 0.
 * Null when out of memory. No undo log may be open.
 */
export function filterLike(model: Filter, subFilters: u32, pages: u32): Filter | null {
  const filter = filterNew(model, pages);
  if (!filter) return null;
  for (let sub: u32 = 0; sub < subFilters; sub++) {
    if (append(filter)) continue;
    filterFree(filter);
    return null;
  }
  return filter;
}
