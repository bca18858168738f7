/** Messages of a link as bytes: see frame_reader.ts. */

/** Bytes of `*` or `$`, the longest length, and the end of the line. */
const HEADER_BYTES_MAX = 13;

/** `*` and `$`, which begin an array and a bulk string. */
export const ARRAY = 0x2a;
export const BULK = 0x24;
const ZERO = 0x30;
const RETURN = 13;
const NEW_LINE = 10;

/** Part of a message: a byte string, or bytes. */
export type Part = string | Uint8Array;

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
  let digits = 1;
  for (let rest = value; rest >= 10; rest = Math.floor(rest / 10)) digits++;
  let rest = value;
  for (let at = start + digits; at > start; at--) {
    buffer[at] = ZERO + rest % 10;
    rest = Math.floor(rest / 10);
  }
  return writeLineEnd(buffer, start + digits + 1);
}

export function writeLineEnd(buffer: Uint8Array, at: number): number {
  buffer[at] = RETURN;
  buffer[at + 1] = NEW_LINE;
  return at + 2;
}

/** A message as bytes of its own. */
export function frameOf(parts: readonly Part[]): Uint8Array {
  const buffer = new Uint8Array(frameBytesMax(parts));
  return buffer.subarray(0, writeFrame(buffer, 0, parts));
}
