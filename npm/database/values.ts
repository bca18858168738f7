/** The arguments and replies of the library's calls. */

import { Buffer } from "node:buffer";
import { inspect } from "node:util";
import { asBuffer } from "../../src/base/newer_builtins.ts";
import type { Part } from "../../src/base/resp/encoder.ts";
import { type Strings, utf8At } from "../../src/base/resp/values.ts";
import { invalid, ReplyError } from "../../src/sharing/errors.ts";

const error = (bytes: Uint8Array, start: number, end: number): ReplyError =>
  new ReplyError(utf8At(bytes, start, end));

export const AS_TEXT: Strings<string | Error> = { text: utf8At, error };
export const AS_BYTES: Strings<Uint8Array | Error> = {
  text: (bytes, start, end) =>
    Buffer.from(asBuffer(bytes).subarray(start, end)),
  error,
};

/** Longer text is copied faster by `Buffer`. */
const SHORT_TEXT = 64;

function isShortAscii(text: string): boolean {
  if (text.length > SHORT_TEXT) return false;
  for (let i = 0; i < text.length; i++) {
    if (text.charCodeAt(i) > 0x7f) return false;
  }
  return true;
}

function partOf(arg: unknown): Part {
  if (typeof arg === "string") {
    return isShortAscii(arg) ? arg : Buffer.from(arg);
  }
  if (typeof arg === "number" || typeof arg === "bigint") return String(arg);
  if (ArrayBuffer.isView(arg)) {
    return new Uint8Array(arg.buffer, arg.byteOffset, arg.byteLength);
  }
  throw invalid(
    `an argument must be a string, a number or a typed array, not ${
      inspect(arg, { depth: 0, maxArrayLength: 3, maxStringLength: 40 })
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
