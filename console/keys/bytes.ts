/**
 * Names and values as people see them. Text is shown as it is; bytes that are no
 * text, or that would hide something, as `\x` and two digits, as redis-cli does.
 */

import { encodeText, type Reply } from "../resp.ts";

/** A value as text for a field, which only knows `\n` as the end of a line. */
export interface Shown {
  readonly text: string;
  /** Escaped text has to be read by {@linkcode readEscaped} again. */
  readonly isEscaped: boolean;
  /** Whether the value's lines end with `\r\n`. */
  readonly hasReturns?: boolean;
}

const encoder = new TextEncoder();
const strictDecoder = new TextDecoder("utf-8", {
  fatal: true,
  ignoreBOM: true,
});

/** Control characters but tabs and ends of lines, and those that turn or hide text. */
const UNSAFE =
  // deno-lint-ignore no-control-regex
  /[\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff\ufff9-\ufffb]/;

/** The bytes of a reply that is a string of some kind. */
export function toBytes(reply: Reply): Uint8Array {
  return reply instanceof Uint8Array ? reply : encodeText(String(reply));
}

/** Text that the server itself wrote: names of types, fields of INFO. */
export function toText(reply: Reply): string {
  return reply instanceof Uint8Array
    ? new TextDecoder().decode(reply)
    : String(reply);
}

/** Bytes as text that hides nothing. */
export function showBytes(bytes: Uint8Array): Shown {
  const text = decodeStrictly(bytes);
  if (text !== undefined && !UNSAFE.test(text)) {
    if (!text.includes("\r")) return { text, isEscaped: false };
    const lines = text.split("\r\n");
    if (!lines.some((line) => /[\r\n]/.test(line))) {
      return { text: lines.join("\n"), isEscaped: false, hasReturns: true };
    }
  }
  return { text: escapeBytes(bytes), isEscaped: true };
}

/** One line for lists: ends of lines and tabs as signs, a long text cut off. */
export function showInLine(bytes: Uint8Array, lengthMax = 200): string {
  const isLong = bytes.length > lengthMax;
  const { text } = showBytes(
    isLong ? wholeCharacters(bytes, lengthMax) : bytes,
  );
  const line = text.replaceAll("\n", "⏎").replaceAll("\t", "⇥");
  return isLong ? `${line}…` : line;
}

/** The beginning of bytes, without half a character or end of line at its end. */
export function wholeCharacters(
  bytes: Uint8Array,
  lengthMax: number,
): Uint8Array {
  let end = Math.min(bytes.length, lengthMax);
  if (end === bytes.length) return bytes;
  if (bytes[end] === 0x0a && bytes[end - 1] === 0x0d) end--;
  for (let steps = 0; steps < 3 && (bytes[end] & 0xc0) === 0x80; steps++) end--;
  return bytes.subarray(0, end);
}

/** The bytes that text typed into a field stands for. */
export function readShown(
  { text, isEscaped, hasReturns }: Shown,
): Uint8Array {
  if (isEscaped) return readEscaped(text);
  return encoder.encode(hasReturns ? text.replaceAll("\n", "\r\n") : text);
}

/** Printable ASCII as it is, all else as an escape that {@linkcode readEscaped} reads. */
export function escapeBytes(bytes: Uint8Array): string {
  const parts: string[] = [];
  for (const byte of bytes) {
    if (byte === 0x5c) parts.push("\\\\");
    else if (byte >= 0x20 && byte < 0x7f) parts.push(String.fromCharCode(byte));
    else parts.push(`\\x${byte.toString(16).padStart(2, "0")}`);
  }
  return parts.join("");
}

/** Text whose control characters and hidden characters are escaped as in JSON. */
export function escapeHidden(text: string): string {
  return text.replace(
    new RegExp(UNSAFE, "g"),
    (hidden) => `\\u${hidden.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

/** Two digits for each byte. */
export function toHex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(
    "",
  );
}

/** Reads `\xNN`, `\n`, `\r`, `\t` and `\\`; a backslash before anything else is itself. */
export function readEscaped(text: string): Uint8Array {
  const bytes: number[] = [];
  const escape = /\\x([0-9a-fA-F]{2})|\\([nrt\\])|[^\\]+|\\/g;
  for (const [part, hex, letter] of text.matchAll(escape)) {
    if (hex !== undefined) bytes.push(parseInt(hex, 16));
    else if (letter !== undefined) {
      bytes.push({ n: 10, r: 13, t: 9 }[letter] ?? 0x5c);
    } else for (const byte of encoder.encode(part)) bytes.push(byte);
  }
  return new Uint8Array(bytes);
}

/** Order of bytes, as of memcmp. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    if (a[i] !== b[i]) return a[i] - b[i];
  }
  return a.length - b.length;
}

export function joinBytes(...parts: Uint8Array[]): Uint8Array {
  const joined = new Uint8Array(
    parts.reduce((sum, { length }) => sum + length, 0),
  );
  let offset = 0;
  for (const part of parts) {
    joined.set(part, offset);
    offset += part.length;
  }
  return joined;
}

function decodeStrictly(bytes: Uint8Array): string | undefined {
  try {
    return strictDecoder.decode(bytes);
  } catch {
    return undefined;
  }
}
