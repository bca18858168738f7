/**
 * Writing RDB. What is written gathers in one buffer of the core, from which
 * the host takes it. Running out of memory is remembered until `outReset`, so
 * that a value is written without asking after each piece.
 *
 * Nothing here changes what other parts of the core have found or parsed: a
 * value may be written in the midst of anybody's work (keyspace/snapshot.ts).
 */
import { allocBuffer, free, memoryBufferMax } from "../base/memory";
import {
  BUFFER_BYTES,
  bufferData,
  bufferFree,
  bufferLength,
  bufferNew,
  bufferReserve,
  bufferReset,
  bufferSetLength,
  bufferSetTemporary,
  bufferTake,
} from "../base/buffer";
import { lzfCompress } from "../base/lzf";
import { writeI64 } from "../base/number";
import { STRING_I16, STRING_I32, STRING_I8, STRING_LZF } from "./layout";
import { spill, spillAt, spillDeferred } from "./spill";

/** Longest text that may be written as an integer. */
const INTEGER_TEXT_BYTES_MAX: u32 = 11;
/** Shorter strings are not compressed; what compressing must save. */
const COMPRESS_BYTES_MIN: u32 = 21;
const COMPRESS_GAIN_MIN: u32 = 4;
/** Not an integer that `integerOf` writes. */
const NO_INTEGER: i64 = i64.MIN_VALUE;

let out: u32 = 0;
let failed: bool = false;
let compresses: bool = true;

const digits: u32 = <u32>memory.data(24);

export function rdbInit(): bool {
  out = bufferNew();
  if (out != 0) outSetTemporary(true);
  return out != 0;
}

/** `rdbcompression`. */
export function rdbCompress(value: bool): void {
  compresses = value;
}

export function rdbCompresses(): bool {
  return compresses;
}

export function rdbOutData(): u32 {
  return bufferData(out);
}

export function rdbOutLength(): u32 {
  return bufferLength(out);
}

/** Forgets what was written, and that memory ran out. */
export function rdbOutReset(): void {
  bufferReset(out);
  failed = false;
}

/** Whether something could not be written for lack of memory. */
export function outFailed(): bool {
  return failed;
}

/** Notes that memory for the next bytes was missing. */
export function outFail(): void {
  failed = true;
}

/** Takes back what was written behind a place, and that memory ran out. */
export function outTruncate(length: u32): void {
  bufferSetLength(out, length);
  failed = false;
}

/** The other buffer of `outSwap`. */
let aside: u32 = <u32>memory.data(BUFFER_BYTES, 8);
let hasAsideFailed: bool = false;

/** Sets the output aside for an empty one, or takes it up again. */
export function outSwap(): void {
  const buffer = out;
  const hasFailed = failed;
  out = aside;
  failed = hasAsideFailed;
  aside = buffer;
  hasAsideFailed = hasFailed;
}

/** Gives back the memory of the output. */
export function outFree(): void {
  bufferFree(out);
  failed = false;
}

/** The other buffer of `outDefer`, and whether it is the output. */
let deferred: u32 = <u32>memory.data(BUFFER_BYTES, 8);
let isDeferring: bool = false;
let hasDeferred: bool = false;

/** Sends what follows to a buffer that comes behind the unfinished record, or to the output again. */
export function outDefer(defers: bool): void {
  if (defers == isDeferring) return;
  const buffer = out;
  out = deferred;
  deferred = buffer;
  isDeferring = defers;
  hasDeferred = true;
}

/** Says whether the output and the deferred records are temporary memory. */
export function outSetTemporary(isTemporary: bool): void {
  bufferSetTemporary(out, isTemporary);
  bufferSetTemporary(deferred, isTemporary);
}

/** Hands the output to the host if it is long. For a format whose records are read back, between two of them. */
export function outSpillIfLong(): void {
  if (!failed && bufferLength(out) > memoryBufferMax()) spillWith(0, 0);
}

/** The unfinished record has ended: the host takes it, and all that was deferred. */
export function outResumeDeferred(): void {
  if (!hasDeferred) return;
  spillWith(0, 0);
  spillDeferred(bufferData(deferred), bufferLength(deferred), true);
  outDropDeferred();
}

export function outDropDeferred(): void {
  outDefer(false);
  bufferFree(deferred);
  hasDeferred = false;
}

function spillWith(ptr: u32, length: u32): void {
  if (isDeferring) {
    spillDeferred(bufferData(out), bufferLength(out), false);
    spillDeferred(ptr, length, false);
  } else spill(ptr, length);
  bufferSetLength(out, 0);
}

// @ts-ignore: decorator
@inline
function room(bytes: u32): bool {
  if (failed) return false;
  if (<u64>bufferLength(out) > spillAt) spillWith(0, 0);
  if (!bufferReserve(out, bytes)) failed = true;
  return !failed;
}

