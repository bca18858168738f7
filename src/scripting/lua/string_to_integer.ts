/** C's `strtoul` on a 64-bit machine, for `tonumber` with a base. */

import { untilNul } from "../../base/byte_string.ts";

const PARTS = /^[ \t\n\v\f\r]*([+-]?)(\w+)[ \t\n\v\f\r]*$/;
const MAX = 2n ** 64n - 1n;

/** The number that the whole text is in that base, or `undefined`. */
export function stringToInteger(
  text: string,
  base: number,
): number | undefined {
  const parts = PARTS.exec(untilNul(text));
  if (parts === null) return undefined;
  let digits = parts[2].toLowerCase();
  if (base === 16 && /^0x[\da-f]/.test(digits)) digits = digits.slice(2);
  let value = 0n;
  for (const digit of digits) {
    const worth = parseInt(digit, 36);
    if (!(worth < base)) return undefined;
    if (value <= MAX) value = value * BigInt(base) + BigInt(worth);
  }
  if (value > MAX) return Number(MAX);
  return Number(parts[1] === "-" ? BigInt.asUintN(64, -value) : value);
}
