/**
 * Finds and walks the terms of a segment of either kind. A sealed dictionary is a row of
 * front-coded groups, each in a box. An array of references to their heads is searched first.
 *
 *   head, a box:     u32 reference to the group, a text above all earlier terms and not above its own
 *   entry, varints:  shared, restBytes, listBytes, the rest of the term, list
 *   list, varints:   count, last, frequencyMax, sparsityMin, [reference to the skips],
 *                    tailBytes, the tail or a reference to it
 */
import { bytesCopy } from "../base/bytes";
import { varintValue } from "../lsm/varint";
import { grown } from "./arrays";
import { boxData, boxEnd, boxLength } from "./column";
import { nextVarint } from "./cursor";
import { isBefore } from "./dictionary";
import { needed } from "./pages";
import { Term } from "./postings";
import { Segment } from "./segment";

/** A longer tail is a record of its own, so that walking the terms reads little else. */
export const INLINE_TAIL_BYTES_MAX: u32 = 24;

/** The entry that `readEntry` has read. */
@unmanaged
export class Entry {
  shared: u32;
  /** Addresses. The rest of the term ends at the list. */
  rest: u32;
  list: u32;
}

const entry = changetype<Entry>(memory.data(offsetof<Entry>(), 4));

/** Returns the address of the next entry. */
// @ts-ignore: decorator
@inline
function readEntry(at: u32): u32 {
  at = nextVarint(at);
  entry.shared = varintValue;
  at = nextVarint(at);
  const restBytes = varintValue;
  entry.rest = nextVarint(at);
  entry.list = entry.rest + restBytes;
  return entry.list + varintValue;
}

/** Fills a term, except for its text, with addresses in the pages. */
function readList(segment: Segment, at: u32, term: Term): Term {
  at = nextVarint(at);
  term.count = varintValue;
  at = nextVarint(at);
  term.last = varintValue;
  at = nextVarint(at);
  term.frequencyMax = <u16>varintValue;
  at = nextVarint(at);
  term.sparsityMin = <u16>varintValue;
  if (term.blockCount != 0) {
    at = nextVarint(at);
    term.skips = segment.at(varintValue);
  }
  term.tail = nextVarint(at);
  term.tailBytes = varintValue;
  if (term.tailBytes <= INLINE_TAIL_BYTES_MAX) return term;
  nextVarint(term.tail);
  term.tail = segment.at(varintValue);
  return term;
}

export function sharedBytes(a: u32, b: u32, bytesMax: u32): u32 {
  for (let at: u32 = 0; at < bytesMax; at += 8) {
    const difference = load<u64>(a + at) ^ load<u64>(b + at);
    if (difference != 0) return min(bytesMax, at + (<u32>ctz(difference) >> 3));
  }
  return bytesMax;
}

// @ts-ignore: decorator
@inline
function headAt(segment: Segment, index: u32): u32 {
  return segment.at(segment.word(segment.heads, index));
}

function groupAt(segment: Segment, index: u32): u32 {
  return segment.at(load<u32>(boxData(headAt(segment, index))));
}

/** The last group whose head is not above the text, or with `skipsExtensions` starts with it. */
function groupOf(segment: Segment, text: u32, length: u32, skipsExtensions: bool): u32 {
  let low: u32 = 1;
  for (let high = segment.headCount; low < high;) {
    const middle = low + high >> 1;
    const head = headAt(segment, middle);
    const headLength = boxLength(head) - 4;
    if (isBefore(boxData(head) + 4, headLength, text, length, skipsExtensions || headLength == length)) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/** The postings of a term, or null. Those of a sealed segment are described in `room`. */
export function findTerm(segment: Segment, text: u32, length: u32, room: Term): Term {
  if (!segment.isSealed) return segment.dictionary.find(text, length);
  const group = groupAt(segment, groupOf(segment, text, length, false));
  // The bytes that the previous term, which is below the text, shares with it.
  let matched: u32 = 0;
  for (let at = boxData(group); at < boxEnd(group);) {
    at = readEntry(at);
    if (entry.shared > matched) continue;
    if (entry.shared < matched) break;
    const restBytes = entry.list - entry.rest;
    const more = sharedBytes(entry.rest, text + matched, min(restBytes, length - matched));
    matched += more;
    if (matched < length) continue;
    if (more == restBytes) return readList(segment, entry.list, room);
    break;
  }
  return changetype<Term>(0);
}

/** Walks the terms in byte order. It holds no address in a page, but a mutable segment must not change. */
@unmanaged
export class TermReader {
  segment: Segment;
  /** The current term; 0 at the end. */
  text: u32;
  length: u32;
  /** A place of the mutable dictionary, or the index of a group. */
  place: u32;
  /** A reference to the group, and offsets in its box. */
  group: u32;
  listOffset: u32;
  nextOffset: u32;
  /** Holds the text of a sealed term. The reader's owner frees it. */
  buffer: u32;

  /** Moves to the first term that is not `isBefore` a text, which must not be the reader's own. */
  seek(text: u32, length: u32, skipsExtensions: bool = false): void {
    const segment = this.segment;
    if (!segment.isSealed) return this.visit(segment.dictionary.seek(text, length, skipsExtensions));
    this.enter(groupOf(segment, text, length, skipsExtensions));
    while (this.text != 0 && isBefore(this.text, this.length, text, length, skipsExtensions)) this.next();
  }

  next(): void {
    const segment = this.segment;
    if (!segment.isSealed) return this.visit(segment.dictionary.next(this.place));
    const group = segment.at(this.group);
    if (group + this.nextOffset == boxEnd(group)) return this.enter(this.place + 1);
    this.nextOffset = readEntry(group + this.nextOffset) - group;
    this.listOffset = entry.list - group;
    this.length = entry.shared + entry.list - entry.rest;
    this.text = this.buffer = needed(grown(this.buffer, this.length));
    bytesCopy(this.text + entry.shared, entry.rest, entry.list - entry.rest);
  }

  /** The postings of the current term, as from `findTerm`. */
  term(room: Term): Term {
    const segment = this.segment;
    if (!segment.isSealed) return segment.dictionary.termAt(this.place);
    return readList(segment, segment.at(this.group) + this.listOffset, room);
  }

  private visit(place: u32): void {
    const term = this.segment.dictionary.termAt(this.place = place);
    this.text = term ? term.text : 0;
    this.length = term.length;
  }

  private enter(index: u32): void {
    this.text = 0;
    if (index == this.segment.headCount) return;
    this.group = load<u32>(boxData(headAt(this.segment, this.place = index)));
    this.nextOffset = boxData(0);
    this.next();
  }
}
