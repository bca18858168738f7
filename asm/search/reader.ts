/** Reads and validates bytes that may be corrupt. */
import { allocTable } from "../base/memory";
import { varintRead, varintValue } from "../lsm/varint";
import { SEARCH_CHECKSUM_BYTES, SEARCH_CORRUPT, SEARCH_DONE, SEARCH_OUT_OF_MEMORY } from "./constants";
import { Block, BLOCK_POSTINGS, COUNT_SHIFT, HAS_MASK, HAS_SURPLUS, unpack } from "./postings";

/** Has the host put the next piece of the state in its block. Returns its length, and 0 at the end. */
// @ts-ignore: declared by the host
@external("host", "read")
declare function hostRead(): u32;

/** The address where the host puts bytes whose checksum it wants. */
export function checksumArea(): u32 {
  return <u32>memory.data(SEARCH_CHECKSUM_BYTES, 16);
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

  open(at: u32, bytes: u32): void {
    this.at = at;
    this.end = at + bytes;
    this.status = SEARCH_DONE;
  }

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
    return this.take(this.number());
  }

  /** The address of a string whose length is known. */
  take(length: u32): u32 {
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
