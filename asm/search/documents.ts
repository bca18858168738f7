/**
 * The document table. A key has an *id*, which it keeps while it is indexed and which is
 * then reused. Each version of its value has a *document number*, which postings and
 * columns use. Numbers ascend from 1 in the order of indexing; those of removed versions
 * are garbage until `collector.ts` renumbers the documents.
 *
 *   by id:      records[id] -> Key, or 0    numbers[id] -> number, or the next free id
 *   by number:  ids[number]   lengths[number]   live: one bit each   the columns
 *
 * Column 0 has the documents' scores, where absent means 1.
 */
import { free, usableSize } from "../base/memory";
import { allocZeroed, capacityOf, grown, setWord, trimmed, wordAt } from "./arrays";
import { Column, isNumber } from "./column";
import { Name, Names } from "./names";
import { bitmapBytes, clearBit, hasBit, setBit, WINDOW, WINDOW_BYTES } from "./window";

@unmanaged
export class Key extends Name {
  id: u32;
  /** The number of postings, plus one. It and the next field saturate. */
  size: u16;
  /** The frequency of the most frequent term. */
  frequencyMax: u16;

  @inline get text(): u32 {
    return changetype<u32>(this) + offsetof<Key>();
  }
}

@unmanaged
export class Documents {
  keys: Names;
  records: u32;
  numbers: u32;
  idLimit: u32;
  freeId: u32;
  ids: u32;
  lengths: u32;
  live: u32;
  /** The next document number. */
  limit: u32;
  columnCount: u32;
  keyBytes: u32;
  /** Sums over the live documents. */
  totalLength: u64;
  liveSize: u64;
  /** The sum of the sizes of removed documents that no collection has taken on. */
  garbageSize: u64;
  /** No document has a higher score. */
  scoreMax: f64;

  /** An empty table, followed by its columns; null if out of memory. */
  static create(columnCount: u32): Documents {
    const bytes = offsetof<Documents>() + columnCount * offsetof<Column>();
    const documents = changetype<Documents>(allocZeroed(<u32>bytes));
    if (!documents) return documents;
    documents.columnCount = columnCount;
    documents.idLimit = 1;
    documents.keys = Names.create(offsetof<Key>());
    // Number 0 is never live.
    if (changetype<u32>(documents.keys) != 0 && documents.addNumber()) return documents;
    documents.free();
    return changetype<Documents>(0);
  }

  free(): void {
    for (let id: u32 = 1; id < this.idLimit; id++) free(wordAt(this.records, id));
    for (let i: u32 = 0; i < this.columnCount; i++) this.column(i).free();
    if (this.keys) this.keys.free();
    free(this.records);
    free(this.numbers);
    free(this.ids);
    free(this.lengths);
    free(this.live);
    free(changetype<u32>(this));
  }

  @inline column(index: u32): Column {
    return changetype<Column>(changetype<u32>(this) + offsetof<Documents>() + index * offsetof<Column>());
  }

  /** The key of an id; null if the id is not in use. */
  @inline key(id: u32): Key {
    return changetype<Key>(id - 1 < this.idLimit - 1 ? wordAt(this.records, id) : 0);
  }

  @inline isLive(doc: u32): bool {
    return hasBit(this.live, doc);
  }

  @inline get hasGarbage(): bool {
    return this.keys.count != this.limit - 1;
  }

  @inline score(doc: u32): f64 {
    const cell = this.column(0).cell(doc);
    return isNumber(cell) ? reinterpret<f64>(cell) : 1;
  }

  /** Takes the number `limit` for a document that is not live yet; false if out of memory. */
  addNumber(): bool {
    const doc = this.limit;
    const ids = grown(this.ids, <u64>(doc + 1) << 2);
    if (ids == 0) return false;
    this.ids = ids;
    const lengths = grown(this.lengths, <u64>(doc + 1) << 2);
    if (lengths == 0) return false;
    this.lengths = lengths;
    if ((doc & WINDOW - 1) == 0) {
      const live = grown(this.live, bitmapBytes(doc + 1));
      if (live == 0) return false;
      this.live = live;
      memory.fill(live + (doc >> 3), 0, WINDOW_BYTES);
    }
    setWord(ids, doc, 0);
    setWord(lengths, doc, 0);
    this.limit++;
    return true;
  }

