/**
 * Byte strings: strings whose every character is one byte (0–255).
 *
 * Configuration arrives as bytes (a file, a client's argument, a command line)
 * and Redis never asks whether they are valid UTF-8. Keeping them as byte
 * strings keeps every byte, and still allows string operations.
 *
 * This is the only place where bytes become text. Names stay bytes.
 */

declare const encoding: unique symbol;

/**
 * A string of bytes. A literal or a plain `string` is assignable to it and to
 * {@linkcode Text}, but neither of the two is assignable to the other ("flavored" types).
 */
export type ByteString = string & { readonly [encoding]?: "bytes" };

/** A string of Unicode characters. */
export type Text = string & { readonly [encoding]?: "text" };

/** The arguments of a call are limited. */
const ARGUMENTS_MAX = 8192;

const encoder = new TextEncoder();
/** Without `ignoreBOM`, a decoder drops a leading U+FEFF. */
const strictDecoder = new TextDecoder("utf-8", {
  fatal: true,
  ignoreBOM: true,
});
const lossyDecoder = new TextDecoder("utf-8", { ignoreBOM: true });

// deno-lint-ignore no-control-regex
const ASCII = /^[\x00-\x7f]*$/;

/** Bytes as a byte string. */
export function fromBytes(bytes: Uint8Array): ByteString {
  if (bytes.length === 1) return String.fromCharCode(bytes[0]);
  if (bytes.length <= ARGUMENTS_MAX) return textOf(bytes);
  let result = "";
  for (let start = 0; start < bytes.length; start += ARGUMENTS_MAX) {
    result += textOf(bytes.subarray(start, start + ARGUMENTS_MAX));
  }
  return result;
}

/** `apply` takes any list of numbers, and ten times less time than `...` does. */
const textOf = (codes: Uint8Array): string =>
  String.fromCharCode.apply(null, codes as unknown as number[]);

/** A byte string as bytes. */
export function toBytes(byteString: ByteString): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(byteString.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = byteString.charCodeAt(i);
  return bytes;
}

/** Text as a byte string of its UTF-8. */
export function fromText(text: Text): ByteString {
  return ASCII.test(text) ? text as string : fromBytes(encoder.encode(text));
}

/** Decodes UTF-8 without losing a byte. Returns undefined if the bytes are not valid UTF-8. */
export function decodeText(bytes: ByteString | Uint8Array): Text | undefined {
  if (typeof bytes === "string" && ASCII.test(bytes)) return bytes as string;
  try {
    return strictDecoder.decode(asArray(bytes));
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}

/** Bytes that `isUtf8` decodes at once: their text is of no use, so it should not be long. */
const CHECKED_BYTES = 16 * 1024;

/** Whether `decodeText` would accept the bytes. */
export function isUtf8(bytes: Uint8Array): boolean {
  for (let start = 0, end; start < bytes.length; start = end) {
    end = Math.min(start + CHECKED_BYTES, bytes.length);
    // Not within a character, which has three bytes behind its first at most.
    for (let i = 0; i < 3 && (bytes[end] & 0xc0) === 0x80; i++) end--;
    if (decodeText(bytes.subarray(start, end)) === undefined) return false;
  }
  return true;
}

/**
 * Decodes UTF-8 for people to read, as in a message. Invalid sequences become U+FFFD, so
 * the result must not be stored, compared or sent on: use {@linkcode decodeText} for that.
 */
export function toText(bytes: ByteString | Uint8Array): Text {
  if (typeof bytes === "string" && ASCII.test(bytes)) return bytes as string;
  return lossyDecoder.decode(asArray(bytes));
}

function asArray(bytes: ByteString | Uint8Array): Uint8Array {
  return typeof bytes === "string" ? toBytes(bytes) : bytes;
}

/** Removes ASCII white space at both ends. `trim` would also remove the byte A0. */
export function trimAscii(byteString: ByteString): ByteString {
  const isSpace = (at: number): boolean =>
    " \t\n\v\f\r".includes(byteString[at]);
  let start = 0;
  let end = byteString.length;
  while (start < end && isSpace(start)) start++;
  while (end > start && isSpace(end - 1)) end--;
  return byteString.slice(start, end);
}

/** Part of a byte string that C sees: everything before the first NUL. */
export function untilNul(byteString: string): string {
  const end = byteString.indexOf("\0");
  return end < 0 ? byteString : byteString.slice(0, end);
}

/** ASCII lower case, as C's `tolower` in the "C" locale. */
export function lowerCase(byteString: string): string {
  return byteString.replace(/[A-Z]+/g, (upper) => upper.toLowerCase());
}

/** ASCII upper case, as C's `toupper` in the "C" locale. */
export function upperCase(byteString: string): string {
  return byteString.replace(/[a-z]+/g, (lower) => lower.toUpperCase());
}

/** ASCII case-insensitive equality, as C's `strcasecmp`. */
export function equalsIgnoringCase(a: string, b: string): boolean {
  return a === b || lowerCase(a) === lowerCase(b);
}

/** The pieces, one behind another. */
export function concatenated(
  pieces: readonly Uint8Array[],
): Uint8Array<ArrayBuffer> {
  const bytes = pieces.reduce((sum, { length }) => sum + length, 0);
  const whole = new Uint8Array(bytes);
  let at = 0;
  for (const piece of pieces) {
    whole.set(piece, at);
    at += piece.length;
  }
  return whole;
}
