/** Decodes a complete reply, in RESP2 or RESP3, to JavaScript values. */

import { Buffer } from "node:buffer";
import { decodeText } from "../byte_string.ts";
import { latin1FromBytes } from "../latin1.ts";
import { CR, LINE_END_BYTES, ZERO } from "./encoder.ts";
import { ReplyError } from "./replies.ts";

/** Integers of more digits may not be safe as numbers. */
const SAFE_DIGITS = 15;
/** Up to here it is faster to look for ASCII than to call the decoder. */
const SHORT_BYTES = 64;
/** `txt:`, with which a verbatim string begins. */
export const FORMAT_BYTES = 4;

/** The decoding of the parts that callers want in different forms. */
export interface Strings<Text> {
  /** A simple or bulk string, of the bytes `start` to `end`. */
  text(bytes: Uint8Array, start: number, end: number): Text;
  error(bytes: Uint8Array, start: number, end: number): Text;
}

/** The types that only RESP3 has take the forms that they have in RESP2. */
export type Value<Text> = Text | number | bigint | null | Value<Text>[];

/** The text of some bytes; undefined if they are not UTF-8. */
export function textAt(
  bytes: Uint8Array,
  start: number,
  end: number,
): string | undefined {
  let bits = end - start > SHORT_BYTES ? 0x80 : 0;
  for (let i = start; i < end && bits < 0x80; i++) bits |= bytes[i];
  return bits < 0x80
    ? latin1FromBytes(bytes, start, end)
    : decodeText(bytes.subarray(start, end));
}

/** The text of a message for people, or of what is known to be UTF-8. Invalid bytes become U+FFFD. */
export function utf8At(bytes: Uint8Array, start: number, end: number): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start)
    .toString();
}

/** The place in the reply that is being decoded. */
let at = 0;

/** The value of a reply whose end `ReplyScanner` has found. */
export function valueOf<Text>(
  reply: Uint8Array,
  strings: Strings<Text>,
): Value<Text> {
  at = 0;
  return next(reply, strings);
}

function next<Text>(reply: Uint8Array, strings: Strings<Text>): Value<Text> {
  const kind = String.fromCharCode(reply[at]);
  const start = at + 1;
  let end = start;
  while (reply[end] !== CR && end < reply.length) end++;
  at = end + LINE_END_BYTES;
  switch (kind) {
    case "+":
    case ",":
    case "(":
      return strings.text(reply, start, end);
    case "-":
      return strings.error(reply, start, end);
    case ":":
      return integerAt(reply, start, end);
    case "_":
      return null;
    case "#":
      return Number(latin1FromBytes(reply, start, end) === "t");
  }
  const count = Number(integerAt(reply, start, end));
  if (count < 0) return null;
  if (kind === "$" || kind === "=" || kind === "!") {
    const [from, to] = [at + (kind === "=" ? FORMAT_BYTES : 0), at + count];
    at = to + LINE_END_BYTES;
    return kind === "!"
      ? strings.error(reply, from, to)
      : strings.text(reply, from, to);
  }
  if (!"*~>%|".includes(kind)) throw new ReplyError("invalid reply type");
  const length = kind === "%" || kind === "|" ? 2 * count : count;
  const elements: Value<Text>[] = [];
  while (elements.length < length) elements.push(next(reply, strings));
  // An attribute is about the value that follows it.
  return kind === "|" ? next(reply, strings) : elements;
}

function integerAt(
  reply: Uint8Array,
  start: number,
  end: number,
): number | bigint {
  if (reply[start] < ZERO || end - start > SAFE_DIGITS) {
    const text = latin1FromBytes(reply, start, end);
    return Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text);
  }
  let value = 0;
  for (let i = start; i < end; i++) value = value * 10 + reply[i] - ZERO;
  return value;
}
