/** The values of samples as text, in arguments and in replies. */
import { F64_ALLOW_RANGE, parsedF64, parseF64 } from "../../base/float_parse";
import { F64_TEXT_BYTES_MAX, writeF64Scientific } from "../../base/float_print";
import { writeI64 } from "../../base/number";
import { replyDouble, replyProto, replySimple } from "../../resp/reply";

/** The result of `tsParseValue` for a text that is no value. No valid text is infinite. */
export const INVALID_VALUE: f64 = Infinity;

const MINUS: u8 = 0x2d;
const PLUS: u8 = 0x2b;
const POINT: u8 = 0x2e;
const ZERO: u8 = 0x30;
const LOWER_CASE: u32 = 0x20;
/** Numbers from 1 up to this are written without an exponent. */
const PLAIN_LIMIT: f64 = 1e16;

const text: u32 = <u32>memory.data(F64_TEXT_BYTES_MAX + 16, 16);

function skipDigits(at: u32, end: u32): u32 {
  while (at < end && <u32>load<u8>(at) - ZERO < 10) at++;
  return at;
}

function isNanWord(at: u32, end: u32): bool {
  if (at < end && (load<u8>(at) == MINUS || load<u8>(at) == PLUS)) at++;
  return end - at == 3 && (load<u16>(at) | 0x2020) == 0x616e && (load<u8>(at, 2) | LOWER_CASE) == 0x6e;
}

/** Whether a number starts as in JSON: no plus sign, no leading zero, digits on both sides of a point. */
function isPlainNumber(at: u32, end: u32): bool {
  if (at < end && load<u8>(at) == MINUS) at++;
  const whole = skipDigits(at, end);
  if (whole == at || load<u8>(at) == ZERO && whole != at + 1) return false;
  if (whole == end) return true;
  return load<u8>(whole) == POINT ? skipDigits(whole + 1, end) != whole + 1 : (load<u8>(whole) | LOWER_CASE) == 0x65;
}

/** A finite number or NaN; otherwise INVALID_VALUE. */
export function tsParseValue(ptr: u32, length: u32): f64 {
  if (!isPlainNumber(ptr, ptr + length)) return isNanWord(ptr, ptr + length) ? NaN : INVALID_VALUE;
  return parseF64(ptr, length, F64_ALLOW_RANGE) && isFinite(parsedF64()) ? parsedF64() : INVALID_VALUE;
}

function writeAscii(target: u32, word: string): u32 {
  for (let i = 0; i < word.length; i++) store<u8>(target + <u32>i, <u8>word.charCodeAt(i));
  return <u32>word.length;
}

function writeValue(value: f64): u32 {
  if (isNaN(value)) return writeAscii(text, "NaN");
  const sign = <u32>(reinterpret<u64>(value) >> 63);
  const magnitude = abs<f64>(value);
  store<u8>(text, MINUS);
  if (magnitude == Infinity) return sign + writeAscii(text + sign, "Infinity");
  if (magnitude < PLAIN_LIMIT && trunc<f64>(magnitude) == magnitude) return sign + writeI64(text + sign, <i64>magnitude);
  return sign + writeF64Scientific(text + sign, magnitude);
}

/** Replies with a value: a double in RESP3, and a simple string such as `2.5` or `2.5E-1` in RESP2. */
export function tsReplyValue(value: f64): void {
  if (replyProto == 3) replyDouble(value);
  else replySimple(text, writeValue(value));
}
