/**
 * Listpacks from elsewhere, and what older versions kept in their place:
 * ziplists and zipmaps, which are made listpacks. All are verified to the last
 * byte before they are used.
 *
 *   ziplist   u32 bytes, u32 offset of the last entry, u16 entries, entries, 0xff
 *   entry     length of the entry before: u8, or 0xfe and u32
 *             00llllll | 01llllll llllllll | 10000000 u32 (big-endian), a string
 *             c0 i16, d0 i32, e0 i64, f0 i24, fe i8, f1 to fd: 0 to 12
 *
 *   zipmap    u8 entries (254: to be counted), entries, 0xff
 *   entry     length, field, length, u8 unused bytes, value, unused bytes
 *   length    u8, or 0xfe and u32
 */
import { alloc, free } from "../base/memory";
import { siphash } from "../base/siphash";
import {
  elementBytes,
  LP_HEADER_BYTES,
  lpAppend,
  lpAppendInt,
  lpCount,
  lpEquals,
  lpFind,
  lpFirst,
  lpLength,
  lpNew,
  lpNext,
  lpPtr,
  lpValidate,
  lpView,
} from "../structures/listpack";
import { textLength, textPtr } from "./input";
import { problem, PROBLEM_MEMORY, problemNote } from "./problem";

/** An element of a listpack that is a long string: this byte, and a u32 length. */
const STRING_32: u32 = 0xf0;
const STRING_32_HEAD_BYTES: u32 = 5;
const ZIPLIST_HEADER_BYTES: u32 = 10;
const ZIPMAP_LONG: u32 = 254;
const END: u32 = 0xff;
const COUNT_UNKNOWN: u32 = 65535;
/** Listpacks of more elements are searched for duplicates by a table. */
const SEARCH_MAX: u32 = 12;

/** Listpacks, ziplists, zipmaps and intsets that were verified. */
let verified: f64 = 0;

/** Counts one more. */
export function countVerified(): void {
  verified++;
}

/** For INFO (`dump_payload_sanitizations`). */
export function rdbVerified(): f64 {
  return verified;
}

export function rdbVerifiedReset(): void {
  verified = 0;
}

/** A copy of the string last read, which must be a listpack, with room behind it; 0 and a problem otherwise. */
export function takeListpack(code: u32, slackBytes: u32 = 0): u32 {
  if (problem != 0) return 0;
  verified++;
  // Checked in place; a length beyond the string is seen first.
  if (!lpValidate(textPtr, textLength)) return takeWidened(code, slackBytes);
  const lp = alloc(textLength + slackBytes);
  if (lp == 0) problemNote(PROBLEM_MEMORY);
  else memory.copy(lp, textPtr, textLength);
  return lp;
}

/**
 * Bytes of the length behind the long string at `p`, if that is one of those that Redis
 * writes a byte shorter since 8.8 than we and older versions do; else 0. These are
 * the lengths 2^14 - 1, 2^21 - 1 and 2^28 - 1: 0x7f and then 0xff, where we begin with
 * 0 and 0xff.
 */
function shortBackBytes(p: u32, room: u32): u32 {
  const length = STRING_32_HEAD_BYTES + load<u32>(p, 1);
  for (let bytes: u32 = 2; bytes <= 4; bytes++) {
    if (length != (1 << 7 * bytes) - 1) continue;
    return length + bytes <= room && load<u8>(p + length) == 0x7f ? bytes : 0;
  }
  return 0;
}

/** `takeListpack` of a string that is no listpack unless such lengths are widened. */
function takeWidened(code: u32, slackBytes: u32): u32 {
  if (textLength <= LP_HEADER_BYTES || load<u32>(textPtr) != textLength) {
    return refuse(0, code);
  }
  // Only elements of more than 16 KiB grow.
  const lp = alloc(textLength + (textLength >> 14) + slackBytes);
  if (lp == 0) return refuse(0, PROBLEM_MEMORY);
  memory.copy(lp, textPtr, LP_HEADER_BYTES);
  const last = textPtr + textLength - 1;
  let to = lp + LP_HEADER_BYTES;
  for (let p = textPtr + LP_HEADER_BYTES; p < last;) {
    const room = last - p;
    const isLong = <u32>load<u8>(p) == STRING_32;
    if (isLong && (room < STRING_32_HEAD_BYTES || load<u32>(p, 1) > room)) {
      return refuse(lp, code);
    }
    const back = isLong ? shortBackBytes(p, room) : 0;
    const bytes = elementBytes(p) - (back == 0 ? 0 : 1);
    if (bytes > room) return refuse(lp, code);
    const kept = bytes - back;
    memory.copy(to, p, kept);
    to += kept;
    if (back != 0) {
      store<u16>(to, 0xff00);
      memory.copy(to + 2, p + kept + 1, back - 1);
      to += back + 1;
    }
    p += bytes;
  }
  store<u8>(to, load<u8>(last));
  store<u32>(lp, to + 1 - lp);
  return lpValidate(lp, to + 1 - lp) ? lp : refuse(lp, code);
}

