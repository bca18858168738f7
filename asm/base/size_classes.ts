/**
 * The sizes of the allocator's blocks (`memory.ts`): 8-byte steps to 128 bytes, then four a
 * doubling to 256 KiB, then whole pages, so at most a fifth of a block is padding. Up to
 * 2 KiB there are classes in between, for `allocTight`.
 */

export const PAGE_SHIFT: u32 = 16;
export const PAGE_BYTES: u32 = 1 << PAGE_SHIFT;

/** Classes are 8 bytes apart up to the first size, and 32 bytes up to the second. */
const TINY_BYTES_MAX: u32 = 160;
export const TIGHT_BYTES_MAX: u32 = 2048;
/** The first classes above those sizes. */
const FIRST_TIGHT_CLASS: u32 = 20;
const FIRST_WIDE_CLASS: u32 = 79;
/** The last class has 224 KiB. Those of 128 and 192 KiB stay empty, because such blocks are runs. */
export const CLASS_COUNT: u32 = 106;
const ONE_PAGE_BYTES_MAX: u32 = 8192;
const SLAB_SLOTS_MIN: u32 = 4;

// @ts-ignore: decorator
@inline
export function classOf(size: u32): u32 {
  const last = size - 1;
  if (size <= TINY_BYTES_MAX) return last >> 3;
  if (size <= TIGHT_BYTES_MAX) return FIRST_TIGHT_CLASS + (last - TINY_BYTES_MAX >> 5);
  const log = 31 - clz(last);
  return FIRST_WIDE_CLASS + (log - 11 << 2) + (last >> log - 2 & 3);
}

// @ts-ignore: decorator
@inline
export function classBytes(cls: u32): u32 {
  if (cls < FIRST_TIGHT_CLASS) return (cls + 1) << 3;
  if (cls < FIRST_WIDE_CLASS) return TINY_BYTES_MAX + (cls - FIRST_TIGHT_CLASS + 1 << 5);
  const step = cls - FIRST_WIDE_CLASS;
  return (step & 3) + 5 << 9 + (step >> 2);
}

// @ts-ignore: decorator
@inline
export function slabPages(size: u32): u32 {
  if (size <= ONE_PAGE_BYTES_MAX) return 1;
  // A size is 1, 3, 5 or 7 times a power of two.
  const factor = size >> ctz(size);
  return factor == 1 ? size * SLAB_SLOTS_MIN >> PAGE_SHIFT : factor;
}

/** Whether a block of this size is a run. */
// @ts-ignore: decorator
@inline
export function isRun(size: u32): bool {
  return size > PAGE_BYTES && (size & PAGE_BYTES - 1) == 0;
}

/** Bytes a block for `bytes` would really have. */
export function blockBytes(bytes: u32): u32 {
  if (bytes <= 128) return max<u32>(bytes, 1) + 7 & ~7;
  const step: u32 = 1 << min<u32>(29 - clz(bytes - 1), PAGE_SHIFT);
  return bytes + step - 1 & ~(step - 1);
}

/** The same for `allocTight`. */
export function tightBlockBytes(bytes: u32): u32 {
  if (bytes <= TINY_BYTES_MAX) return max<u32>(bytes, 1) + 7 & ~7;
  return bytes <= TIGHT_BYTES_MAX ? bytes + 31 & ~31 : blockBytes(bytes);
}
