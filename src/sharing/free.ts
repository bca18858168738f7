/** Frees the copies of long replies, for which the garbage collector would be too late. */

import { concatenated } from "../base/byte_string.ts";

const LONG_BYTES = 256 * 1024;

/** Nothing else may refer to the buffer of these bytes. */
export function freeIfLong(bytes: Uint8Array): void {
  if (bytes.length >= LONG_BYTES) (bytes.buffer as ArrayBuffer).transfer(0);
}

/** Empties a list of such pieces, and returns their bytes as one. */
export function takeJoined(list: Uint8Array[]): Uint8Array {
  const pieces = list.splice(0);
  if (pieces.length === 1) return pieces[0];
  const whole = concatenated(pieces);
  pieces.forEach(freeIfLong);
  return whole;
}
