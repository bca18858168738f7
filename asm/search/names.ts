/**
 * A hash table of records by name, for terms. It uses linear hashing
 * (Litwin, 1980) with chains, so it grows by one bucket at a time and never stalls.
 *
 *   record: | Name | the owner's fields | the bytes of the name, at `textOffset` |
 *
 * The table owns its records. A new record goes to the end of its chain, which keeps
 * frequent terms in front.
 */
import { bytesCopy, bytesEqual } from "../base/bytes";
import { allocTable, free } from "../base/memory";
import { siphash } from "../base/siphash";
import { allocZeroed, grown, setWord, wordAt } from "./arrays";

export function hashOf(text: u32, length: u32): u32 {
  return <u32>siphash(text, length);
}

@unmanaged
export class Name {
  next: u32;
  length: u32;
}

@unmanaged
export class Names {
  buckets: u32;
  bucketCount: u32;
  count: u32;
  textOffset: u32;

  /** An empty table; null if out of memory. */
  static create(textOffset: u32): Names {
    const names = changetype<Names>(allocZeroed(offsetof<Names>()));
    if (!names) return names;
    names.textOffset = textOffset;
    names.bucketCount = 1;
    names.buckets = allocZeroed(4);
    if (names.buckets != 0) return names;
    free(changetype<u32>(names));
    return changetype<Names>(0);
  }

  /** Frees the table, whose records have been freed. */
  free(): void {
    free(this.buckets);
    free(changetype<u32>(this));
  }

  /** The address of the link to the first record of a hash's chain. */
  @inline bucketOf(hash: u32): u32 {
    const mask = u32.MAX_VALUE >> clz(this.bucketCount);
    return this.buckets + ((hash & mask >> <u32>((hash & mask) >= this.bucketCount)) << 2);
  }

  /** The address of the link to the record of this name, or of the empty link where it belongs. */
  private linkTo(text: u32, length: u32, hash: u32 = hashOf(text, length)): u32 {
    let link = this.bucketOf(hash);
    for (let record = load<u32>(link); record != 0; record = load<u32>(link)) {
      const isFound = changetype<Name>(record).length == length &&
        bytesEqual(record + this.textOffset, text, length);
      if (isFound) break;
      link = record;
    }
    return link;
  }

  find(text: u32, length: u32): u32 {
    return load<u32>(this.linkTo(text, length));
  }

  /** The record of this name. If there is none, one is added with zeroed fields; 0 if out of memory. */
  intern(text: u32, length: u32, hash: u32 = hashOf(text, length)): u32 {
    const link = this.linkTo(text, length, hash);
    if (load<u32>(link) != 0) return load<u32>(link);
    const record = allocTable(this.textOffset + length);
    if (record == 0) return 0;
    memory.fill(record, 0, this.textOffset);
    changetype<Name>(record).length = length;
    bytesCopy(record + this.textOffset, text, length);
    store<u32>(link, record);
    if (++this.count > this.bucketCount) this.split();
    return record;
  }

  /** Unlinks and frees a record. */
  remove(record: u32): void {
    const name = changetype<Name>(record);
    store<u32>(this.linkTo(record + this.textOffset, name.length), name.next);
    this.count--;
    free(record);
  }

  /** Adds a bucket. Without memory for it, the chains get longer. */
  private split(): void {
    const added = this.bucketCount;
    const buckets = grown(this.buckets, <u64>(added + 1) << 2);
    if (buckets == 0) return;
    const source = added & u32.MAX_VALUE >> clz(added) >> 1;
    let record = wordAt(buckets, source);
    setWord(buckets, source, 0);
    setWord(buckets, added, 0);
    this.buckets = buckets;
    this.bucketCount++;
    while (record != 0) {
      const name = changetype<Name>(record);
      const next = name.next;
      name.next = 0;
      store<u32>(this.linkTo(record + this.textOffset, name.length), record);
      record = next;
    }
  }
}