/** Frees a listpack that cannot be used, and says why; returns 0. */
export function refuse(lp: u32, code: u32): u32 {
  free(lp);
  problemNote(code);
  return 0;
}

// -------------------------------------------------------------------- ziplists

/** Bytes of the head of an entry behind the previous length; its data and kind. */
let headBytes: u32 = 0;
let dataBytes: u32 = 0;

/** Reads what follows the previous length, `room` bytes at most; false if it is not sound. */
function readHead(p: u32, room: u32): bool {
  if (room == 0) return false;
  const mark = <u32>load<u8>(p);
  headBytes = 1;
  dataBytes = 0;
  if (mark < 0x40) dataBytes = mark;
  else if (mark < 0x80) {
    headBytes = 2;
    if (room < 2) return false;
    dataBytes = (mark & 63) << 8 | <u32>load<u8>(p, 1);
  } else if (mark == 0x80) {
    headBytes = 5;
    if (room < 5) return false;
    dataBytes = bswap<u32>(load<u32>(p, 1));
  } else if (mark == 0xc0) dataBytes = 2;
  else if (mark == 0xd0) dataBytes = 4;
  else if (mark == 0xe0) dataBytes = 8;
  else if (mark == 0xf0) dataBytes = 3;
  else if (mark == 0xfe) dataBytes = 1;
  else if (mark < 0xf1 || mark > 0xfd) return false;
  return dataBytes <= room - headBytes;
}

/** Appends the entry whose head is at `p`; the listpack, or 0. */
function appendEntry(lp: u32, p: u32): u32 {
  const mark = <u32>load<u8>(p);
  const data = p + headBytes;
  if (mark <= 0x80) return lpAppend(lp, data, dataBytes);
  let value: i64 = 0;
  if (mark == 0xc0) value = <i64>load<i16>(data);
  else if (mark == 0xd0) value = <i64>load<i32>(data);
  else if (mark == 0xe0) value = load<i64>(data);
  else if (mark == 0xf0) {
    const word = <u32>load<u16>(data) | <u32>load<u8>(data, 2) << 16;
    value = <i64>(<i32>(word << 8) >> 8);
  } else if (mark == 0xfe) value = <i64>load<i8>(data);
  else value = <i64>((mark & 15) - 1);
  return lpAppendInt(lp, value);
}

/** A listpack of the ziplist that was last read; 0 and a problem if it is none. */
export function takeZiplist(code: u32): u32 {
  if (problem != 0) return 0;
  verified++;
  const zl = textPtr;
  const bytes = textLength;
  if (
    bytes < ZIPLIST_HEADER_BYTES + 1 || load<u32>(zl) != bytes ||
    <u32>load<u8>(zl + bytes - 1) != END
  ) return refuse(0, code);
  let lp = lpNew();
  if (lp == 0) return refuse(0, PROBLEM_MEMORY);
  const last = zl + bytes - 1;
  let p = zl + ZIPLIST_HEADER_BYTES;
  let previous: u32 = 0;
  let lastStart: u32 = p;
  let count: u32 = 0;
  while (p < last) {
    const isLong = <u32>load<u8>(p) == 0xfe;
    const before: u32 = isLong ? 5 : 1;
    if (<u32>load<u8>(p) == END || last - p < before) return refuse(lp, code);
    const stated = isLong ? load<u32>(p, 1) : <u32>load<u8>(p);
    if (stated != previous || !readHead(p + before, last - p - before)) {
      return refuse(lp, code);
    }
    const longer = appendEntry(lp, p + before);
    if (longer == 0) return refuse(lp, PROBLEM_MEMORY);
    lp = longer;
    lastStart = p;
    previous = before + headBytes + dataBytes;
    p += previous;
    count++;
  }
  const stated = <u32>load<u16>(zl, 8);
  if (
    p != last || load<u32>(zl, 4) != lastStart - zl ||
    stated != COUNT_UNKNOWN && stated != count
  ) return refuse(lp, code);
  return lp;
}

// --------------------------------------------------------------------- zipmaps

/** Where `zipmapLength` ends; 0 when it is not sound. */
let lengthEnd: u32 = 0;