/** The address of so many bytes that the caller fills; 0 when out of memory. */
export function outReserve(bytes: u32): u32 {
  return room(bytes) ? bufferTake(out, bytes) : 0;
}

export function putByte(value: u32): void {
  if (room(1)) store<u8>(bufferTake(out, 1), <u8>value);
}

/** Eight bytes, the lowest first: times, doubles. */
export function put64Bits(value: u64): void {
  if (room(8)) store<u64>(bufferTake(out, 8), value);
}

/** Bytes as they are. */
export function putRaw(ptr: u32, length: u32): void {
  if (!failed && <u64>length > spillAt) spillWith(ptr, length);
  else if (room(length)) memory.copy(bufferTake(out, length), ptr, length);
}

/** A stream's ID, so that bytes order as IDs do. */
export function putId(ms: u64, seq: u64): void {
  if (!room(16)) return;
  const at = bufferTake(out, 16);
  store<u64>(at, bswap<u64>(ms));
  store<u64>(at, bswap<u64>(seq), 8);
}

export function putLength(value: u64): void {
  if (!room(9)) return;
  if (value < 64) store<u8>(bufferTake(out, 1), <u8>value);
  else if (value < 16384) {
    const at = bufferTake(out, 2);
    store<u8>(at, <u8>(0x40 | value >> 8));
    store<u8>(at, <u8>value, 1);
  } else if (value <= 0xffffffff) {
    const at = bufferTake(out, 5);
    store<u8>(at, 0x80);
    store<u32>(at, bswap<u32>(<u32>value), 1);
  } else {
    const at = bufferTake(out, 9);
    store<u8>(at, 0x81);
    store<u64>(at, bswap<u64>(value), 1);
  }
}

/** The integer that a text is, if written as that it is text again; else NO_INTEGER. */
function integerOf(ptr: u32, length: u32): i64 {
  if (length - 1 >= INTEGER_TEXT_BYTES_MAX) return NO_INTEGER;
  const isNegative = load<u8>(ptr) == 0x2d;
  let at: u32 = isNegative ? 1 : 0;
  if (at == length) return NO_INTEGER;
  const first = <u32>load<u8>(ptr + at);
  // No leading zero, but 0 itself.
  if (first == 0x30 && length != 1) return NO_INTEGER;
  let value: i64 = 0;
  for (; at < length; at++) {
    const digit = <u32>load<u8>(ptr + at) - 0x30;
    if (digit > 9) return NO_INTEGER;
    value = value * 10 + digit;
  }
  return isNegative ? -value : value;
}

/** Writes an integer of 32 bits or less in its encoding; false if it is larger. */
function putSmallInteger(value: i64): bool {
  if (value == <i64><i8>value) {
    putByte(0xc0 | STRING_I8);
    putByte(<u32>value);
  } else if (value == <i64><i16>value) {
    putByte(0xc0 | STRING_I16);
    if (room(2)) store<u16>(bufferTake(out, 2), <u16>value);
  } else if (value == <i64><i32>value) {
    putByte(0xc0 | STRING_I32);
    if (room(4)) store<u32>(bufferTake(out, 4), <u32>value);
  } else return false;
  return true;
}

/** An integer as a string. */
export function putInteger(value: i64): void {
  if (putSmallInteger(value)) return;
  const length = writeI64(digits, value);
  putLength(length);
  putRaw(digits, length);
}

/** A string that is compressed already; `bytes` is its length before. */
export function putCompressed(ptr: u32, length: u32, bytes: u32): void {
  putByte(0xc0 | STRING_LZF);
  putLength(length);
  putLength(bytes);
  putRaw(ptr, length);
}

/** The most bytes that a string may take compressed. Loading holds them beside two copies of it. */
export function compressedBytesMax(length: u32): u32 {
  return min<u32>(length - COMPRESS_GAIN_MIN, memoryBufferMax() << 3);
}

/** Writes a string compressed, if that is worth it. */
function putShorter(ptr: u32, length: u32): bool {
  const most = compressedBytesMax(length);
  const scratch = allocBuffer(most);
  // Without memory for it, it is written as it is.
  if (scratch == 0) return false;
  const packed = lzfCompress(ptr, length, scratch, most);
  if (packed != 0) putCompressed(scratch, packed, length);
  free(scratch);
  return packed != 0;
}

/** A string: as an integer, compressed, or as it is. */
export function putString(ptr: u32, length: u32): void {
  const integer = integerOf(ptr, length);
  if (integer != NO_INTEGER && putSmallInteger(integer)) return;
  if (compresses && length >= COMPRESS_BYTES_MIN && putShorter(ptr, length)) {
    return;
  }
  putLength(length);
  putRaw(ptr, length);
}
