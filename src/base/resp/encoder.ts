/** Encodes commands as RESP arrays of bulk strings, also called frames. */

import { type ByteString, toBytes } from "../byte_string.ts";
import { lengthOf, type Pieces } from "../pieces.ts";

/** Bytes of `*` or `$`, the longest length, and the end of the line. */
const HEADER_BYTES_MAX = 13;

/** `*` and `$`, which begin an array and a bulk string. */
export const ARRAY = 0x2a;
export const BULK = 0x24;
export const ZERO = 0x30;
export const CR = 0x0d;
export const LF = 0x0a;
export const LINE_END_BYTES = 2;

/** Part of a message. */
export type Part = ByteString | Uint8Array;

/** Room that is enough for a message. */
export function frameBytesMax(parts: readonly Part[]): number {
  let bytes = HEADER_BYTES_MAX;
  for (const { length } of parts) bytes += HEADER_BYTES_MAX + length + 2;
  return bytes;
}

/** Writes a message into `buffer` from `start` on; returns the place behind it. */
export function writeFrame(
  buffer: Uint8Array,
  start: number,
  parts: readonly Part[],
): number {
  let at = writeHeader(buffer, start, ARRAY, parts.length);
  for (const part of parts) {
    at = writeHeader(buffer, at, BULK, part.length);
    if (typeof part === "string") {
      for (let i = 0; i < part.length; i++) buffer[at + i] = part.charCodeAt(i);
    } else buffer.set(part, at);
    at = writeLineEnd(buffer, at + part.length);
  }
  return at;
}

/** Writes the line that begins an array or a bulk string; returns the place behind it. */
export function writeHeader(
  buffer: Uint8Array,
  start: number,
  kind: number,
  value: number,
): number {
  buffer[start] = kind;
  return writeLineEnd(buffer, writeDecimal(buffer, start + 1, value));
}

/** The length of that line. */
export function headerBytes(value: number): number {
  return 1 + digitsOf(value) + LINE_END_BYTES;
}

function digitsOf(value: number): number {
  let digits = 1;
  for (let limit = 10; value >= limit; limit *= 10) digits++;
  return digits;
}

/** Writes a whole number that is not negative; returns the place behind it. */
export function writeDecimal(
  buffer: Uint8Array,
  start: number,
  value: number,
): number {
  const digits = digitsOf(value);
  let rest = value;
  for (let at = start + digits - 1; at >= start; at--) {
    buffer[at] = ZERO + rest % 10;
    rest = Math.floor(rest / 10);
  }
  return start + digits;
}

export function writeLineEnd(buffer: Uint8Array, at: number): number {
  buffer[at] = CR;
  buffer[at + 1] = LF;
  return at + LINE_END_BYTES;
}

/** A message as bytes of its own. */
export function frameOf(parts: readonly Part[]): Uint8Array<ArrayBuffer> {
  const buffer = new Uint8Array(frameBytesMax(parts));
  return buffer.subarray(0, writeFrame(buffer, 0, parts));
}

/** An argument of a command: a byte string, a number, or bytes that are not copied. */
export type RespArgument = ByteString | number | bigint | Uint8Array | Pieces;

/** A command in pieces, among which are the bytes of its arguments themselves. */
export function commandPieces(args: readonly RespArgument[]): Uint8Array[] {
  const pieces: Uint8Array[] = [];
  let text = `*${args.length}\r\n`;
  for (const arg of args) {
    if (typeof arg === "object") {
      const own = arg instanceof Uint8Array ? [arg] : arg;
      pieces.push(toBytes(`${text}$${lengthOf(own)}\r\n`));
      for (const piece of own) pieces.push(piece);
      text = "\r\n";
    } else {
      const word = String(arg);
      text += `$${word.length}\r\n${word}\r\n`;
    }
  }
  pieces.push(toBytes(text));
  return pieces;
}
