/** Sizes in an RDB file before compression, for `DEBUG OBJECT`. */

import type { Call } from "../framework/call.ts";

/** The size of a string, which may be saved as an integer. */
export function stringSavedBytes(
  call: Call,
  ptr: number,
  length: number,
): number {
  const text = length <= 11 ? call.core.text(ptr, length) : "";
  if (/^(0|-?[1-9]\d*)$/.test(text)) {
    const value = Number(text);
    if (value === value << 24 >> 24) return 2;
    if (value === value << 16 >> 16) return 3;
    if (value === (value | 0)) return 5;
  }
  return lengthSavedBytes(length) + length;
}

/** The size of a length. */
export function lengthSavedBytes(length: number): number {
  if (length < 64) return 1;
  return length < 16384 ? 2 : 5;
}
