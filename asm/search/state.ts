/**
 * Saves an index and loads it again (docs/internals/formats/search-index.md). Blocks and
 * tails are copied as they are. Loading checks everything on which memory safety and
 * termination depend.
 */
import { bytesCompare, bytesEqual } from "../base/bytes";
import { allocTable, free, usedBytes } from "../base/memory";
import { VARINT_BYTES_MAX, varintRead, varintValue, varintWrite } from "../lsm/varint";
import { allocZeroed, grown, setWord, wordAt } from "./arrays";
import { collectionStart } from "./collector";
import { ABSENT, boxData, boxLength, boxOf, Column } from "./column";
import { SEARCH_CORRUPT, SEARCH_DONE, SEARCH_OUT_OF_MEMORY } from "./constants";
import { Documents } from "./documents";
import {
  Block,
  BLOCK_POSTINGS,
  BLOCK_SHIFT,
  COUNT_SHIFT,
  HAS_MASK,
  HAS_SURPLUS,
  Skip,
  Term,
  unpack,
} from "./postings";
import { SearchIndex } from "./search_index";
import { bitmapBytes, setBit } from "./window";

/** Hands the host the next bytes of the state. */
// @ts-ignore: declared by the host
@external("host", "write")
declare function hostWrite(ptr: u32, length: u32): void;

/** Has the host put the next piece of the state in its block. Returns its length, and 0 at the end. */
// @ts-ignore: declared by the host
@external("host", "read")
declare function hostRead(): u32;

const CELL_ABSENT: u32 = 0;
const CELL_NUMBER: u32 = 1;
const CELL_BOX: u32 = 2;

const OUTPUT_BYTES: u32 = 65536;
const OUTPUT = <u32>memory.data(OUTPUT_BYTES, 8);
let outputLength: u32 = 0;

function flush(): void {
  hostWrite(OUTPUT, outputLength);
  outputLength = 0;
}

function writeNumber(value: u32): void {
  if (outputLength + VARINT_BYTES_MAX > OUTPUT_BYTES) flush();
  outputLength = varintWrite(OUTPUT + outputLength, value) - OUTPUT;
}

function writeBytes(ptr: u32, length: u32): void {
  writeNumber(length);
  if (length > OUTPUT_BYTES - outputLength) {
    flush();
    hostWrite(ptr, length);
  } else {
    memory.copy(OUTPUT + outputLength, ptr, length);
    outputLength += length;
  }
}

/** Writes the state to the host. It allocates nothing. */
export function indexSave(handle: u32): void {
  const index = changetype<SearchIndex>(handle);
  outputLength = 0;
  saveDocuments(index.documents);
  const collection = index.collection;
  writeNumber(collection ? collection.oldLimit : 0);
  if (collection) {
    for (let doc: u32 = 1; doc < collection.oldLimit; doc++) {
      writeNumber(collection.toNew(doc + 1) - collection.toNew(doc));
    }
  }
  const dictionary = index.dictionary;
  writeNumber(dictionary.names.count);
  for (let place: u32 = 0; dictionary.termAt(place); place = dictionary.next(place)) {
    const term = dictionary.termAt(place);
    writeBytes(term.text, term.length);
    writeNumber(term.count << 1 | <u32>(changetype<u32>(index.renumberingOf(term)) != 0));
    for (let i: u32 = 0; i < term.blockCount; i++) {
      const skip = term.skip(i);
      writeBytes(changetype<u32>(skip.block), skip.bytes);
      writeNumber(skip.frequencyMax);
      writeNumber(skip.sparsityMin);
    }
    writeBytes(term.tail, term.tailBytes);
    writeNumber(term.frequencyMax);
    writeNumber(term.sparsityMin);
  }
  flush();
}

function saveDocuments(documents: Documents): void {
  writeBytes(documents.live, documents.limit + 7 >> 3);
  writeNumber(documents.limit);
  writeNumber(documents.columnCount);
  for (let i: u32 = 0; i < documents.columnCount; i++) {
    const column = documents.column(i);
    writeNumber(column.limit);
    for (let doc: u32 = 0; doc < column.limit; doc++) {
      const cell = column.cell(doc);
      const box = boxOf(cell);
      writeNumber(box != 0 ? CELL_BOX : cell == ABSENT ? CELL_ABSENT : CELL_NUMBER);
      if (box != 0) writeBytes(boxData(box), boxLength(box));
      else if (cell != ABSENT) writeBytes(column.cells + (doc << 3), 8);
    }
  }
  writeNumber(<u32>min<u64>(documents.garbageSize, u32.MAX_VALUE));
  writeNumber(documents.idLimit);
  for (let id: u32 = 1; id < documents.idLimit; id++) {
    const key = documents.key(id);
    writeNumber(key ? wordAt(documents.numbers, id) : 0);
    if (!key) continue;
    writeBytes(key.text, key.length);
    writeNumber(wordAt(documents.lengths, wordAt(documents.numbers, id)));
    writeNumber(key.size);
    writeNumber(key.frequencyMax);
  }
}

