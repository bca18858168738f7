/**
 * The layout of a term's posting list. A posting has a document number, the term's
 * weighted frequency, a mask of the text fields that have it, and its positions.
 * Postings ascend by number. Every 128 are packed into a block, and the rest is the tail.
 *
 *   Term -> skips: | Skip | Skip | ... |      one per block, for binary search
 *        -> tail:  | posting | posting | ...
 *
 *   posting in the tail, varints:
 *     gap, count << 2 | HAS_SURPLUS | HAS_MASK, [surplus], [mask], count position gaps
 *   block, each array bit-packed at its own width:
 *     | Block | 128 gaps | 128 surpluses | 128 masks | 128 counts | position gaps |
 *
 * A gap is a number minus its predecessor minus 1. The count is that of the positions,
 * and the frequency is max(count, 1) + surplus. The mask is 1 unless it is stored. In a
 * block, masks and counts are relative to their minimum (frame of reference).
 */
import { free } from "../base/memory";
import { Name } from "./names";

export const BLOCK_SHIFT: u32 = 7;
export const BLOCK_POSTINGS: u32 = 1 << BLOCK_SHIFT;

export const HAS_MASK: u32 = 1;
export const HAS_SURPLUS: u32 = 2;
export const COUNT_SHIFT: u32 = 2;

/** The fixed-point scale of `sparsityMin`. */
export const SPARSITY_SCALE: u32 = 16;

@unmanaged
export class Block {
  maskBase: u32;
  countBase: u32;
  gapWidth: u8;
  surplusWidth: u8;
  maskWidth: u8;
  countWidth: u8;
  positionWidth: u8;

  @inline get gaps(): u32 {
    return changetype<u32>(this) + offsetof<Block>();
  }

  @inline get surpluses(): u32 {
    return this.gaps + packedBytes(this.gapWidth);
  }

  @inline get masks(): u32 {
    return this.surpluses + packedBytes(this.surplusWidth);
  }

  @inline get counts(): u32 {
    return this.masks + packedBytes(this.maskWidth);
  }

  @inline get positions(): u32 {
    return this.counts + packedBytes(this.countWidth);
  }
}

/** The last two fields bound the BM25 score of every posting in the block. */
@unmanaged
export class Skip {
  last: u32;
  /** A reference (`pages.ts`). */
  block: u32;
  bytes: u32;
  /** The highest frequency. The highest value stands for any. */
  frequencyMax: u16;
  /** The least document length per frequency, scaled and rounded down. */
  sparsityMin: u16;
}

/** A record of the mutable dictionary, which owns its skips, blocks and tail, or a view of a sealed list. */
@unmanaged
export class Term extends Name {
  /** The number of postings, garbage included. */
  count: u32;
  last: u32;
  skips: u32;
  tail: u32;
  tailBytes: u32;
  /** As in `Skip`, for the tail. */
  frequencyMax: u16;
  sparsityMin: u16;

  @inline get text(): u32 {
    return changetype<u32>(this) + offsetof<Term>();
  }

  @inline get blockCount(): u32 {
    return this.count >> BLOCK_SHIFT;
  }

  @inline get tailCount(): u32 {
    return this.count & BLOCK_POSTINGS - 1;
  }

  @inline skip(index: u32): Skip {
    return changetype<Skip>(this.skips + index * offsetof<Skip>());
  }

  /** Frees the postings, and leaves an empty list. */
  clear(): void {
    for (let i: u32 = 0; i < this.blockCount; i++) free(this.skip(i).block);
    free(this.skips);
    free(this.tail);
    memory.fill(changetype<u32>(this) + offsetof<Name>(), 0, offsetof<Term>() - offsetof<Name>());
  }
}

/** Bytes of 128 values of `width` bits. */
// @ts-ignore: decorator
@inline
export function packedBytes(width: u32): u32 {
  return width << BLOCK_SHIFT - 3;
}

/** One value of a bit-packed array. It reads up to 8 bytes past it, which the allocator allows. */
// @ts-ignore: decorator
@inline
export function unpack(array: u32, width: u32, index: u32): u32 {
  const bit = <u64>index * width;
  return <u32>(load<u64>(array + <u32>(bit >> 3)) >> (bit & 7) & (<u64>1 << width) - 1);
}
