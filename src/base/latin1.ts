/** Bytes as byte strings and back, quickly: V8 keeps such text at one byte a character. */

import { Buffer } from "node:buffer";
import type { ByteString } from "./byte_string.ts";
import { pooledBytes } from "./byte_pool.ts";

/** Up to here it is faster to go through the bytes than to call out of JavaScript. */
const READ_BYTES_MAX = 15;
/** The same for writing. */
const WRITE_BYTES_MAX = 96;

/** `Buffer` encodes Latin-1 natively on Node.js, and in JavaScript on Deno. */
const HAS_NATIVE_ENCODER = !("Deno" in globalThis);

const { fromCharCode } = String;
const encoder = new TextEncoder();

/** `toString` takes no offsets beyond 2 GiB on Deno, where the core's memory goes on. */
type Slicer = Buffer & { latin1Slice(start: number, end: number): string };

/** All of the buffer that was last read from: mostly the core's memory. */
let buffer = Buffer.alloc(0) as Slicer;

/** Lets go of that buffer, whose server has ended. */
export function forgetLatin1Buffer(): void {
  buffer = Buffer.alloc(0) as Slicer;
}

/** Text of the bytes `start` to `end` (exclusive). */
export function latin1FromBytes(
  bytes: Uint8Array,
  start = 0,
  end = bytes.length,
): ByteString {
  if (end - start > READ_BYTES_MAX) {
    if (buffer.buffer !== bytes.buffer) {
      buffer = Buffer.from(bytes.buffer) as Slicer;
    }
    const { byteOffset } = bytes;
    return buffer.latin1Slice(byteOffset + start, byteOffset + end);
  }
  // Characters that are joined one by one would be copied again and again.
  let text = "";
  let i = start;
  for (; i + 4 <= end; i += 4) {
    text += fromCharCode(bytes[i], bytes[i + 1], bytes[i + 2], bytes[i + 3]);
  }
  switch (end - i) {
    case 1:
      return text + fromCharCode(bytes[i]);
    case 2:
      return text + fromCharCode(bytes[i], bytes[i + 1]);
    case 3:
      return text + fromCharCode(bytes[i], bytes[i + 1], bytes[i + 2]);
  }
  return text;
}

/** Writes the bytes of a byte string at `offset`; there must be room. */
export function writeLatin1(
  text: ByteString,
  target: Uint8Array,
  offset: number,
): void {
  const { length } = text;
  if (length <= WRITE_BYTES_MAX) {
    for (let i = 0; i < length; i++) target[offset + i] = text.charCodeAt(i);
  } else if (HAS_NATIVE_ENCODER) {
    Buffer.from(target.buffer, target.byteOffset + offset, length)
      .write(text, "latin1");
  } else writeLong(text, target.subarray(offset, offset + length));
}

/** Text whose UTF-8 is no longer than itself is ASCII, which the UTF-8 encoder copies quickly. */
function writeLong(text: string, target: Uint8Array): void {
  const { length } = text;
  if (encoder.encodeInto(text, target).read === length) return;
  for (let i = 0; i < length; i++) target[i] = text.charCodeAt(i);
}

/** The bytes of a byte string, in an array of {@linkcode pooledBytes}. */
export function pooledLatin1(text: ByteString): Uint8Array {
  const bytes = pooledBytes(text.length);
  writeLatin1(text, bytes, 0);
  return bytes;
}

/** Whether bytes are those of a text. Keys differ at their ends, if at all. */
export function isTextAt(
  text: string,
  bytes: Uint8Array,
  start: number,
  length: number,
): boolean {
  if (text.length !== length) return false;
  for (let i = length - 1; i >= 0; i--) {
    if (text.charCodeAt(i) !== bytes[start + i]) return false;
  }
  return true;
}
