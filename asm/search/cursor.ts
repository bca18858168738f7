/**
 * Reads a posting list (`postings.ts`) one block at a time. The tail counts as the last
 * block. A cursor is valid until the `version` of `pages.ts` changes.
 */
import { varintRead, varintValue } from "../lsm/varint";
import { setWord, wordAt } from "./arrays";
import { addEffort } from "./effort";
import { unpackSums } from "./packed";
import { Pages } from "./pages";
import { Block, BLOCK_POSTINGS, COUNT_SHIFT, HAS_MASK, HAS_SURPLUS, Term, unpack } from "./postings";

/** The size of a cursor with its two arrays and its `room`. */
export const CURSOR_BYTES: u32 = offsetof<Cursor>() + (2 * BLOCK_POSTINGS + 1 << 2) + offsetof<Term>();

export const NO_BLOCK: u32 = u32.MAX_VALUE;

/** A cursor for any function that is done with it before it calls another that uses it. */
export const sharedCursor = changetype<Cursor>(memory.data(CURSOR_BYTES, 8));

/** Reads a valid varint. */
// @ts-ignore: decorator
@inline
export function nextVarint(at: u32): u32 {
  return varintRead(at, u32.MAX_VALUE);
}

/** The bits that continue a varint, in eight bytes. */
const CONTINUATIONS: u64 = 0x8080808080808080;
/** The bits that are clear in the head of a *plain* posting: one byte, and neither surplus nor mask. */
const NOT_PLAIN: u32 = 0x80 | HAS_SURPLUS | HAS_MASK;

/** The address behind so many valid varints. */
// @ts-ignore: decorator
@inline
function skipVarints(at: u32, count: u32): u32 {
  let ends = ~load<u64>(at) & CONTINUATIONS;
  for (; count > <u32>popcnt(ends); ends = ~load<u64>(at += 8) & CONTINUATIONS) count -= <u32>popcnt(ends);
  // Each byte gets the number of ends up to it, and overflows into its top bit at the count.
  const reached = ((ends >> 7) + (128 - count)) * 0x0101010101010101 & CONTINUATIONS;
  return at + (<u32>ctz(reached) >> 3) + <u32>(count != 0);
}

/** One bit for each of 16 document numbers: whether it is below that of `docs`. */
// @ts-ignore: decorator
@inline
function areBelow(at: u32, docs: v128): u32 {
  const low = i16x8.narrow_i32x4_s(i32x4.gt_s(docs, v128.load(at)), i32x4.gt_s(docs, v128.load(at, 16)));
  const high = i16x8.narrow_i32x4_s(i32x4.gt_s(docs, v128.load(at, 32)), i32x4.gt_s(docs, v128.load(at, 48)));
  return i8x16.bitmask(i8x16.narrow_i16x8_s(low, high));
}

@unmanaged
export class Cursor {
  term: Term;
  pages: Pages;
  /** The index of the loaded block, and the block itself, which is null for the tail. */
  index: u32;
  block: Block;
  /** The number of loaded postings. */
  count: u32;
  /** The posting at which `seek` has stopped. */
  at: u32;
  hasStarts: bool;
  /** The fields of the tail's posting that `parse` has read. */
  surplus: u32;
  mask: u32;
  positionCount: u32;

  /** The document numbers of the loaded postings. */
  @inline get docs(): u32 {
    return changetype<u32>(this) + offsetof<Cursor>();
  }

  /** In a block, the index of each posting's first position. In the tail, the address behind its gap. */
  @inline get starts(): u32 {
    return this.docs + (BLOCK_POSTINGS << 2);
  }

  /** Room for the view of a sealed list. */
  @inline get room(): Term {
    return changetype<Term>(this.starts + (BLOCK_POSTINGS + 1 << 2));
  }

  @inline doc(posting: u32): u32 {
    return wordAt(this.docs, posting);
  }

  open(pages: Pages, term: Term): void {
    this.term = term;
    this.pages = pages;
    this.index = NO_BLOCK;
    this.count = 0;
    this.at = 0;
  }

  /** The last document of a block, or for the tail that of the list. */
  @inline lastOf(index: u32): u32 {
    const term = this.term;
    return index < term.blockCount ? term.skip(index).last : term.last;
  }

  /** The first block that ends at `doc` or later, or else the tail. */
  blockOf(doc: u32): u32 {
    let low: u32 = 0;
    const term = this.term;
    let high = term.blockCount;
    const near = this.index;
    if (near < high) {
      if (this.lastOf(near) < doc) {
        low = near + 1;
        if (this.lastOf(low) >= doc) return low;
      } else {
        if (near == 0 || this.lastOf(near - 1) < doc) return near;
        high = near;
      }
    }
    // Without branches, which the processor would mispredict.
    while (low < high) {
      const middle = low + high >> 1;
      const isBefore = -<u32>(term.skip(middle).last < doc);
      low += middle + 1 - low & isBefore;
      high = middle + (high - middle & isBefore);
    }
    return low;
  }

