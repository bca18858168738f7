/** The arguments and replies of the library's calls. */

import { Buffer } from "node:buffer";
import { inspect } from "node:util";
import type { Part } from "../../src/base/resp/encoder.ts";
import { type Strings, textAt, utf8At } from "../../src/base/resp/values.ts";
import { invalid, ReplyError } from "../../src/sharing/errors.ts";

const error = (bytes: Uint8Array, start: number, end: number): ReplyError =>
  new ReplyError(utf8At(bytes, start, end));

const bufferAt = (bytes: Uint8Array, start: number, end: number): Uint8Array =>
  Buffer.from(bytes.subarray(start, end));

/** What is not UTF-8 stays bytes: an error would lose a value that the command has removed. */
export const AS_TEXT: Strings<string | Uint8Array | Error> = {
  text: (bytes, start, end) =>
    textAt(bytes, start, end) ?? bufferAt(bytes, start, end),
  error,
};
export const AS_BYTES: Strings<Uint8Array | Error> = { text: bufferAt, error };

/** Longer text is copied faster by `Buffer`. */
const SHORT_TEXT = 64;

function isShortAscii(text: string): boolean {
  if (text.length > SHORT_TEXT) return false;
  for (let i = 0; i < text.length; i++) {
    if (text.charCodeAt(i) > 0x7f) return false;
  }
  return true;
}

/** A value as an error message shows it. */
export function shown(value: unknown): string {
  return inspect(value, { depth: 0, maxArrayLength: 3, maxStringLength: 40 });
}

/** A call may wait before it is sent, or be sent again, while the application refills its array. */
function copyOf(view: ArrayBufferView): Uint8Array {
  let bytes: Uint8Array;
  try {
    bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  } catch {
    throw invalid("the buffer of a typed array is detached");
  }
  return Buffer.from(bytes);
}

/** The bytes that an argument has now. Throws a `TypeError` if it is none. */
export function partOf(arg: unknown): Part {
  if (typeof arg === "string") {
    if (isShortAscii(arg)) return arg;
    if (arg.isWellFormed()) return Buffer.from(arg);
    throw invalid(
      `${
        shown(arg)
      } has a lone surrogate, which UTF-8 cannot encode: use toWellFormed(), or pass a Buffer`,
    );
  }
  if (typeof arg === "number" || typeof arg === "bigint") return String(arg);
  if (ArrayBuffer.isView(arg)) return copyOf(arg);
  throw invalid(
    `an argument must be a string, a number or a typed array, not ${
      shown(arg)
    }`,
  );
}

/** The bytes of a command. Throws a `TypeError` if it is none. */
export function partsOf(command: unknown): Part[] {
  if (!Array.isArray(command) || command.length === 0) {
    throw invalid("a command is a name, followed by its arguments");
  }
  const parts: Part[] = [];
  for (const arg of command) parts.push(partOf(arg));
  return parts;
}
