/** Appends to a posting list (`postings.ts`). */
import { bytesCopy } from "../base/bytes";
import { free, resize } from "../base/memory";
import { VARINT_BYTES_MAX, varintRead, varintValue, varintWrite } from "../lsm/varint";
import { allocZeroed, capacityOf, grown, setWord, wordAt } from "./arrays";
import { Cursor, CURSOR_BYTES } from "./cursor";
import { Pages } from "./pages";
import {
  Block,
  BLOCK_POSTINGS,
  COUNT_SHIFT,
  HAS_MASK,
  HAS_SURPLUS,
  packedBytes,
  Skip,
  SPARSITY_SCALE,
  Term,
} from "./postings";

/** The arguments of `postingsAppend`. */
@unmanaged
export class Posting {
  doc: u32;
  documentLength: u32;
  frequency: u32;
  mask: u32;
  positionCount: u32;
  /** An array of ascending words. */
  positions: u32;
}

const copied = changetype<Posting>(memory.data(offsetof<Posting>(), 4));
const tailCursor = changetype<Cursor>(memory.data(CURSOR_BYTES, 8));
const GAPS = <u32>memory.data(BLOCK_POSTINGS << 2, 4);
const SURPLUSES = <u32>memory.data(BLOCK_POSTINGS << 2, 4);
const MASKS = <u32>memory.data(BLOCK_POSTINGS << 2, 4);
const COUNTS = <u32>memory.data(BLOCK_POSTINGS << 2, 4);
/** The address of each posting's positions in the tail. */
const POSITIONS = <u32>memory.data(BLOCK_POSTINGS << 2, 4);

// @ts-ignore: decorator
@inline
function varintBytes(value: u32): u32 {
  return (38 - clz(value | 1)) / 7;
}

/** Adds a posting behind the last; false if out of memory, and the list then has the same postings. */
export function postingsAppend(term: Term, posting: Posting): bool {
  const count = posting.positionCount;
  const gap = posting.doc - term.last - 1;
  const surplus = posting.frequency - max<u32>(count, 1);
  const head = count << COUNT_SHIFT | (surplus != 0 ? HAS_SURPLUS : 0) | (posting.mask != 1 ? HAS_MASK : 0);
  if (INVARIANTS) if (posting.doc <= term.last) unreachable();
  let positionBytes: u64 = 0;
  for (let i: u32 = 0, previous: u32 = 0; i < count; previous = wordAt(posting.positions, i++)) {
    positionBytes += varintBytes(wordAt(posting.positions, i) - previous);
  }
  const optionalBytes = (surplus != 0 ? VARINT_BYTES_MAX : 0) + (head & HAS_MASK ? varintBytes(posting.mask) : 0);
  if (!reserveTail(term, positionBytes + varintBytes(gap) + varintBytes(head) + optionalBytes)) return false;

  let at = varintWrite(varintWrite(term.tail + term.tailBytes, gap), head);
  if (head & HAS_SURPLUS) at = varintWrite(at, surplus);
  if (head & HAS_MASK) at = varintWrite(at, posting.mask);
  for (let i: u32 = 0, previous: u32 = 0; i < count; i++) {
    const position = wordAt(posting.positions, i);
    at = varintWrite(at, position - previous);
    previous = position;
  }
  const bytesBefore = term.tailBytes;
  const scaledLength = min<u32>(posting.documentLength, u32.MAX_VALUE / SPARSITY_SCALE) * SPARSITY_SCALE;
  const sparsity = min<u32>(scaledLength / posting.frequency, u16.MAX_VALUE);
  if (bytesBefore == 0 || sparsity < term.sparsityMin) term.sparsityMin = <u16>sparsity;
  if (posting.frequency > term.frequencyMax) term.frequencyMax = <u16>min<u32>(posting.frequency, u16.MAX_VALUE);
  term.tailBytes = at - term.tail;
  if ((term.count + 1 & BLOCK_POSTINGS - 1) == 0 && !sealTail(term, posting.doc)) {
    term.tailBytes = bytesBefore;
    return false;
  }
  term.count++;
  term.last = posting.doc;
  return true;
}

/** `postingsAppend` for a posting that a cursor has loaded, with room for its positions. */
export function postingsAppendFrom(term: Term, cursor: Cursor, at: u32, doc: u32, length: u32, room: u32): bool {
  copied.doc = doc;
  copied.documentLength = length;
  copied.frequency = cursor.frequencyAt(at);
  copied.mask = cursor.maskAt(at);
  copied.positionCount = cursor.positionCountAt(at);
  cursor.readPositions(at, copied.positions = room);
  return postingsAppend(term, copied);
}

/** Appends the tail of another list, with `shift` added to its numbers. The two tails must not fill a block. */
export function postingsAppendTail(term: Term, source: Term, shift: u32): bool {
  if (source.tailBytes == 0) return true;
  if (!reserveTail(term, <u64>source.tailBytes + VARINT_BYTES_MAX)) return false;
  const rest = varintRead(source.tail, u32.MAX_VALUE);
  const restBytes = source.tail + source.tailBytes - rest;
  const previous = source.blockCount == 0 ? 0 : source.skip(source.blockCount - 1).last;
  const at = varintWrite(term.tail + term.tailBytes, previous + varintValue + shift - term.last);
  bytesCopy(at, rest, restBytes);
  if (term.tailBytes == 0 || source.sparsityMin < term.sparsityMin) term.sparsityMin = source.sparsityMin;
  term.frequencyMax = max(term.frequencyMax, source.frequencyMax);
  term.tailBytes = at + restBytes - term.tail;
  term.count += source.tailCount;
  term.last = source.last + shift;
  return true;
}

