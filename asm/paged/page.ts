/**
 * A page of a B+ tree: a slotted page without gaps, the same in memory and in the store.
 *
 *   page     u24 records | u8 level, 0 for a leaf | u32 offsets, one more than records | records
 *   record   number of the key (0, 4 or 8 bytes) | length of the name | name | value
 *
 * Offsets count from the first record. A name's length is one byte, or 255 and a u32.
 * Keys are ordered by their number, and then by the bytes of their name.
 *
 * A record of an inner page has a separator as its key, which is at most the keys below
 * it and above those before it; that of the first record means nothing. Its value is a `Child`.
 */
import { bytesCompare } from "../base/bytes";

export const EMPTY_PAGE_BYTES: u32 = 8;
export const SLOT_BYTES: u32 = 4;
export const CHILD_BYTES: u32 = 12;
/** Fewer records are searched by bisection. */
const INTERPOLATED_MIN: u32 = 4;
const LONG_NAME: u32 = 255;

/** The value of an inner page's record. */
@unmanaged
export class Child {
  /** The number of a page, or of its last delta (chain.ts). */
  link!: u64;
  /** The leaf records below it. */
  count!: u32;
}

// @ts-ignore: decorator
@inline
export function pageCount(page: u32): u32 {
  return load<u32>(page) & 0xffffff;
}

// @ts-ignore: decorator
@inline
export function pageLevel(page: u32): u32 {
  return <u32>load<u8>(page, 3);
}

export function pageInit(page: u32, level: u32): void {
  store<u64>(page, <u64>(level << 24));
}

/** Bytes of the records before an index. */
// @ts-ignore: decorator
@inline
function offsetAt(page: u32, index: u32): u32 {
  return load<u32>(page + (index << 2), 4);
}

// @ts-ignore: decorator
@inline
function firstRecord(page: u32): u32 {
  return page + EMPTY_PAGE_BYTES + (pageCount(page) << 2);
}

/** The address of a record, or of the page's end for the index after the last. */
// @ts-ignore: decorator
@inline
export function recordAt(page: u32, index: u32): u32 {
  return firstRecord(page) + offsetAt(page, index);
}

// @ts-ignore: decorator
@inline
export function pageLength(page: u32): u32 {
  return recordAt(page, pageCount(page)) - page;
}

/** Bytes that the records from `from` up to `to` take, with their offsets. */
// @ts-ignore: decorator
@inline
export function spanBytes(page: u32, from: u32, to: u32): u32 {
  return offsetAt(page, to) - offsetAt(page, from) + (to - from << 2);
}

// --------------------------------------------------------------------- records

// @ts-ignore: decorator
@inline
export function recordNumber(record: u32, keyBytes: u32): u64 {
  if (keyBytes == 8) return load<u64>(record);
  return keyBytes == 0 ? 0 : <u64>load<u32>(record);
}

// @ts-ignore: decorator
@inline
export function recordNameLength(record: u32, keyBytes: u32): u32 {
  const length = <u32>load<u8>(record + keyBytes);
  return length != LONG_NAME ? length : load<u32>(record + keyBytes, 1);
}

// @ts-ignore: decorator
@inline
export function recordName(record: u32, keyBytes: u32): u32 {
  return record + keyBytes + (<u32>load<u8>(record + keyBytes) != LONG_NAME ? 1 : 5);
}

/** Bytes of a record without its value. */
// @ts-ignore: decorator
@inline
export function keySize(keyBytes: u32, nameLength: u32): u32 {
  return keyBytes + (nameLength < LONG_NAME ? 1 : 5) + nameLength;
}

/** Writes the key of a record, and returns the address of its value. */
export function keyWrite(record: u32, keyBytes: u32, number: u64, name: u32, length: u32): u32 {
  if (keyBytes == 8) store<u64>(record, number);
  else if (keyBytes == 4) store<u32>(record, <u32>number);
  store<u8>(record + keyBytes, <u8>min<u32>(length, LONG_NAME));
  if (length >= LONG_NAME) store<u32>(record + keyBytes, length, 1);
  const to = recordName(record, keyBytes);
  memory.copy(to, name, length);
  return to + length;
}

/** Negative, 0 or positive as a record's key is below, equal to or above a key. */
// @ts-ignore: decorator
@inline
export function keyCompare(record: u32, keyBytes: u32, number: u64, name: u32, length: u32): i32 {
  const own = recordNumber(record, keyBytes);
  if (own != number) return own < number ? -1 : 1;
  return bytesCompare(recordName(record, keyBytes), recordNameLength(record, keyBytes), name, length);
}

/** Whether the last `pageSearch` met the key itself. */
export let isExact: bool = false;