  /** Adds the id `idLimit` without a key; false if out of memory. */
  addId(): bool {
    const records = grown(this.records, <u64>(this.idLimit + 1) << 2);
    if (records == 0) return false;
    this.records = records;
    const numbers = grown(this.numbers, <u64>(this.idLimit + 1) << 2);
    if (numbers == 0) return false;
    this.numbers = numbers;
    this.releaseId(this.idLimit++);
    return true;
  }

  private releaseId(id: u32): void {
    setWord(this.records, id, 0);
    setWord(this.numbers, id, this.freeId);
    this.freeId = id;
  }

  /** The key with this text. A new one gets an id and the number 0. Null if out of memory. */
  intern(text: u32, length: u32): Key {
    if (this.freeId == 0 && !this.addId()) return changetype<Key>(0);
    const key = changetype<Key>(this.keys.intern(text, length));
    if (!key || key.id != 0) return key;
    key.id = this.freeId;
    this.freeId = wordAt(this.numbers, key.id);
    setWord(this.records, key.id, changetype<u32>(key));
    setWord(this.numbers, key.id, 0);
    this.keyBytes += usableSize(changetype<u32>(key));
    return key;
  }

  /** Makes a document the live version of a key that has none. */
  publish(key: Key, doc: u32, length: u32, size: u32, frequencyMax: u32): void {
    key.size = <u16>min<u32>(size, u16.MAX_VALUE);
    key.frequencyMax = <u16>min<u32>(frequencyMax, u16.MAX_VALUE);
    setWord(this.numbers, key.id, doc);
    setWord(this.ids, doc, key.id);
    setWord(this.lengths, doc, length);
    setBit(this.live, doc);
    this.totalLength += length;
    this.liveSize += key.size;
    this.scoreMax = max(this.scoreMax, this.score(doc));
  }

  /** Makes the live version of a key garbage, if it has one. */
  retire(key: Key): void {
    const doc = wordAt(this.numbers, key.id);
    if (doc == 0) return;
    setWord(this.numbers, key.id, 0);
    clearBit(this.live, doc);
    this.totalLength -= wordAt(this.lengths, doc);
    this.liveSize -= key.size;
    this.discard(doc, key.size);
  }

  /** Accounts for a document that is not live as garbage. */
  discard(doc: u32, size: u32): void {
    this.garbageSize += size;
    for (let i: u32 = 0; i < this.columnCount; i++) this.column(i).release(doc);
  }

  remove(key: Key): void {
    this.retire(key);
    this.releaseId(key.id);
    this.keyBytes -= usableSize(changetype<u32>(key));
    this.keys.remove(changetype<u32>(key));
  }

  /** Gives the document `from` a lower number that is vacant. The columns are not changed. */
  move(from: u32, to: u32): void {
    setWord(this.ids, to, wordAt(this.ids, from));
    setWord(this.lengths, to, wordAt(this.lengths, from));
    if (!this.isLive(from)) return;
    clearBit(this.live, from);
    setBit(this.live, to);
    setWord(this.numbers, wordAt(this.ids, to), to);
  }

  /** Drops the numbers from `limit` on, none of which is live. */
  truncate(limit: u32): void {
    this.limit = limit;
    this.ids = trimmed(this.ids, limit << 2);
    this.lengths = trimmed(this.lengths, limit << 2);
    this.live = trimmed(this.live, bitmapBytes(limit));
  }

  /** Bytes of everything but the columns. */
  get bytes(): u32 {
    return this.keyBytes + capacityOf(this.keys.buckets) + capacityOf(this.records) +
      capacityOf(this.numbers) + capacityOf(this.ids) + capacityOf(this.lengths) + capacityOf(this.live);
  }
}
