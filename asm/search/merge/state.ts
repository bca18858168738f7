/**
 * A merge writes the live documents of some segments, in their order, as one sealed segment.
 * The host calls the steps of `lenders.ts`, `documents.ts`, `terms.ts` and `vectors.ts` in turn, and then
 * those here. A merge holds no address in a page between steps. It owns all its memory, so
 * that it can be freed after any step has thrown.
 */
import { bytesCopy } from "../../base/bytes";
import { free } from "../../base/memory";
import { allocZeroed, grown, setWord, wordAt } from "../arrays";
import { boxData } from "../column";
import { addEffort, effort, resetEffort, STEP_EFFORT } from "../effort";
import { Live, liveHold, liveRelease } from "../live";
import { needed, RECORD_PAGE_BYTES, RECORD_PAGE_SHIFT } from "../pages";
import { Term } from "../postings";
import { documentRemove, Segment } from "../segment";
import { TermReader } from "../terms";
import { bitmapBytes } from "../window";

/** The live document to which a lender gives its nodes. */
@unmanaged
export class Borrower {
  input: Input;
  doc: u32;
}

@unmanaged
export class Input extends TermReader {
  /** The documents that were live when the merge began. */
  live: Live;
  /** The lenders (`../lenders.ts`) at that time. */
  lenders: Live;
  /** The documents that get a new number: the live ones, and the lenders whose borrower is in no input. */
  kept: Live;
  /** A `Borrower` for each document, which is set for the other lenders; 0 if there are none. */
  borrowers: u32;
  /** For each 64 documents, the new number of the first that is kept. */
  ranks: u32;
  /** Whether its current term is the one being written. */
  hasTerm: u32;

  /** The new number of a document that is kept. */
  @inline renumber(doc: u32): u32 {
    const before = load<u64>(this.kept.bits + (doc >> 6 << 3)) & (<u64>1 << doc) - 1;
    return wordAt(this.ranks, doc >> 6) + <u32>popcnt(before);
  }

  @inline borrowerOf(lender: u32): Borrower {
    return changetype<Borrower>(this.borrowers + lender * offsetof<Borrower>());
  }

  /** The document of the output that gets the nodes of this one, or 0. */
  heirOf(doc: u32): u32 {
    if (this.kept.has(doc)) return this.renumber(doc);
    if (!this.lenders.has(doc)) return 0;
    const borrower = this.borrowerOf(doc);
    return borrower.input.renumber(borrower.doc);
  }
}

/** Bytes that are being gathered. */
@unmanaged
export class Stream {
  data: u32;
  length: u32;
  /** The page that they become, if they are records or items. */
  page: u32;

  /** The address of so many bytes that are added at the end. */
  extend(bytes: u32): u32 {
    this.data = needed(grown(this.data, (<u64>this.length + bytes | 1023) + 1));
    this.length += bytes;
    return this.data + this.length - bytes;
  }

  append(ptr: u32, bytes: u32): void {
    bytesCopy(this.extend(bytes), ptr, bytes);
  }

  /** Replaces the contents with zeroes. */
  zero(bytes: u32): void {
    this.length = 0;
    memory.fill(this.extend(bytes), 0, bytes);
  }
}

/** The streams of records, each with pages of its own so that related records are read together. */
export const VALUES: u32 = 0;
export const GROUPS: u32 = 1;
export const HEADS: u32 = 2;
/** The page of an array. */
export const ITEMS: u32 = 3;
/** The filter, zone map or sketch of the part being written. */
export const SUMMARY: u32 = 4;
/** The open group of terms, its head, the references to all heads, the last term, and a posting's positions. */
export const GROUP: u32 = 5;
export const HEAD: u32 = 6;
export const HEAD_REFERENCES: u32 = 7;
export const LAST_TERM: u32 = 8;
export const POSITIONS: u32 = 9;
const STREAM_COUNT: u32 = 10;

/** Followed by its list, its streams and its inputs. */
@unmanaged
export class Merge {
  output: Segment;
  inputCount: u32;
  /** The progress of the current part, all 0 between parts: an input, a place in it, and the items written. */
  inputIndex: u32;
  position: u32;
  writtenCount: u32;
  /** The bytes of the records and items of the current part. */
  writtenBytes: u32;
  /** A block of postings on its way from the list to a page, or 0. */
  block: u32;

  /** The postings of the term being written. Its blocks are references. */
  @inline get list(): Term {
    return changetype<Term>(changetype<u32>(this) + offsetof<Merge>());
  }

  @inline stream(index: u32): Stream {
    return changetype<Stream>(this.list.text + index * offsetof<Stream>());
  }

  @inline input(index: u32): Input {
    return changetype<Input>(changetype<u32>(this.stream(STREAM_COUNT)) + index * offsetof<Input>());
  }

  private flush(stream: Stream): void {
    if (stream.length != 0) this.output.write(stream.page++, stream.data, stream.length);
    stream.length = 0;
  }

  /** Writes a record that is not empty, or a box of the bytes. Returns its reference. */
  addRecord(streamIndex: u32, ptr: u32, bytes: u32, isBox: bool = false): u32 {
    const stream = this.stream(streamIndex);
    const recordBytes = isBox ? boxData(bytes) : bytes;
    if (stream.length + recordBytes > RECORD_PAGE_BYTES) this.flush(stream);
    if (stream.length == 0) stream.page = this.output.reserve(1);
    const reference = stream.page << RECORD_PAGE_SHIFT | stream.length;
    if (isBox) store<u32>(stream.extend(4), bytes);
    stream.append(ptr, bytes);
    this.writtenBytes += recordBytes;
    return reference;
  }

