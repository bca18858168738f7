/**
 * Byte strings as JavaScript strings whose characters are the bytes. That is
 * how Lua's strings are held: V8 keeps such text at one byte a character,
 * joins it without copying, and hashes it once.
 */

import { writeLatin1 } from "../../base/latin1.ts";

export { latin1FromBytes, writeLatin1 } from "../../base/latin1.ts";

/** The bytes of the text, as a new array. */
export function bytesFromLatin1(text: string): Uint8Array {
  const bytes = new Uint8Array(text.length);
  writeLatin1(text, bytes, 0);
  return bytes;
}

/** V8's own copy of a text: two of them are compared by their addresses. */
export function interned(text: string): string {
  const names = Object.create(null);
  names[text] = true;
  return Object.keys(names)[0];
}
