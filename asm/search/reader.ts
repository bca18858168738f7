/** Reads and validates bytes that may be corrupt. */
import { varintRead, varintValue } from "../lsm/varint";
import { SEARCH_CHECKSUM_BYTES } from "./constants";
import { Block, BLOCK_POSTINGS, COUNT_SHIFT, HAS_MASK, HAS_SURPLUS, unpack } from "./postings";

/** The address where the host puts bytes whose checksum it wants. */
export function checksumArea(): u32 {
  return <u32>memory.data(SEARCH_CHECKSUM_BYTES, 16);
}

/** Reads saved bytes. After the first failure, numbers read as 0 and strings as empty. */
@unmanaged
export class Reader {
  at: u32;
  end: u32;
  isValid: bool;

  open(at: u32, bytes: u32): void {
    this.at = at;
    this.end = at + bytes;
    this.isValid = true;
  }

  /** Returns whether this condition and all earlier ones hold. */
  check(condition: bool): bool {
    if (!condition) this.isValid = false;
    return this.isValid;
  }

  number(greatest: u32 = u32.MAX_VALUE): u32 {
    const next = varintRead(this.at, this.end);
    if (!this.check(next != 0 && varintValue <= greatest)) return 0;
    this.at = next;
    return varintValue;
  }

  /** The address of a string whose length is known. */
  take(length: u32): u32 {
    const start = this.at;
    if (this.check(length <= this.end - start)) this.at += length;
    return start;
  }
}

const tailReader = changetype<Reader>(memory.data(offsetof<Reader>(), 4));

const INVALID: u64 = u64.MAX_VALUE;

/** The last number in a block that follows `doc`, or INVALID. */
export function lastOfBlock(block: Block, bytes: u32, doc: u64): u64 {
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
export function lastOfTail(tail: u32, bytes: u32, count: u32, doc: u64): u64 {
  tailReader.open(tail, bytes);
  for (; count != 0; count--) {
    doc += <u64>tailReader.number() + 1;
    const head = tailReader.number();
    if (head & HAS_SURPLUS) tailReader.number(u32.MAX_VALUE - max<u32>(head >> COUNT_SHIFT, 1));
    if (head & HAS_MASK) tailReader.number();
    for (let left = head >> COUNT_SHIFT; left != 0 && tailReader.isValid; left--) tailReader.number();
  }
  return tailReader.check(tailReader.at == tailReader.end) ? doc : INVALID;
}
