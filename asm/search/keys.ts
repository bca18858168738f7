/**
 * Finds the document of a key. A sealed segment first asks a register-blocked Bloom filter,
 * in which a key sets five bits of one 64-bit word, and a word serves five keys.
 */
import { xxh64 } from "../base/xxh64";
import { boxData, boxLength } from "./column";
import { sharedCursor } from "./cursor";
import { Live } from "./live";
import { KEY_NAMESPACE, NAMESPACE_BYTES, Segment } from "./segment";
import { findTerm } from "./terms";
import { Workspace } from "./workspace";

export const FILTER_PAGE_SHIFT: u32 = 9;

export function filterWords(segment: Segment): u32 {
  return segment.limit / 5 + 1;
}

export function filterHash(key: u32, length: u32): u64 {
  return xxh64(key, length, 0);
}

export function filterIndex(segment: Segment, hash: u64): u32 {
  return <u32>((hash >> 32) * filterWords(segment) >> 32);
}

export function filterBits(hash: u64): u64 {
  const one: u64 = 1;
  return one << hash | one << (hash >> 6) | one << (hash >> 12) | one << (hash >> 18) | one << (hash >> 24);
}

/** The document of a live set whose key is a term, namespace included; or 0. */
export function documentFind(handle: u32, liveHandle: u32, text: u32, length: u32): u32 {
  const segment = changetype<Segment>(handle);
  const live = liveHandle == 0 ? segment.live : changetype<Live>(liveHandle);
  if (segment.isSealed) {
    const hash = filterHash(text + NAMESPACE_BYTES, length - NAMESPACE_BYTES);
    const word = load<u64>(segment.item(segment.filter, filterIndex(segment, hash), 8, FILTER_PAGE_SHIFT));
    if ((filterBits(hash) & ~word) != 0) return 0;
  }
  const term = findTerm(segment, text, length, sharedCursor.room);
  if (!term) return 0;
  // Of the versions that the set knows, only the last can be live.
  let doc = term.last;
  if (doc >= live.limit) {
    sharedCursor.open(segment, term);
    sharedCursor.seek(live.limit);
    const block = sharedCursor.index;
    doc = sharedCursor.at != 0 ? sharedCursor.doc(sharedCursor.at - 1) : block != 0 ? sharedCursor.lastOf(block - 1) : 0;
  }
  return live.has(doc) ? doc : 0;
}

/** `documentFind` for the key of a document in the segment `source`. */
export function documentFindSame(workspace: u32, source: u32, doc: u32, handle: u32, live: u32): u32 {
  const key = changetype<Segment>(source).keyOf(doc);
  const term = changetype<Workspace>(workspace).keep(boxData(key), boxLength(key), NAMESPACE_BYTES);
  store<u16>(term, KEY_NAMESPACE);
  return documentFind(handle, live, term, NAMESPACE_BYTES + boxLength(key));
}
