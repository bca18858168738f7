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
    return isShortAscii(arg) ? arg : Buffer.from(arg);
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