/**
 * Reads saved bytes. After the first failure, numbers read as 0 and strings as empty.
 * No number or string spans two pieces, and a string is valid until the next read.
 */
@unmanaged
export class Reader {
  at: u32;
  end: u32;
  /** The block in which the host puts each piece; 0 if there are no further pieces. */
  block: u32;
  status: u32;
  /** The length of the last string. */
  length: u32;

  @inline get isValid(): bool {
    return this.status == SEARCH_DONE;
  }

  /** Returns whether all is well so far, and records `status` if this condition is the first to fail. */
  check(condition: bool, status: u32 = SEARCH_CORRUPT): bool {
    if (!condition && this.isValid) this.status = status;
    return this.isValid;
  }

  /** Moves on to the next piece if this one is used up. */
  @inline refill(): void {
    if (this.at != this.end || this.block == 0) return;
    this.at = this.block;
    this.end = this.block + hostRead();
  }

  number(greatest: u32 = u32.MAX_VALUE): u32 {
    this.refill();
    const next = varintRead(this.at, this.end);
    if (!this.check(next != 0 && varintValue <= greatest)) return 0;
    this.at = next;
    return varintValue;
  }

  /** The address of a string. */
  bytes(): u32 {
    const length = this.number();
    if (length != 0) this.refill();
    this.length = this.check(length <= this.end - this.at) ? length : 0;
    this.at += this.length;
    return this.at - this.length;
  }

  /** A copy of the last string; 0 if it is empty or memory has run out. */
  copy(): u32 {
    const copy = this.length == 0 ? 0 : allocTable(this.length);
    if (copy != 0) memory.copy(copy, this.at - this.length, this.length);
    else this.check(this.length == 0, SEARCH_OUT_OF_MEMORY);
    return copy;
  }
}

const reader = changetype<Reader>(memory.data(offsetof<Reader>(), 4));
const tailReader = changetype<Reader>(memory.data(offsetof<Reader>(), 4));

/** Fills a new index from the pieces that the host puts in `block`. Unless the result is SEARCH_DONE, the index may only be freed. */
export function indexLoad(handle: u32, block: u32): u32 {
  const index = changetype<SearchIndex>(handle);
  reader.at = reader.end = reader.block = block;
  reader.status = SEARCH_DONE;
  reader.bytes();
  const live = reader.copy();
  loadDocuments(index.documents, live, reader.length);
  free(live);
  if (reader.isValid) loadCollection(index);
  const usedBefore = usedBytes();
  loadTerms(index);
  index.postingBytes = usedBytes() - usedBefore;
  reader.refill();
  reader.check(reader.at == reader.end);
  return reader.status;
}

function loadDocuments(documents: Documents, live: u32, liveBytes: u32): void {
  const limit = reader.number(1 << 30);
  reader.check(limit != 0 && limit + 7 >> 3 == liveBytes && reader.number() == documents.columnCount);
  while (documents.limit < limit && reader.isValid) reader.check(documents.addNumber(), SEARCH_OUT_OF_MEMORY);
  for (let i: u32 = 0; i < documents.columnCount; i++) loadColumn(documents.column(i), limit);
  documents.garbageSize = reader.number();
  const idLimit = reader.number();
  let freeId: u32 = 0;
  while (documents.idLimit < idLimit && reader.isValid) {
    const doc = reader.number(limit - 1);
    if (!reader.check(documents.addId(), SEARCH_OUT_OF_MEMORY)) return;
    if (doc == 0) {
      // Vacant ids are kept aside, so that each key is given the id that it had.
      setWord(documents.numbers, documents.freeId, freeId);
      freeId = documents.freeId;
      documents.freeId = 0;
      continue;
    }
    const text = reader.bytes();
    const key = documents.intern(text, reader.length);
    if (!reader.check(changetype<u32>(key) != 0, SEARCH_OUT_OF_MEMORY)) return;
    if (!reader.check(key.id == documents.idLimit - 1 && !documents.isLive(doc))) return;
    documents.publish(key, doc, reader.number(), reader.number(), reader.number());
  }
  documents.freeId = freeId;
  if (reader.isValid) reader.check(bytesEqual(live, documents.live, liveBytes));
  // A box of a document that is not live would never be freed.
  for (let doc: u32 = 0; doc < documents.limit; doc++) if (!documents.isLive(doc)) documents.discard(doc, 0);
}

function loadColumn(column: Column, limit: u32): void {
  const count = reader.number(limit);
  for (let doc: u32 = 0; doc < count && reader.isValid; doc++) {
    const kind = reader.number(CELL_BOX);
    const data = kind == CELL_ABSENT ? 0 : reader.bytes();
    if (kind == CELL_NUMBER && !reader.check(reader.length == 8 && !isNaN(load<f64>(data)))) return;
    const isAdded = kind == CELL_BOX
      ? column.appendBox(doc, data, reader.length)
      : column.append(doc, kind == CELL_NUMBER ? load<u64>(data) : ABSENT);
    reader.check(isAdded, SEARCH_OUT_OF_MEMORY);
  }
}