  /** Decodes the document numbers of a block. */
  load(index: u32): void {
    this.at = 0;
    if (index == this.index) return;
    this.index = index;
    const previous = index == 0 ? 0 : this.term.skip(index - 1).last;
    if (index < this.term.blockCount) this.loadBlock(changetype<Block>(this.pages.at(this.term.skip(index).block)), previous);
    else this.loadTail(previous);
    addEffort(this.count);
  }

  private loadBlock(block: Block, doc: u32): void {
    this.block = block;
    this.count = BLOCK_POSTINGS;
    this.hasStarts = false;
    unpackSums(block.gaps, block.gapWidth, 1, doc, this.docs);
  }

  private loadTail(doc: u32): void {
    this.block = changetype<Block>(0);
    const end = this.term.tail + this.term.tailBytes;
    let count: u32 = 0;
    for (let at = this.term.tail; at < end; count++) {
      const bytes = load<u32>(at);
      if ((bytes & 0x8080) == 0x8080) {
        at = nextVarint(at);
        doc += varintValue + 1;
      } else {
        // Gaps of one byte and of two alternate unpredictably.
        const isLong = bytes >> 7 & 1;
        at += 1 + isLong;
        doc += (bytes & 0x7f | bytes >> 1 & 0x3f80 & -isLong) + 1;
      }
      setWord(this.docs, count, doc);
      setWord(this.starts, count, at);
      const head = <u32>load<u8>(at++);
      let positionCount = head >> COUNT_SHIFT;
      if (head & NOT_PLAIN) {
        at = this.parse(count);
        positionCount = this.positionCount;
      }
      at = skipVarints(at, positionCount);
    }
    this.count = count;
  }

  /** Reads a posting of the tail, and returns the address of its positions. */
  parse(posting: u32): u32 {
    let at = nextVarint(wordAt(this.starts, posting));
    const head = varintValue;
    this.positionCount = head >> COUNT_SHIFT;
    this.surplus = 0;
    this.mask = 1;
    if (head & HAS_SURPLUS) {
      at = nextVarint(at);
      this.surplus = varintValue;
    }
    if (head & HAS_MASK) {
      at = nextVarint(at);
      this.mask = varintValue;
    }
    return at;
  }

  /** Moves `at` to the first posting from `doc` on, in either direction; false if there is none. */
  seek(doc: u32): bool {
    if (this.count == 0 || doc < this.doc(0) || doc > this.doc(this.count - 1)) {
      if (doc > this.lastOf(this.term.blockCount)) return false;
      this.load(this.blockOf(doc));
    }
    // The last posting is not below `doc`, so the words behind it do not matter.
    let at: u32 = this.doc(this.at) > doc ? 0 : this.at;
    let below: u32 = 0xffff;
    for (; below == 0xffff; at += 16) below = areBelow(this.docs + (at << 2), i32x4.splat(doc));
    this.at = at - 16 + ctz(~below);
    return true;
  }

  @inline maskAt(posting: u32): u32 {
    const block = this.block;
    if (block) return block.maskBase + unpack(block.masks, block.maskWidth, posting);
    this.parse(posting);
    return this.mask;
  }

  @inline positionCountAt(posting: u32): u32 {
    const block = this.block;
    if (block) return block.countBase + unpack(block.counts, block.countWidth, posting);
    this.parse(posting);
    return this.positionCount;
  }

  @inline frequencyAt(posting: u32): u32 {
    const block = this.block;
    const head = block ? NOT_PLAIN : <u32>load<u8>(wordAt(this.starts, posting));
    if ((head & NOT_PLAIN) == 0) return max<u32>(head >> COUNT_SHIFT, 1);
    const count = max<u32>(this.positionCountAt(posting), 1);
    return count + (block ? unpack(block.surpluses, block.surplusWidth, posting) : this.surplus);
  }

  /** Writes the positions of a posting as words. */
  readPositions(posting: u32, target: u32): void {
    const block = this.block;
    let position: u32 = 0;
    if (!block) {
      let at = this.parse(posting);
      for (let i: u32 = 0; i < this.positionCount; i++) {
        at = nextVarint(at);
        setWord(target, i, position += varintValue);
      }
      return;
    }
    if (!this.hasStarts) this.findStarts(block);
    const first = wordAt(this.starts, posting);
    const count = wordAt(this.starts, posting + 1) - first;
    const positions = block.positions;
    for (let i: u32 = 0; i < count; i++) {
      setWord(target, i, position += unpack(positions, block.positionWidth, first + i));
    }
  }

  findStarts(block: Block): void {
    setWord(this.starts, 0, 0);
    unpackSums(block.counts, block.countWidth, block.countBase, 0, this.starts + 4);
    this.hasStarts = true;
  }
}
