/**
 * A subset has the documents of a segment whose keys a user may read, removed ones included.
 * It has the form of a live set, and its intersection with one is that user's live set.
 */
import { Live } from "./live";
import { Segment } from "./segment";
import { bitmapBytes } from "./window";

export function subsetNew(limit: u32): u32 {
  return changetype<u32>(Live.create(limit));
}

/** Exchanges a subset for an equal one with a higher limit. If it throws, nothing has changed. */
export function subsetExtend(subset: u32, limit: u32): u32 {
  return changetype<u32>(changetype<Live>(subset).toChange(limit));
}

/** Adds a document that the subset lacks. If it throws, nothing has changed. */
export function subsetAdd(subsetHandle: u32, segment: u32, doc: u32): void {
  const subset = changetype<Live>(subsetHandle);
  const length = changetype<Segment>(segment).lengthOf(doc);
  subset.add(doc);
  subset.totalLength += length;
}

/** Fills an empty set that has the limit of `live`. The limit of the subset must be no lower. */
export function subsetIntersect(target: u32, subsetHandle: u32, segment: u32, liveHandle: u32): void {
  const both = changetype<Live>(target);
  const subset = changetype<Live>(subsetHandle);
  const live = changetype<Live>(liveHandle);
  if (both.limit != live.limit || subset.limit < live.limit) unreachable();
  both.count = subset.count;
  both.totalLength = subset.totalLength;
  for (let at: u32 = 0; at < bitmapBytes(subset.limit); at += 8) {
    const own = load<u64>(subset.bits + at);
    if (own == 0) continue;
    const kept: u64 = at < bitmapBytes(live.limit) ? own & load<u64>(live.bits + at) : 0;
    if (kept != 0) store<u64>(both.bits + at, kept);
    for (let gone = own ^ kept; gone != 0; gone &= gone - 1) {
      both.count--;
      both.totalLength -= changetype<Segment>(segment).lengthOf((at << 3) + <u32>ctz(gone));
    }
  }
}
