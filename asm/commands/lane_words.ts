/** Options of commands, as kernels of the fast lane read them. */
import { parsedF64, parseF64 } from "../base/float_parse";
import { argLength, argPtr } from "../resp/frame";

// The bytes of words in lower case, the first one lowest.
export const WORD_EX: u64 = 0x7865;
export const WORD_GT: u64 = 0x7467;
export const WORD_KEEPTTL: u64 = 0x6c74747065656b;
export const WORD_LEFT: u64 = 0x7466656c;
export const WORD_LIMIT: u64 = 0x74696d696c;
export const WORD_LT: u64 = 0x746c;
export const WORD_MAXLEN: u64 = 0x6e656c78616d;
export const WORD_NX: u64 = 0x786e;
export const WORD_PX: u64 = 0x7870;
export const WORD_PXAT: u64 = 0x74617870;
export const WORD_RIGHT: u64 = 0x7468676972;
export const WORD_XX: u64 = 0x7878;

const CASE: u64 = 0x2020202020202020;

/** An argument as a word of letters in lower case; one that is too long is none of them. */
export function argWord(index: u32): u64 {
  const length = argLength(index);
  if (length == 0 || length > 8) return 0;
  const unused = 64 - (length << 3);
  return (load<u64>(argPtr(index)) | CASE) << <u64>unused >> <u64>unused;
}

/** Timeouts up to this are valid at any time. */
const TIMEOUT_SECONDS_MAX: f64 = 1e9;

/** Whether an argument is certainly a valid timeout in seconds. */
export function isTimeout(index: u32): bool {
  return parseF64(argPtr(index), argLength(index), 0) && parsedF64() >= 0 && parsedF64() <= TIMEOUT_SECONDS_MAX;
}

/** Whether an argument is one character. */
// @ts-ignore: decorator
@inline
export function isSign(index: u32, code: u32): bool {
  return argLength(index) == 1 && load<u8>(argPtr(index)) == code;
}