function zipmapLength(p: u32, last: u32): u32 {
  lengthEnd = 0;
  if (p >= last) return 0;
  const first = <u32>load<u8>(p);
  if (first < ZIPMAP_LONG) {
    lengthEnd = p + 1;
    return first;
  }
  if (first == END || last - p < 5) return 0;
  const length = load<u32>(p, 1);
  // Shorter ones have the short form.
  if (length < ZIPMAP_LONG) return 0;
  lengthEnd = p + 5;
  return length;
}

/** The longest field or value of the last `takeZipmap`. */
export let zipmapLongest: u32 = 0;

/** A listpack of the zipmap that was last read; 0 and a problem if it is none. */
export function takeZipmap(code: u32): u32 {
  if (problem != 0) return 0;
  verified++;
  const zm = textPtr;
  const bytes = textLength;
  zipmapLongest = 0;
  if (bytes < 2 || <u32>load<u8>(zm + bytes - 1) != END) return refuse(0, code);
  let lp = lpNew();
  if (lp == 0) return refuse(0, PROBLEM_MEMORY);
  const last = zm + bytes - 1;
  let p = zm + 1;
  let count: u32 = 0;
  while (p < last) {
    const fieldLength = zipmapLength(p, last);
    const field = lengthEnd;
    if (field == 0 || last - field < fieldLength) return refuse(lp, code);
    const valueLength = zipmapLength(field + fieldLength, last);
    if (lengthEnd == 0 || lengthEnd >= last) return refuse(lp, code);
    const value = lengthEnd + 1;
    const unused = <u32>load<u8>(lengthEnd);
    if (
      <u64>valueLength + <u64>unused > <u64>(last - value)
    ) return refuse(lp, code);
    let longer = lpAppend(lp, field, fieldLength);
    if (longer != 0) {
      lp = longer;
      longer = lpAppend(lp, value, valueLength);
    }
    if (longer == 0) return refuse(lp, PROBLEM_MEMORY);
    lp = longer;
    zipmapLongest = max<u32>(zipmapLongest, max<u32>(fieldLength, valueLength));
    p = value + valueLength + unused;
    count++;
  }
  const stated = <u32>load<u8>(zm);
  if (p != last || count == 0 || stated < ZIPMAP_LONG && stated != count) {
    return refuse(lp, code);
  }
  return lp;
}

// ------------------------------------------------------------------ duplicates

/** The element `step` behind `p`, 0 behind the last. */
function skipTo(lp: u32, p: u32, step: u32): u32 {
  for (let i = step; i > 0 && p != 0; i--) p = lpNext(lp, p);
  return p;
}

function isUniqueByTable(lp: u32, count: u32, step: u32): bool {
  let slots: u32 = 1;
  while (slots < count << 1) slots <<= 1;
  // The bytes of a larger table would overflow.
  const table: u32 = slots < 1 << 30 ? alloc(slots << 2) : 0;
  if (table == 0) {
    problemNote(PROBLEM_MEMORY);
    return false;
  }
  memory.fill(table, 0, slots << 2);
  let isUnique = true;
  let p = lpFirst(lp);
  while (p != 0 && isUnique) {
    lpView(p);
    const ptr = lpPtr;
    const length = lpLength;
    let slot = <u32>siphash(ptr, length) & slots - 1;
    for (;;) {
      const other = load<u32>(table + (slot << 2));
      if (other == 0) break;
      if (sameElement(other, p)) {
        isUnique = false;
        break;
      }
      slot = slot + 1 & slots - 1;
    }
    store<u32>(table + (slot << 2), p);
    p = skipTo(lp, p, step);
  }
  free(table);
  return isUnique;
}

function sameElement(a: u32, b: u32): bool {
  lpView(b);
  return lpEquals(a, lpPtr, lpLength);
}

/**
 * Whether no two of every `step`-th elements are equal; without memory to tell,
 * that is the problem.
 */
export function isUnique(lp: u32, step: u32): bool {
  const count = lpCount(lp) / step;
  if (count > SEARCH_MAX) return isUniqueByTable(lp, count, step);
  let p = lpFirst(lp);
  while (p != 0) {
    const next = skipTo(lp, p, step);
    lpView(p);
    if (next != 0 && lpFind(lp, next, lpPtr, lpLength, step - 1) != 0) {
      return false;
    }
    p = next;
  }
  return true;
}

/** Length of the longest of all elements. */
export function longestOf(lp: u32): u32 {
  let longest: u32 = 0;
  for (let p = lpFirst(lp); p != 0; p = lpNext(lp, p)) {
    lpView(p);
    longest = max<u32>(longest, lpLength);
  }
  return longest;
}

