/** Numbers in field values and in the parameters of queries. */

import { DECIMAL } from "../model/arguments.ts";

const INFINITY = /^[+-]?inf(?:inity)?$/i;

/** Parses a decimal number or an infinity. Overflow is refused, as in Redis. */
export function parseNumber(text: string): number | undefined {
  if (DECIMAL.test(text)) {
    const value = Number(text);
    return Number.isFinite(value) ? value : undefined;
  }
  if (!INFINITY.test(text)) return undefined;
  return text[0] === "-" ? -Infinity : Infinity;
}
