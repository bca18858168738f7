/**
 * An index of one listpack, for a command that searches it many times, as set algebra does.
 * It has a one-byte tag and the address of each element, and a search compares sixteen tags at once.
 *
 * The index is static memory. It belongs to the first listpack that is searched often enough
 * after `lpIndexForget`, and that listpack must not change or move before the next call of it.
 */
import { bytesEqual } from "../base/bytes";
import { isIntegerText, lpCount, lpFind, lpFirst, lpGet, lpLength, lpNext, lpPtr } from "./listpack";

/** Longer listpacks are searched element by element. */
const ELEMENTS_MAX: u32 = 512;
/** Building the index costs about as much as this many searches. */
const PLAIN_SEARCHES: u32 = 2;

const tags: u32 = <u32>memory.data(ELEMENTS_MAX, 16);
const addresses: u32 = <u32>memory.data(ELEMENTS_MAX << 2, 16);

/** The listpack that has the index, or 0. */
let indexed: u32 = 0;
let count: u32 = 0;
let searches: u32 = 0;

/** Drops the index. A command calls this before its first search. */
export function lpIndexForget(): void {
  indexed = 0;
  searches = 0;
}

/** A hash of the length and of four bytes of a text. */
// @ts-ignore: decorator
@inline
function tagOf(ptr: u32, length: u32): u32 {
  if (length < 2) return length == 0 ? 0 : <u32>load<u8>(ptr);
  const bytes = <u32>load<u16>(ptr + length - 2) | <u32>load<u8>(ptr) << 16 | <u32>load<u8>(ptr + (length >> 1)) << 24;
  return (bytes + length) * 0x9e3779b1 >> 24;
}

function build(lp: u32, skip: u32): void {
  indexed = lp;
  count = 0;
  for (let p = lpFirst(lp); p != 0; count++) {
    store<u8>(tags + count, <u8>(lpGet(p) ? 0 : tagOf(lpPtr, lpLength)));
    store<u32>(addresses + (count << 2), p);
    for (let i: u32 = 0; i <= skip && p != 0; i++) p = lpNext(lp, p);
  }
}

/** `lpFind` from the first element on. All searches of one listpack must have the same `skip`. */
export function lpIndexFind(lp: u32, ptr: u32, length: u32, skip: u32): u32 {
  if (indexed == 0 && ++searches > PLAIN_SEARCHES && lpCount(lp) <= ELEMENTS_MAX * (skip + 1)) build(lp, skip);
  if (lp != indexed || isIntegerText(ptr, length)) return lpFind(lp, lpFirst(lp), ptr, length, skip);
  const wanted = i8x16.splat(<i8>tagOf(ptr, length));
  for (let first: u32 = 0; first < count; first += 16) {
    for (let mask = i8x16.bitmask(i8x16.eq(v128.load(tags + first), wanted)); mask != 0; mask &= mask - 1) {
      const index = first + <u32>ctz(mask);
      if (index >= count) return 0;
      const p = load<u32>(addresses + (index << 2));
      if (!lpGet(p) && lpLength == length && bytesEqual(lpPtr, ptr, length)) return p;
    }
  }
  return 0;
}