function loadCollection(index: SearchIndex): void {
  const limit = reader.number(index.documents.limit);
  if (limit == 0) return;
  const kept = allocZeroed(bitmapBytes(limit));
  reader.check(kept != 0, SEARCH_OUT_OF_MEMORY);
  for (let doc: u32 = 1; doc < limit && reader.isValid; doc++) {
    if (reader.number(1) != 0) setBit(kept, doc);
    else reader.check(!index.documents.isLive(doc));
  }
  if (reader.isValid) reader.check(collectionStart(index, kept, limit), SEARCH_OUT_OF_MEMORY);
  free(kept);
}

function loadTerms(index: SearchIndex): void {
  const collection = index.collection;
  let previous = changetype<Term>(0);
  for (let left = reader.number(); left != 0 && reader.isValid; left--) {
    const text = reader.bytes();
    if (!reader.check(!previous || bytesCompare(previous.text, previous.length, text, reader.length) < 0)) return;
    const term = previous = index.dictionary.intern(text, reader.length);
    if (!reader.check(changetype<u32>(term) != 0, SEARCH_OUT_OF_MEMORY)) return;
    const head = reader.number();
    let limit = index.documents.limit;
    if (head & 1) {
      if (!reader.check(changetype<u32>(collection) != 0 && !collection.term)) return;
      limit -= collection.droppedCount;
    } else if (changetype<u32>(collection) != 0 && !collection.term) {
      collection.term = term;
    }
    loadPostings(term, head >> 1, limit);
    index.postingCount += term.count;
  }
}

/** Reads `count` postings, whose numbers must be below the limit. */
function loadPostings(term: Term, count: u32, limit: u32): void {
  while (term.blockCount < count >> BLOCK_SHIFT) {
    const bytes = reader.bytes();
    const last = lastOfBlock(changetype<Block>(bytes), reader.length, term.last);
    if (!reader.check(last < <u64>limit)) return;
    const skips = grown(term.skips, (term.blockCount + 1) * offsetof<Skip>());
    if (!reader.check(skips != 0, SEARCH_OUT_OF_MEMORY)) return;
    term.skips = skips;
    const skip = term.skip(term.blockCount);
    skip.last = term.last = <u32>last;
    skip.bytes = reader.length;
    skip.block = changetype<Block>(reader.copy());
    skip.frequencyMax = <u16>reader.number(u16.MAX_VALUE);
    skip.sparsityMin = <u16>reader.number(u16.MAX_VALUE);
    term.count += BLOCK_POSTINGS;
  }
  const tail = reader.bytes();
  const last = lastOfTail(tail, reader.length, count - term.count, term.last);
  if (!reader.check(last < <u64>limit)) return;
  term.last = <u32>last;
  term.count = count;
  term.tailBytes = reader.length;
  term.tail = reader.copy();
  term.frequencyMax = <u16>reader.number(u16.MAX_VALUE);
  term.sparsityMin = <u16>reader.number(u16.MAX_VALUE);
}

const INVALID: u64 = u64.MAX_VALUE;

/** The last number in a block that follows `doc`, or INVALID. */
function lastOfBlock(block: Block, bytes: u32, doc: u64): u64 {
  if (bytes < <u32>offsetof<Block>()) return INVALID;
  const widthMax = max(max(block.gapWidth, block.surplusWidth), max(block.maskWidth, block.countWidth));
  const arrayBytes = block.positions - changetype<u32>(block);
  if (max(widthMax, block.positionWidth) > 32 || block.positionWidth == 0 || arrayBytes > bytes) return INVALID;
  let positionCount: u64 = 0;
  for (let i: u32 = 0; i < BLOCK_POSTINGS; i++) {
    const count = <u64>block.countBase + unpack(block.counts, block.countWidth, i);
    if (max<u64>(count, 1) + unpack(block.surpluses, block.surplusWidth, i) > <u64>u32.MAX_VALUE) return INVALID;
    doc += <u64>unpack(block.gaps, block.gapWidth, i) + 1;
    positionCount += count;
  }
  const fits = positionCount < 1 << 30 && positionCount * block.positionWidth <= <u64>(bytes - arrayBytes) << 3;
  return fits ? doc : INVALID;
}

/** The last number in a tail of `count` postings that follow `doc`, or INVALID. */
function lastOfTail(tail: u32, bytes: u32, count: u32, doc: u64): u64 {
  tailReader.at = tail;
  tailReader.end = tail + bytes;
  tailReader.status = SEARCH_DONE;
  for (; count != 0; count--) {
    doc += <u64>tailReader.number() + 1;
    const head = tailReader.number();
    if (head & HAS_SURPLUS) tailReader.number(u32.MAX_VALUE - max<u32>(head >> COUNT_SHIFT, 1));
    if (head & HAS_MASK) tailReader.number();
    for (let left = head >> COUNT_SHIFT; left != 0 && tailReader.isValid; left--) tailReader.number();
  }
  return tailReader.check(tailReader.at == tailReader.end) ? doc : INVALID;
}
