/**
 * Writing commands as RESP, into the buffer that snapshots gather in
 * (rdb/out.ts). Running out of memory is remembered there, so that a value is
 * written without asking after each piece.
 *
 * Nothing here changes what other parts of the core have found or parsed: a
 * value may be written in the midst of anybody's work.
 */
import { F64_TEXT_BYTES_MAX, writeF64 } from "../base/float_print";
import { writeI64, writeU64 } from "../base/number";
import { entryKey, entryKeyLength } from "../keyspace/entry";
import { putRaw } from "../rdb/out";

/** Two unsigned numbers of 64 bits and a dash, a double, or a header. */
const TEXT_BYTES: u32 = 48;

const text: u32 = <u32>memory.data(TEXT_BYTES, 16);
/** Apart from the above, in which an argument may be. */
const head: u32 = <u32>memory.data(16, 16);
export const LINE_END: u32 = <u32>memory.data<u8>([13, 10]);

/** Writes a mark and a number as a line; returns its bytes, at most 16. */
export function writeHeader(to: u32, mark: u8, value: u32): u32 {
  store<u8>(to, mark);
  const digits = writeI64(to + 1, <i64>value);
  store<u16>(to + 1 + digits, 0x0a0d);
  return digits + 3;
}

function header(mark: u8, value: u32): void {
  putRaw(head, writeHeader(head, mark, value));
}

/** A command of so many arguments begins. */
export function command(argc: u32): void {
  header(0x2a, argc);
}

/** Its next argument. */
export function bulk(ptr: u32, length: u32): void {
  bulkBegin(length);
  putRaw(ptr, length);
  bulkEnd();
}

/** What precedes the bytes of an argument. */
export function bulkBegin(length: u32): void {
  header(0x24, length);
}

export function bulkEnd(): void {
  putRaw(LINE_END, 2);
}

/** A literal, ASCII only: static data of the module, nothing is allocated. */
export function bulkWord(word: string): void {
  const length = <u32>word.length;
  if (INVARIANTS) if (length > TEXT_BYTES) unreachable();
  const source = <u32>changetype<usize>(word);
  for (let i: u32 = 0; i < length; i++) {
    store<u8>(text + i, load<u8>(source + (i << 1)));
  }
  bulk(text, length);
}

export function bulkInteger(value: i64): void {
  bulk(text, writeI64(text, value));
}

export function bulkDouble(value: f64): void {
  if (INVARIANTS) if (F64_TEXT_BYTES_MAX > TEXT_BYTES) unreachable();
  bulk(text, writeF64(text, value));
}

/** A stream's ID. */
export function bulkId(ms: u64, seq: u64): void {
  let length = writeU64(text, ms);
  store<u8>(text + length, 0x2d);
  length++;
  bulk(text, length + writeU64(text + length, seq));
}

/** An element of a listpack. */
export function bulkElement(p: u32): void {
  const mark = <u32>load<u8>(p);
  if (mark < 0x80) bulkInteger(<i64>mark);
  else if (mark < 0xc0) bulk(p + 1, mark & 63);
  else if (mark >= 0xe0 && mark < 0xf0) {
    bulk(p + 2, (mark & 15) << 8 | <u32>load<u8>(p, 1));
  } else if (mark == 0xf0) bulk(p + 5, load<u32>(p, 1));
  else bulkInteger(integerAt(p));
}

/** The value of an element of a listpack that is an integer. */
export function integerAt(p: u32): i64 {
  const mark = <u32>load<u8>(p);
  if (mark < 0x80) return <i64>mark;
  if (mark < 0xe0) {
    const value = (mark & 31) << 8 | <u32>load<u8>(p, 1);
    return <i64>(<i32>(value << 19) >> 19);
  }
  if (mark == 0xf1) return <i64>load<i16>(p, 1);
  if (mark == 0xf2) {
    const value = <u32>load<u16>(p, 1) | <u32>load<u8>(p, 3) << 16;
    return <i64>(<i32>(value << 8) >> 8);
  }
  if (mark == 0xf3) return <i64>load<i32>(p, 1);
  return load<i64>(p, 1);
}

/** The key of an entry. */
export function bulkKey(entry: u32): void {
  bulk(entryKey(entry), entryKeyLength(entry));
}
