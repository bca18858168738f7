/** Long lists of small integers as text. `join` makes a string of each, which takes five times as long. */

import { latin1FromBytes } from "./latin1.ts";
import { writeDecimal } from "./resp/encoder.ts";

/** The digits of a 32-bit integer, and a separator. */
const INTEGER_BYTES_MAX = 11;
/** Fewer are not worth the call that makes a string of bytes. */
const COUNT_MIN = 8;

const bytes = new Uint8Array(16 * 1024);

/** `values.join(separator)` for 32-bit integers that are not negative, and one character. */
export function joinIntegers(
  values: readonly number[],
  separator: string,
): string {
  const { length } = values;
  if (length < COUNT_MIN || length * INTEGER_BYTES_MAX > bytes.length) {
    return values.join(separator);
  }
  let at = 0;
  for (const value of values) {
    at = writeDecimal(bytes, at, value);
    bytes[at++] = separator.charCodeAt(0);
  }
  return latin1FromBytes(bytes, 0, at - 1);
}