// @ts-ignore: decorator
@inline
function reserveTail(term: Term, more: u64): bool {
  const bytes = more + term.tailBytes;
  if (bytes <= <u64>capacityOf(term.tail)) return true;
  // Most terms have one posting, so the first is given no room to grow.
  const tail = term.tail == 0 && bytes < 256 ? resize(0, <u32>bytes) : grown(term.tail, bytes + (bytes >> 3));
  if (tail != 0) term.tail = tail;
  return tail != 0;
}

/** Subtracts the least of 128 words from all of them, and returns it. */
function subtractMinimum(values: u32): u32 {
  let least = u32.MAX_VALUE;
  for (let i: u32 = 0; i < BLOCK_POSTINGS; i++) least = min(least, wordAt(values, i));
  for (let i: u32 = 0; i < BLOCK_POSTINGS; i++) setWord(values, i, wordAt(values, i) - least);
  return least;
}

/** The bits that the greatest of 128 words takes. */
function widthOf(values: u32): u32 {
  let all: u32 = 0;
  for (let i: u32 = 0; i < BLOCK_POSTINGS; i++) all |= wordAt(values, i);
  return 32 - clz(all);
}

/** Writes bit fields in turn, 32 bits at a time. */
@unmanaged
export class BitWriter {
  pending: u64;
  pendingBits: u32;
  at: u32;

  @inline write(value: u32, width: u32): void {
    this.pending |= <u64>value << this.pendingBits;
    this.pendingBits += width;
    if (this.pendingBits < 32) return;
    store<u32>(this.at, <u32>this.pending);
    this.at += 4;
    this.pending >>= 32;
    this.pendingBits -= 32;
  }

  writeAll(values: u32, width: u32): void {
    if (width != 0) for (let i: u32 = 0; i < BLOCK_POSTINGS; i++) this.write(wordAt(values, i), width);
  }
}

const writer = changetype<BitWriter>(memory.data(offsetof<BitWriter>(), 8));

/** Packs a tail of 128 postings into a block; false if out of memory. */
function sealTail(term: Term, last: u32): bool {
  const index = term.blockCount;
  const skips = grown(term.skips, (index + 1) * offsetof<Skip>());
  if (skips == 0) return false;
  term.skips = skips;

  tailCursor.open(changetype<Pages>(0), term);
  tailCursor.load(index);
  let previous = index == 0 ? 0 : term.skip(index - 1).last;
  let positionCount: u64 = 0;
  let positionBits: u32 = 0;
  for (let i: u32 = 0; i < BLOCK_POSTINGS; i++) {
    let at = tailCursor.parse(i);
    setWord(GAPS, i, tailCursor.doc(i) - previous - 1);
    setWord(SURPLUSES, i, tailCursor.surplus);
    setWord(MASKS, i, tailCursor.mask);
    setWord(COUNTS, i, tailCursor.positionCount);
    setWord(POSITIONS, i, at);
    previous = tailCursor.doc(i);
    positionCount += tailCursor.positionCount;
    for (let left = tailCursor.positionCount; left != 0; left--) {
      at = varintRead(at, u32.MAX_VALUE);
      positionBits |= varintValue;
    }
  }
  const maskBase = subtractMinimum(MASKS);
  const countBase = subtractMinimum(COUNTS);
  const gapWidth = widthOf(GAPS);
  const surplusWidth = widthOf(SURPLUSES);
  const maskWidth = widthOf(MASKS);
  const countWidth = widthOf(COUNTS);
  // A width of at least 1 lets a block's size bound the number of its positions.
  const positionWidth = 32 - clz(positionBits | 1);
  const bytes = (positionCount * positionWidth + 31 >> 5 << 2) + offsetof<Block>() +
    packedBytes(gapWidth + surplusWidth + maskWidth + countWidth);
  const block = changetype<Block>(bytes > <u64>i32.MAX_VALUE ? 0 : allocZeroed(<u32>bytes));
  if (!block) return false;
  block.maskBase = maskBase;
  block.countBase = countBase;
  block.gapWidth = <u8>gapWidth;
  block.surplusWidth = <u8>surplusWidth;
  block.maskWidth = <u8>maskWidth;
  block.countWidth = <u8>countWidth;
  block.positionWidth = <u8>positionWidth;
  writeArrays(block);

  const skip = term.skip(index);
  skip.last = last;
  skip.block = changetype<u32>(block);
  skip.bytes = <u32>bytes;
  skip.frequencyMax = term.frequencyMax;
  skip.sparsityMin = term.sparsityMin;
  term.frequencyMax = 0;
  term.tailBytes = 0;
  // A frequent term keeps its buffer, which it would soon have to grow again.
  if (gapWidth > 8 || capacityOf(term.tail) > 4096) {
    free(term.tail);
    term.tail = 0;
  }
  return true;
}

function writeArrays(block: Block): void {
  writer.at = block.gaps;
  writer.pending = 0;
  writer.pendingBits = 0;
  writer.writeAll(GAPS, block.gapWidth);
  writer.writeAll(SURPLUSES, block.surplusWidth);
  writer.writeAll(MASKS, block.maskWidth);
  writer.writeAll(COUNTS, block.countWidth);
  for (let i: u32 = 0; i < BLOCK_POSTINGS; i++) {
    let at = wordAt(POSITIONS, i);
    for (let left = block.countBase + wordAt(COUNTS, i); left != 0; left--) {
      at = varintRead(at, u32.MAX_VALUE);
      writer.write(varintValue, block.positionWidth);
    }
  }
  if (writer.pendingBits != 0) writer.write(0, 32);
}