  /** Begins an array of at least one item, and returns it. */
  beginArray(count: u32, pageShift: u32): u32 {
    const items = this.stream(ITEMS);
    this.flush(items);
    return items.page = this.output.reserve((count - 1 >> pageShift) + 1);
  }

  /** The address for the next item of that array. */
  addItem(itemBytes: u32, pageShift: u32): u32 {
    const items = this.stream(ITEMS);
    if (items.length == itemBytes << pageShift) this.flush(items);
    this.writtenBytes += itemBytes;
    addEffort(4);
    return items.extend(itemBytes);
  }

  /** Writes a whole array, and returns it. */
  addArray(ptr: u32, count: u32, itemBytes: u32, pageShift: u32): u32 {
    const array = this.beginArray(count, pageShift);
    for (let at: u32 = 0; at < count; at += 1 << pageShift) {
      this.output.write(array + (at >> pageShift), ptr + at * itemBytes, min<u32>(count - at, 1 << pageShift) * itemBytes);
    }
    this.writtenBytes += count * itemBytes;
    return array;
  }

  /** Ends a part, and returns the bytes that it has written. */
  endPart(): u32 {
    const bytes = this.writtenBytes;
    this.inputIndex = this.position = this.writtenCount = this.writtenBytes = 0;
    return bytes;
  }

  flushAll(): void {
    for (let index = VALUES; index <= ITEMS; index++) this.flush(this.stream(index));
  }
}

/** A merge of so many inputs into a segment from `segmentNew`. */
export function mergeNew(output: u32, inputCount: u32): u32 {
  const segment = changetype<Segment>(output);
  segment.reserve(1);
  segment.limit = 1;
  const handle = needed(allocZeroed(changetype<u32>(changetype<Merge>(0).input(inputCount))));
  changetype<Merge>(handle).output = segment;
  return handle;
}

/** Adds the next input. A mutable one must not change until the merge is freed. */
export function mergeAdd(handle: u32, segment: u32): void {
  const merge = changetype<Merge>(handle);
  const output = merge.output;
  const input = merge.input(merge.inputCount++);
  input.segment = changetype<Segment>(segment);
  const live = input.live = changetype<Live>(liveHold(changetype<u32>(input.segment.live)));
  input.kept = changetype<Live>(liveHold(changetype<u32>(live)));
  input.lenders = changetype<Live>(liveHold(changetype<u32>(input.segment.lenders)));
  output.totalLength += live.totalLength;
  output.totalSize += live.totalSize;
  output.scoreMax = max(output.scoreMax, input.segment.scoreMax);
}

/** Numbers the documents that are kept. */
export function mergeNumbers(handle: u32): void {
  const merge = changetype<Merge>(handle);
  for (let index: u32 = 0; index < merge.inputCount; index++) {
    const input = merge.input(index);
    const wordCount = bitmapBytes(input.kept.limit) >> 3;
    input.ranks = needed(allocZeroed(wordCount << 2));
    for (let i: u32 = 0; i < wordCount; i++) {
      setWord(input.ranks, i, merge.output.limit);
      merge.output.limit += <u32>popcnt(load<u64>(input.kept.bits + (i << 3)));
    }
  }
}

/** Writes the last pages. The output can be read from now on. */
export function mergeSeal(handle: u32): void {
  const merge = changetype<Merge>(handle);
  const output = merge.output;
  merge.flushAll();
  output.write(0, output.header, output.headerBytes);
  output.publishAll();
}

/** Removes from the output what is not live in the inputs any more. True while there is more. */
export function mergeRemovals(handle: u32): bool {
  const merge = changetype<Merge>(handle);
  const output = merge.output;
  let liveCount: u32 = 0;
  for (let i: u32 = 0; i < merge.inputCount; i++) liveCount += merge.input(i).segment.live.count;
  for (resetEffort(); output.live.count > liveCount; addEffort(1)) {
    if (effort >= STEP_EFFORT && merge.writtenCount == 0) return true;
    const input = merge.input(merge.inputIndex);
    const at = merge.position >> 3;
    const removed = load<u64>(input.kept.bits + at) & ~load<u64>(input.segment.live.bits + at);
    for (let rest = removed; rest != 0; rest &= rest - 1) {
      const doc = input.renumber(merge.position + <u32>ctz(rest));
      if (output.live.has(doc)) documentRemove(changetype<u32>(output), doc);
      addEffort(2);
    }
    if ((merge.position += 64) < input.live.limit) continue;
    merge.position = 0;
    merge.inputIndex = (merge.inputIndex + 1) % merge.inputCount;
    // The second round has few removals to add. It takes one step, so that no others come between.
    if (merge.inputIndex == 0) merge.writtenCount++;
  }
  return false;
}

export function mergeFree(handle: u32): void {
  const merge = changetype<Merge>(handle);
  for (let i: u32 = 0; i < merge.inputCount; i++) {
    const input = merge.input(i);
    liveRelease(changetype<u32>(input.live));
    liveRelease(changetype<u32>(input.lenders));
    liveRelease(changetype<u32>(input.kept));
    free(input.borrowers);
    free(input.ranks);
    free(input.buffer);
  }
  for (let i: u32 = 0; i < STREAM_COUNT; i++) free(merge.stream(i).data);
  free(merge.list.skips);
  free(merge.list.tail);
  free(merge.block);
  free(handle);
}
