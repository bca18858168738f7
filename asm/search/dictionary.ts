/**
 * The terms of the mutable segment, by hash and in byte order. The order is a two-level sorted
 * array: a list of chunks, each with up to 255 terms.
 *
 *   chunks: | chunk | chunk | ... |      chunk: | count | term | term | ... |
 *
 * No chunk is empty. A *place* is a chunk's index times 256 plus a slot in it, and is
 * valid until a term is added. The first two bytes of a term name its
 * namespace, such as a tag field.
 */
import { bytesCompare } from "../base/bytes";
import { allocTable, free } from "../base/memory";
import { allocZeroed, grown, insertWord, touch, wordAt } from "./arrays";
import { hashOf, Names } from "./names";
import { Term } from "./postings";

const SLOT_BITS: u32 = 8;
const CHUNK_TERMS: u32 = (1 << SLOT_BITS) - 1;
/** A walk loads this many terms at once. */
const READ_AHEAD: u32 = 16;

@unmanaged
export class Chunk {
  count: u32;

  @inline get terms(): u32 {
    return changetype<u32>(this) + offsetof<Chunk>();
  }

  @inline term(slot: u32): Term {
    return changetype<Term>(wordAt(this.terms, slot));
  }

  touchTerms(slot: u32, end: u32): void {
    for (; slot < end; slot++) {
      touch(changetype<u32>(this.term(slot)));
      touch(this.term(slot).text);
    }
  }

  /** Moves the terms from a slot on to the end of another chunk. */
  moveTo(other: Chunk, slot: u32): void {
    memory.copy(other.terms + (other.count << 2), this.terms + (slot << 2), this.count - slot << 2);
    other.count += this.count - slot;
    this.count = slot;
  }
}

/** Whether a term sorts before the text, or with `includesExtensions` starts with it. */
// @ts-ignore: decorator
@inline
export function isBefore(term: u32, termLength: u32, text: u32, length: u32, includesExtensions: bool): bool {
  return includesExtensions
    ? bytesCompare(term, min(termLength, length), text, length) <= 0
    : bytesCompare(term, termLength, text, length) < 0;
}

@unmanaged
export class Dictionary {
  names: Names;
  chunks: u32;
  chunkCount: u32;

  /** An empty dictionary; null if out of memory. */
  static create(): Dictionary {
    const dictionary = changetype<Dictionary>(allocZeroed(offsetof<Dictionary>()));
    if (!dictionary) return dictionary;
    dictionary.names = Names.create(offsetof<Term>());
    if (dictionary.names) return dictionary;
    free(changetype<u32>(dictionary));
    return changetype<Dictionary>(0);
  }

  free(): void {
    for (let i: u32 = 0; i < this.chunkCount; i++) {
      const chunk = this.chunk(i);
      for (let slot: u32 = 0; slot < chunk.count; slot++) {
        chunk.term(slot).clear();
        free(changetype<u32>(chunk.term(slot)));
      }
      free(changetype<u32>(chunk));
    }
    free(this.chunks);
    this.names.free();
    free(changetype<u32>(this));
  }

  @inline private chunk(index: u32): Chunk {
    return changetype<Chunk>(wordAt(this.chunks, index));
  }

  find(text: u32, length: u32): Term {
    return changetype<Term>(this.names.find(text, length));
  }

  /** The term at a place; null at the end. */
  @inline termAt(place: u32): Term {
    const index = place >> SLOT_BITS;
    return index < this.chunkCount ? this.chunk(index).term(place & CHUNK_TERMS) : changetype<Term>(0);
  }

  @inline next(place: u32): u32 {
    const chunk = this.chunk(place >> SLOT_BITS);
    const slot = (place & CHUNK_TERMS) + 1;
    if (slot % READ_AHEAD == 0) chunk.touchTerms(slot, min(slot + READ_AHEAD, chunk.count));
    return (slot == chunk.count ? place | CHUNK_TERMS : place) + 1;
  }

  /** The place of the first term that is not `isBefore` the text. */
  seek(text: u32, length: u32, skipsExtensions: bool = false): u32 {
    let low: u32 = 0;
    let high = this.chunkCount;
    while (low < high) {
      const middle = low + high >> 1;
      const chunk = this.chunk(middle);
      const term = chunk.term(chunk.count - 1);
      if (isBefore(term.text, term.length, text, length, skipsExtensions)) low = middle + 1;
      else high = middle;
    }
    const place = low << SLOT_BITS;
    if (low == this.chunkCount) return place;
    const chunk = this.chunk(low);
    for (low = 0, high = chunk.count - 1; low < high;) {
      const middle = low + high >> 1;
      const term = chunk.term(middle);
      if (isBefore(term.text, term.length, text, length, skipsExtensions)) low = middle + 1;
      else high = middle;
    }
    return place + low;
  }

  /** The term with this text, which is added if it is new; null if out of memory. */
  intern(text: u32, length: u32, hash: u32 = hashOf(text, length)): Term {
    const count = this.names.count;
    const record = this.names.intern(text, length, hash);
    if (this.names.count == count || this.insert(this.seek(text, length), record)) return changetype<Term>(record);
    this.names.remove(record);
    return changetype<Term>(0);
  }

  private insert(place: u32, record: u32): bool {
    let index = place >> SLOT_BITS;
    let slot = place & CHUNK_TERMS;
    if (slot == 0 && index != 0 && this.chunk(index - 1).count < CHUNK_TERMS) {
      slot = this.chunk(--index).count;
    } else if (index == this.chunkCount) {
      if (!this.addChunk(index)) return false;
    } else if (this.chunk(index).count == CHUNK_TERMS) {
      const half = CHUNK_TERMS >> 1;
      if (!this.addChunk(index + 1)) return false;
      this.chunk(index).moveTo(this.chunk(index + 1), half);
      if (slot > half) {
        index++;
        slot -= half;
      }
    }
    const chunk = this.chunk(index);
    insertWord(chunk.terms, chunk.count++, slot, record);
    return true;
  }

  private addChunk(index: u32): bool {
    const chunks = grown(this.chunks, this.chunkCount + 1 << 2);
    if (chunks == 0) return false;
    this.chunks = chunks;
    const chunk = allocTable(offsetof<Chunk>() + (CHUNK_TERMS << 2));
    if (chunk == 0) return false;
    changetype<Chunk>(chunk).count = 0;
    insertWord(chunks, this.chunkCount++, index, chunk);
    return true;
  }
}
