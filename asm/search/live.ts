/**
 * The documents of a segment that have not been removed. Queries, merges and snapshots hold
 * the set as it was when they began, and a segment copies it before a change (copy-on-write).
 *
 *   | Live | one bit per document, in whole windows |
 */
import { free } from "../base/memory";
import { allocZeroed } from "./arrays";
import { needed } from "./pages";
import { bitmapBytes, clearBit, hasBit, setBit } from "./window";

@unmanaged
export class Live {
  holderCount: u32;
  /** The bytes from here on are saved. No document from this number on is in the set. */
  limit: u32;
  count: u32;
  padding: u32;
  /** Sums over the documents: their weighted numbers of words, and their sizes. */
  totalLength: u64;
  totalSize: u64;

  static create(limit: u32): Live {
    const live = changetype<Live>(needed(allocZeroed(<u32>offsetof<Live>() + bitmapBytes(limit))));
    live.holderCount = 1;
    live.limit = limit;
    return live;
  }

  @inline get bits(): u32 {
    return changetype<u32>(this) + offsetof<Live>();
  }

  @inline has(doc: u32): bool {
    return doc < this.limit && hasBit(this.bits, doc);
  }

  /** Adds a document that the set lacks, without changing the sums. */
  @inline add(doc: u32): void {
    setBit(this.bits, doc);
    this.count++;
  }

  /** Removes a document that it has, likewise. */
  @inline remove(doc: u32): void {
    clearBit(this.bits, doc);
    this.count--;
  }

  /** The first document above a number, or 0. */
  after(doc: u32): u32 {
    for (doc++; doc < this.limit; doc = (doc | 63) + 1) {
      const word = load<u64>(this.bits + (doc >> 6 << 3)) >> <u64>doc;
      if (word != 0) return doc + <u32>ctz(word);
    }
    return 0;
  }

  /** Whether a document below the limit is missing. Number 0 is never used. */
  @inline get hasGarbage(): bool {
    return this.count != this.limit - 1;
  }

  /** Exchanges a hold on this set for an equal set that nobody else holds, with a limit that is no lower. */
  toChange(limit: u32): Live {
    const needsCopy = this.holderCount != 1 || bitmapBytes(limit) != bitmapBytes(this.limit);
    const own = needsCopy ? this.exchange(limit) : this;
    own.limit = limit;
    return own;
  }

  private exchange(limit: u32): Live {
    const handle = changetype<u32>(this);
    const copy = Live.create(limit);
    memory.copy(liveSaved(changetype<u32>(copy)), liveSaved(handle), liveSavedBytes(handle));
    liveRelease(handle);
    return copy;
  }
}

export function liveHold(handle: u32): u32 {
  if (handle != 0) changetype<Live>(handle).holderCount++;
  return handle;
}

export function liveRelease(handle: u32): void {
  if (handle != 0 && --changetype<Live>(handle).holderCount == 0) free(handle);
}

export function liveHas(handle: u32, doc: u32): bool {
  return changetype<Live>(handle).has(doc);
}

export function liveAfter(handle: u32, doc: u32): u32 {
  return changetype<Live>(handle).after(doc);
}

export function liveLimit(handle: u32): u32 {
  return changetype<Live>(handle).limit;
}

export function liveCount(handle: u32): u32 {
  return changetype<Live>(handle).count;
}

export function liveTotalLength(handle: u32): f64 {
  return <f64>changetype<Live>(handle).totalLength;
}

export function liveTotalSize(handle: u32): f64 {
  return <f64>changetype<Live>(handle).totalSize;
}

/** The address of the saved form. */
export function liveSaved(handle: u32): u32 {
  return handle + <u32>offsetof<Live>("limit");
}

export function liveSavedBytes(handle: u32): u32 {
  const live = changetype<Live>(handle);
  return live.bits + (live.limit + 7 >> 3) - liveSaved(handle);
}
