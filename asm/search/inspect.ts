/** Reads the keys, terms, values and statistics of a segment for the host. */
import { bytesEqual } from "../base/bytes";
import { boxData, boxLength } from "./column";
import { sharedCursor } from "./cursor";
import { addEffort, effort, resetEffort, STEP_EFFORT } from "./effort";
import { Live } from "./live";
import { compareFuzzy, IS_NEAR, matchesWildcard, splitCharacters } from "./patterns";
import { Segment } from "./segment";
import { isWord, SKETCH_BYTES, sketchAdd } from "./sketch";
import { findTerm, TermReader } from "./terms";
import { Workspace } from "./workspace";

/** The effort of visiting a term. */
const TERM_EFFORT: u32 = 16;
/** A longer list's share of garbage is estimated from this many of its blocks. */
const COUNTED_BLOCKS_MAX: u32 = 32;
/** The terms that one call of `termsMark` visits. */
const MARKED_TERMS_MAX: u32 = 1024;

/** The length of the last text that a function here has returned. */
let lastLength: u32 = 0;
let isPaused: bool = false;

export function returnedLength(): u32 {
  return lastLength;
}

function returnBox(box: u32): u32 {
  lastLength = boxLength(box);
  return box == 0 ? 0 : boxData(box);
}

/** The address of the key of a document that is or has been live. */
export function documentKey(handle: u32, doc: u32): u32 {
  return returnBox(changetype<Segment>(handle).keyOf(doc));
}

/** The weighted number of a document's words. */
export function documentLengthOf(handle: u32, doc: u32): f64 {
  return <f64>changetype<Segment>(handle).lengthOf(doc);
}

/** The frequency of its most frequent term. */
export function documentFrequencyMax(handle: u32, doc: u32): f64 {
  return <f64>changetype<Segment>(handle).frequencyMaxOf(doc);
}

/** The first number of a document in a column, or NaN. */
export function documentNumberIn(handle: u32, doc: u32, column: u32): f64 {
  const segment = changetype<Segment>(handle);
  return segment.column(column).firstNumber(segment, doc);
}

/** The address of a document's text in a column, or 0. */
export function documentTextIn(handle: u32, doc: u32, column: u32): u32 {
  const segment = changetype<Segment>(handle);
  return returnBox(segment.column(column).box(segment, doc));
}

function hasAll(segment: Segment, live: Live): bool {
  return live.count == segment.limit - 1;
}

/** The number of the documents of a live set that have a term. Unless `isExact`, it may be extrapolated. */
export function termDocumentCount(handle: u32, liveHandle: u32, text: u32, length: u32, isExact: bool): u32 {
  const segment = changetype<Segment>(handle);
  const live = changetype<Live>(liveHandle);
  const cursor = sharedCursor;
  const term = findTerm(segment, text, length, cursor.room);
  if (!term) return 0;
  if (term.count == 0 || hasAll(segment, live)) return term.count;
  cursor.open(segment, term);
  let seenCount: u32 = 0;
  let liveCount: u32 = 0;
  const stride: u32 = isExact ? 1 : term.blockCount / COUNTED_BLOCKS_MAX + 1;
  for (let block: u32 = 0; block <= term.blockCount; block += stride) {
    cursor.load(block);
    seenCount += cursor.count;
    for (let i: u32 = 0; i < cursor.count; i++) liveCount += <u32>live.has(cursor.doc(i));
  }
  return <u32>(<u64>term.count * liveCount / seenCount);
}

function hasLiveDocument(reader: TermReader, live: Live): bool {
  if (hasAll(reader.segment, live)) return true;
  const cursor = sharedCursor;
  const term = reader.term(cursor.room);
  cursor.open(reader.segment, term);
  // The newest documents are the most likely to be live.
  for (let block = <i32>term.blockCount; block >= 0; block--) {
    cursor.load(block);
    for (let i: u32 = 0; i < cursor.count; i++) if (live.has(cursor.doc(i))) return true;
  }
  return false;
}

/**
 * Finds the next term that a live document has and that matches a pattern.
 *
 *   input: | start, whose first `prefixLength` bytes all terms must have | pattern | room |
 *
 * The pattern applies to the rest of a term. It is a wildcard if `distance` is negative,
 * and otherwise needs four bytes of room for each of its own. The result is the term's
 * address, or 0 at the end. If `termScanIsPaused`, it is not a match but the term
 * at which to continue.
 */