/** The index of the first record from `low` on whose key is not below a key. */
export function pageSearch(
  page: u32,
  low: u32,
  keyBytes: u32,
  number: u64,
  name: u32,
  length: u32,
): u32 {
  const records = firstRecord(page);
  let high = pageCount(page);
  isExact = false;
  if (keyBytes == 4 && high - low >= INTERPOLATED_MIN) {
    // Keys of 32 bits are spread evenly: interpolation finds their neighborhood in one step.
    const least = load<u32>(records + offsetAt(page, low));
    const span = <f32>(load<u32>(records + offsetAt(page, high - 1)) - least) + 1;
    const share = <f32>(max<u32>(<u32>number, least) - least) / span;
    let guess = min<u32>(low + <u32>(min<f32>(share, 1) * <f32>(high - low)), high - 1);
    while (guess > low && load<u32>(records + offsetAt(page, guess - 1)) >= <u32>number) guess--;
    while (guess < high && load<u32>(records + offsetAt(page, guess)) < <u32>number) guess++;
    if (guess == high || load<u32>(records + offsetAt(page, guess)) != <u32>number) return guess;
    // The first record with this number is most likely the one.
    const record = records + offsetAt(page, guess);
    const order = keyCompare(record, keyBytes, number, name, length);
    isExact = order == 0;
    if (order >= 0) return guess;
    low = guess + 1;
  }
  while (low < high) {
    const middle = low + high >> 1;
    const order = keyCompare(records + offsetAt(page, middle), keyBytes, number, name, length);
    if (order == 0) {
      isExact = true;
      return middle;
    }
    if (order < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The index of the record of an inner page below which a key belongs. */
// @ts-ignore: decorator
@inline
export function childIndex(page: u32, keyBytes: u32, number: u64, name: u32, length: u32): u32 {
  const index = pageSearch(page, 1, keyBytes, number, name, length);
  return isExact ? index : index - 1;
}

/** The address of the value of an inner page's record. */
// @ts-ignore: decorator
@inline
export function childAt(page: u32, index: u32): u32 {
  return recordAt(page, index + 1) - CHILD_BYTES;
}

// @ts-ignore: decorator
@inline
export function childOf(page: u32, index: u32): Child {
  return changetype<Child>(childAt(page, index));
}

// @ts-ignore: decorator
@inline
export function childPage(page: u32, index: u32): u64 {
  return load<u64>(childAt(page, index));
}

// @ts-ignore: decorator
@inline
export function childCount(page: u32, index: u32): u32 {
  return load<u32>(childAt(page, index), 8);
}

/** The leaf records in or below the first `end` records of a page. */
export function countBefore(page: u32, end: u32): u32 {
  if (pageLevel(page) == 0) return end;
  const counts = firstRecord(page) - 4;
  let sum: u32 = 0;
  for (let i: u32 = 1; i <= end; i++) sum += load<u32>(counts + offsetAt(page, i));
  return sum;
}

// --------------------------------------------------------------------- changes

/** Adds to the offsets from an index on. */
function shiftOffsets(page: u32, from: u32, by: u32): void {
  const end = firstRecord(page);
  const lanes = i32x4.splat(<i32>by);
  let at = page + 4 + (from << 2);
  for (; at + 16 <= end; at += 16) v128.store(at, i32x4.add(v128.load(at), lanes));
  for (; at < end; at += 4) store<u32>(at, load<u32>(at) + by);
}

/** Opens a gap for a record, and returns its address. The block must have room for it. */
export function pageInsert(page: u32, index: u32, bytes: u32): u32 {
  const gap = recordAt(page, index);
  const slot = page + 4 + (index << 2);
  memory.copy(gap + SLOT_BYTES + bytes, gap, recordAt(page, pageCount(page)) - gap);
  memory.copy(slot + SLOT_BYTES, slot, gap - slot);
  store<u32>(page, load<u32>(page) + 1);
  shiftOffsets(page, index + 1, bytes);
  return gap + SLOT_BYTES;
}

/** Removes the records from `from` up to `to`. */
export function pageRemove(page: u32, from: u32, to: u32): void {
  const start = recordAt(page, from);
  const behind = recordAt(page, to);
  const end = recordAt(page, pageCount(page));
  const slots = to - from << 2;
  const slot = page + 4 + (to << 2);
  memory.copy(slot - slots, slot, start - slot);
  memory.copy(start - slots, behind, end - behind);
  store<u32>(page, load<u32>(page) - (to - from));
  shiftOffsets(page, from, start - behind);
}

/** Moves the end of a record. The block must have room for it. */
export function pageResizeRecord(page: u32, index: u32, change: i32): void {
  const behind = recordAt(page, index + 1);
  memory.copy(behind + <u32>change, behind, recordAt(page, pageCount(page)) - behind);
  shiftOffsets(page, index + 1, <u32>change);
}

/** Appends the records of another page from `from` on. The block must have room for them. */
export function pageAppend(page: u32, source: u32, from: u32): void {
  const have = pageCount(page);
  const more = pageCount(source) - from;
  const bytes = offsetAt(page, have);
  const records = firstRecord(page);
  const start = offsetAt(source, from);
  memory.copy(records + (more << 2), records, bytes);
  memory.copy(records, source + 8 + (from << 2), more << 2);
  store<u32>(page, load<u32>(page) + more);
  shiftOffsets(page, have + 1, bytes - start);
  memory.copy(recordAt(page, have), recordAt(source, from), offsetAt(source, from + more) - start);
}

/** Whether bytes from the store are a page whose records stay within it. */
export function pageIsSound(page: u32, length: u32, keyBytes: u32): bool {
  if (length < EMPTY_PAGE_BYTES) return false;
  const count = pageCount(page);
  if (count == 0 || count > length - EMPTY_PAGE_BYTES >> 2 || offsetAt(page, 0) != 0) return false;
  const records = firstRecord(page);
  const bytes = page + length - records;
  if (offsetAt(page, count) != bytes) return false;
  const least = <u64>(pageLevel(page) == 0 ? 0 : CHILD_BYTES);
  for (let i: u32 = 0; i < count; i++) {
    const start = offsetAt(page, i);
    const end = offsetAt(page, i + 1);
    if (end > bytes || end <= start) return false;
    const record = records + start;
    const key = <u64>(recordName(record, keyBytes) - record) + recordNameLength(record, keyBytes);
    if (key + least > <u64>(end - start)) return false;
  }
  return true;
}
