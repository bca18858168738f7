/**
 * The pages of sealed segments, and the cache of those that the host keeps.
 *
 * An *array* is the number of the first of its consecutive pages. A *reference* names a
 * record, which never spans pages: page number << 13 | offset. In the mutable segment both
 * are plain addresses, so the same code reads either kind of segment.
 *
 * Reading a page may call the host, which throws if it fails. An address in a page is valid
 * until `pagesTrim`, which evicts by CLOCK.
 */
import { allocTable, free, usableSize } from "../base/memory";
import { grown } from "./arrays";
import { addEffort, STEP_EFFORT } from "./effort";
import { WINDOW_SHIFT } from "./window";

/** Has the host call `pageRoom`, and copy the page there. */
// @ts-ignore: declared by the host
@external("host", "fetchPage")
declare function hostFetchPage(pages: Pages, number: u32): void;

// @ts-ignore: declared by the host
@external("host", "storePage")
declare function hostStorePage(pages: Pages, number: u32, ptr: u32, bytes: u32): void;

// @ts-ignore: declared by the host
@external("host", "outOfMemory")
declare function hostOutOfMemory(): void;

/** Throws through the caller if an allocation has returned 0 or false. */
export function needed(result: u32): u32 {
  if (result == 0) hostOutOfMemory();
  return result;
}

export const RECORD_PAGE_SHIFT: u32 = 13;
/** Only a page with a single record is larger. */
export const RECORD_PAGE_BYTES: u32 = 1 << RECORD_PAGE_SHIFT;
const PAGE_COUNT_MAX: u32 = 1 << 32 - RECORD_PAGE_SHIFT;

/** A fetch may have to wait for a device. */
const FETCH_EFFORT: u32 = STEP_EFFORT >> 4;

/** An entry of a page table. Those of cached pages form a ring. */
@unmanaged
export class Frame {
  /** 0 unless the page is in memory. */
  address: u32;
  bytes: u32;
  previous: Frame;
  next: Frame;
  isUsed: u32;
}

/** The frame that CLOCK looks at next; null if nothing is cached. */
let hand = changetype<Frame>(0);
let cachedBytes: u32 = 0;

/** Counts the evictions and the changes of mutable segments, which invalidate cursors. */
export let version: u64 = 1;

export function invalidateCursors(): void {
  version++;
}

@unmanaged
export class Pages {
  /** The page table. It does not move once a page is cached. */
  frames: u32;
  pageCount: u32;
  isSealed: bool;
  /** The pages stay in this memory, and the host has no copy. */
  isPinned: bool;

  @inline frame(number: u32): Frame {
    return changetype<Frame>(this.frames + number * offsetof<Frame>());
  }

  @inline page(number: u32): u32 {
    const frame = this.frame(number);
    if (!frame.isUsed) this.use(number);
    return frame.address;
  }

  private use(number: u32): void {
    if (number >= this.pageCount) unreachable();
    if (this.frame(number).address == 0) {
      addEffort(FETCH_EFFORT);
      hostFetchPage(this, number);
    }
    this.frame(number).isUsed = 1;
  }

  /** The address of a record. */
  @inline at(reference: u32): u32 {
    return this.isSealed ? this.page(reference >> RECORD_PAGE_SHIFT) + (reference & RECORD_PAGE_BYTES - 1) : reference;
  }

  /** The address of an item of an array that has `1 << pageShift` of them in a page. */
  @inline item(array: u32, index: u32, itemBytes: u32, pageShift: u32 = WINDOW_SHIFT): u32 {
    return this.isSealed
      ? this.page(array + (index >> pageShift)) + (index & (1 << pageShift) - 1) * itemBytes
      : array + index * itemBytes;
  }

  @inline word(array: u32, index: u32): u32 {
    return load<u32>(this.item(array, index, 4));
  }

  /** Takes numbers for pages that are written later, and returns the first. */
  reserve(count: u32): u32 {
    const first = this.pageCount;
    needed(<u32>(count <= PAGE_COUNT_MAX - first));
    this.frames = needed(grown(this.frames, (first + count) * offsetof<Frame>()));
    memory.fill(changetype<u32>(this.frame(first)), 0, count * offsetof<Frame>());
    this.pageCount += count;
    return first;
  }

  write(number: u32, ptr: u32, bytes: u32): void {
    addEffort(bytes >> 2);
    if (this.isPinned) memory.copy(pageRoom(changetype<u32>(this), number, bytes), ptr, bytes);
    else hostStorePage(this, number, ptr, bytes);
  }

  freePages(): void {
    for (let number: u32 = 0; number < this.pageCount; number++) {
      const frame = this.frame(number);
      if (frame.next) evict(frame);
      else free(frame.address);
    }
    free(this.frames);
  }
}

/** Makes a page that is not in memory present, and returns the address for its bytes. */
export function pageRoom(handle: u32, number: u32, bytes: u32): u32 {
  const pages = changetype<Pages>(handle);
  const frame = pages.frame(number);
  if (number >= pages.pageCount || frame.address != 0) unreachable();
  frame.address = needed(allocTable(bytes));
  frame.bytes = bytes;
  if (pages.isPinned) return frame.address;
  if (!hand) hand = frame.previous = frame;
  frame.next = hand;
  frame.previous = hand.previous;
  frame.previous.next = frame;
  hand.previous = frame;
  cachedBytes += usableSize(frame.address);
  return frame.address;
}

function evict(frame: Frame): void {
  if (hand == frame) hand = frame.next == frame ? changetype<Frame>(0) : frame.next;
  frame.previous.next = frame.next;
  frame.next.previous = frame.previous;
  cachedBytes -= usableSize(frame.address);
  free(frame.address);
  memory.fill(changetype<u32>(frame), 0, offsetof<Frame>());
}

/** Evicts pages until the cache has at most so many bytes. */
export function pagesTrim(bytesMax: u32): void {
  while (cachedBytes > bytesMax) {
    if (hand.isUsed) {
      hand.isUsed = 0;
      hand = hand.next;
    } else {
      evict(hand);
      version++;
    }
  }
}

export function pagesCachedBytes(): f64 {
  return cachedBytes;
}

export function pagesCount(handle: u32): u32 {
  return changetype<Pages>(handle).pageCount;
}

export function pagesReserve(handle: u32, count: u32): void {
  changetype<Pages>(handle).reserve(count);
}

export function pageAddress(handle: u32, number: u32): u32 {
  return changetype<Pages>(handle).page(number);
}

export function pageBytes(handle: u32, number: u32): u32 {
  pageAddress(handle, number);
  return changetype<Pages>(handle).frame(number).bytes;
}