export function termScan(
  handle: u32,
  segment: u32,
  live: u32,
  startLength: u32,
  prefixLength: u32,
  patternLength: u32,
  distance: i32,
): u32 {
  const reader = changetype<Workspace>(handle);
  const pattern = reader.input + startLength;
  const patternEnd = pattern + patternLength;
  const characterCount = distance < 0 ? 0 : splitCharacters(pattern, patternEnd, patternEnd);
  reader.segment = changetype<Segment>(segment);
  reader.seek(reader.input, startLength);
  for (let isFirst = true; startsWith(reader, reader.input, prefixLength); isFirst = false) {
    lastLength = reader.length;
    isPaused = effort > STEP_EFFORT && !isFirst;
    if (isPaused) {
      resetEffort();
      return reader.text;
    }
    addEffort(TERM_EFFORT);
    const rest = reader.text + prefixLength;
    const end = reader.text + reader.length;
    const result = distance >= 0
      ? compareFuzzy(rest, end, patternEnd, characterCount, distance)
      : <i32>matchesWildcard(rest, end, pattern, patternEnd) - 1;
    if (result == IS_NEAR && hasLiveDocument(reader, changetype<Live>(live))) return reader.text;
    if (result > 0) skipPrefix(reader, prefixLength + result);
    else reader.next();
  }
  return 0;
}

/**
 * Adds the documents of the next terms with a prefix to a set, up to its limit. The input is a
 * start as for `termScan`. Returns the address of the term at which to continue, or 0 at the end.
 */
export function termsMark(handle: u32, segment: u32, target: u32, startLength: u32, prefixLength: u32): u32 {
  const reader = changetype<Workspace>(handle);
  const marked = changetype<Live>(target);
  const cursor = sharedCursor;
  reader.segment = changetype<Segment>(segment);
  reader.seek(reader.input, startLength);
  for (let left = MARKED_TERMS_MAX; startsWith(reader, reader.input, prefixLength); reader.next()) {
    lastLength = reader.length;
    if (left-- == 0) return reader.text;
    const term = reader.term(cursor.room);
    cursor.open(reader.segment, term);
    for (let block: u32 = 0; block <= term.blockCount; block++) {
      cursor.load(block);
      for (let i: u32 = 0; i < cursor.count; i++) {
        if (cursor.doc(i) < marked.limit && !marked.has(cursor.doc(i))) marked.add(cursor.doc(i));
      }
    }
  }
  return 0;
}

/** Skips the terms that share so many bytes with the current one. A few steps cost less than a search. */
function skipPrefix(reader: Workspace, length: u32): void {
  const prefix = reader.keep(reader.text, length);
  for (let left = 16; left != 0; left--) {
    reader.next();
    addEffort(4);
    if (!startsWith(reader, prefix, length)) return;
  }
  reader.seek(prefix, length, true);
  addEffort(16 * TERM_EFFORT);
}

export function termScanIsPaused(): bool {
  return isPaused;
}

function startsWith(reader: TermReader, prefix: u32, length: u32): bool {
  return reader.text != 0 && reader.length >= length && bytesEqual(reader.text, prefix, length);
}

/** The address of the hashes in the sketch of a segment's words. It also updates `segmentWordCount`. */
export function segmentSketch(handle: u32): u32 {
  const segment = changetype<Segment>(handle);
  if (segment.isSealed) return returnBox(segment.at(segment.sketch));
  const sketch = <u32>memory.data(SKETCH_BYTES, 4);
  const dictionary = segment.dictionary;
  store<u32>(sketch, segment.wordCount = 0);
  for (let place: u32 = 0; dictionary.termAt(place); place = dictionary.next(place)) {
    const term = dictionary.termAt(place);
    if (!isWord(term.text)) break;
    sketchAdd(sketch, term.text, term.length);
    segment.wordCount++;
  }
  return returnBox(sketch);
}

/** The current live set, which the next change may free unless it is held. */
export function segmentLive(handle: u32): u32 {
  return changetype<u32>(changetype<Segment>(handle).live);
}

export function segmentHeaderBytes(handle: u32): u32 {
  return changetype<Segment>(handle).headerBytes;
}

export function segmentWordCount(handle: u32): f64 {
  return <f64>changetype<Segment>(handle).wordCount;
}

export function segmentPostingCount(handle: u32): f64 {
  return <f64>changetype<Segment>(handle).postingCount;
}

export function segmentTotalSize(handle: u32): f64 {
  return <f64>changetype<Segment>(handle).totalSize;
}

export function segmentPostingBytes(handle: u32): f64 {
  return <f64>changetype<Segment>(handle).postingBytes;
}

export function segmentDocumentBytes(handle: u32): f64 {
  return <f64>changetype<Segment>(handle).documentBytes;
}

export function segmentColumnBytes(handle: u32): f64 {
  return <f64>changetype<Segment>(handle).columnBytes;
}

export function segmentVectorBytes(handle: u32): f64 {
  return <f64>changetype<Segment>(handle).vectorBytes;
}
