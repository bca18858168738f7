/**
 * A segment: some documents of an index, numbered from 1 in the order of indexing. The
 * *mutable* segment is only appended to. A *sealed* one is written once by a merge, as pages
 * (docs/internals/formats/search-index.md). In both, a removal only changes `live`.
 *
 *   | Segment | Column ... | SealedVectors ... |     from `limit` on, this is page 0
 *
 * Column 0 has the documents' scores, where absent means 1. A key is also a term, by which
 * its document is found.
 */
import { free } from "../base/memory";
import { allocZeroed, grown, setWord, wordAt } from "./arrays";
import { Column, isNumber } from "./column";
import { Dictionary } from "./dictionary";
import { Live, liveRelease } from "./live";
import { needed, Pages } from "./pages";
import { clearBit, setBit } from "./window";

/** The bytes in front of a term that name its namespace, and those of keys as a u16. */
export const NAMESPACE_BYTES: u32 = 2;
export const KEY_NAMESPACE: u16 = 0x0102;

/** Where a sealed segment has the index of a vector field (`vector/layout.ts`). */
@unmanaged
export class SealedVectors {
  count: u32;
  documentCount: u32;
  /** NO_NODE unless the nodes are linked. */
  entry: u32;
  /** Arrays. */
  nodes: u32;
  firsts: u32;
}

@unmanaged
export class Segment extends Pages {
  live: Live;
  /** Null in a sealed segment. */
  dictionary: Dictionary;
  columnCount: u32;
  vectorFieldCount: u32;
  /** The removed documents whose vectors are still in use (`lenders.ts`). Null reads as empty. */
  lenders: Live;

  /** The next document number. */
  limit: u32;
  /** Arrays by document: the weighted number of words, a `normOf`, and a reference to the key's box. */
  lengths: u32;
  norms: u32;
  keys: u32;
  /** The array of a sealed dictionary's heads (`terms.ts`). */
  heads: u32;
  headCount: u32;
  /** The array of the keys' Bloom filter (`keys.ts`). */
  filter: u32;
  /** A reference to the box with the sketch of the words (`sketch.ts`), and their number. */
  sketch: u32;
  wordCount: u32;
  /** Bytes of the terms and postings, the arrays by document, the columns and the vectors. */
  postingBytes: u32;
  documentBytes: u32;
  columnBytes: u32;
  vectorBytes: u32;
  /** The postings of words and tags. This and the sums include removed documents. */
  postingCount: u32;
  totalLength: u64;
  totalSize: u64;
  /** No document has a higher score. */
  scoreMax: f64;

  @inline column(index: u32): Column {
    return changetype<Column>(changetype<u32>(this) + offsetof<Segment>() + index * offsetof<Column>());
  }

  @inline vectors(index: u32): SealedVectors {
    return changetype<SealedVectors>(changetype<u32>(this.column(this.columnCount)) + index * offsetof<SealedVectors>());
  }

  @inline get header(): u32 {
    return changetype<u32>(this) + <u32>offsetof<Segment>("limit");
  }

  @inline get headerBytes(): u32 {
    return changetype<u32>(this.vectors(this.vectorFieldCount)) - this.header;
  }

  @inline lengthOf(doc: u32): u32 {
    return this.word(this.lengths, doc);
  }

  @inline sizeOf(doc: u32): u32 {
    return this.word(this.norms, doc) >> 16;
  }

  @inline frequencyMaxOf(doc: u32): u32 {
    return this.word(this.norms, doc) & 0xffff;
  }

  /** The box of a document's key. */
  keyOf(doc: u32): u32 {
    return this.at(this.word(this.keys, doc));
  }

  @inline score(doc: u32): f64 {
    const cell = this.column(0).cell(this, doc);
    return isNumber(cell) ? reinterpret<f64>(cell) : 1;
  }

  /** Takes the number `limit` for a document that is not live yet. */
  addNumber(): u32 {
    const doc = this.limit;
    const bytes = <u64>(doc + 1) << 2;
    setWord(this.lengths = needed(grown(this.lengths, bytes)), doc, 0);
    setWord(this.norms = needed(grown(this.norms, bytes)), doc, 0);
    setWord(this.keys = needed(grown(this.keys, bytes)), doc, 0);
    this.live = this.live ? this.live.toChange(doc + 1) : Live.create(1);
    this.documentBytes += 12;
    return this.limit++;
  }

  /** Makes a document of the mutable segment live. Nobody else may hold `live`. */
  publish(doc: u32, length: u32, norm: u32): void {
    setWord(this.lengths, doc, length);
    setWord(this.norms, doc, norm);
    this.live.add(doc);
    this.live.totalLength += length;
    this.live.totalSize += this.sizeOf(doc);
    this.totalSize += this.sizeOf(doc);
    this.scoreMax = max(this.scoreMax, this.score(doc));
  }

  /** Makes all documents of a new sealed segment live. */
  publishAll(): void {
    const live = this.live = Live.create(this.limit);
    memory.fill(live.bits, 0xff, this.limit >> 3);
    for (let doc = this.limit & ~7; doc < this.limit; doc++) setBit(live.bits, doc);
    clearBit(live.bits, 0);
    live.count = this.limit - 1;
    live.totalLength = this.totalLength;
    live.totalSize = this.totalSize;
  }
}

/** A document's size, which is its postings plus one, and its highest term frequency. Both saturate. */
export function normOf(size: u32, frequencyMax: u32): u32 {
  return min<u32>(size, u16.MAX_VALUE) << 16 | min<u32>(frequencyMax, u16.MAX_VALUE);
}

/** A sealed segment without pages, which a merge or the host fills. */
export function segmentNew(columnCount: u32, vectorFieldCount: u32, isPinned: bool): u32 {
  const bytes = offsetof<Segment>() + columnCount * offsetof<Column>() + vectorFieldCount * offsetof<SealedVectors>();
  const segment = changetype<Segment>(needed(allocZeroed(<u32>bytes)));
  segment.columnCount = columnCount;
  segment.vectorFieldCount = vectorFieldCount;
  segment.isSealed = true;
  segment.isPinned = isPinned;
  return changetype<u32>(segment);
}

/** Makes a new segment an empty mutable one. */
export function segmentMakeMutable(handle: u32): void {
  const segment = changetype<Segment>(handle);
  segment.isSealed = false;
  needed(changetype<u32>(segment.dictionary = Dictionary.create()));
  segment.addNumber();
}

export function segmentFree(handle: u32): void {
  const segment = changetype<Segment>(handle);
  if (!segment.isSealed) {
    for (let doc: u32 = 0; doc < segment.limit; doc++) free(wordAt(segment.keys, doc));
    for (let i: u32 = 0; i < segment.columnCount; i++) segment.column(i).free(segment);
    if (segment.dictionary) segment.dictionary.free();
    free(segment.lengths);
    free(segment.norms);
    free(segment.keys);
  }
  segment.freePages();
  liveRelease(changetype<u32>(segment.live));
  liveRelease(changetype<u32>(segment.lenders));
  free(handle);
}

/** Removes a live document. If it throws, nothing has changed. */
export function documentRemove(handle: u32, doc: u32): void {
  const segment = changetype<Segment>(handle);
  if (!segment.live.has(doc)) unreachable();
  const length = segment.lengthOf(doc);
  const size = segment.sizeOf(doc);
  const live = segment.live = segment.live.toChange(segment.limit);
  live.remove(doc);
  live.totalLength -= length;
  live.totalSize -= size;
}
