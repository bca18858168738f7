/** A guess at the keys of the commands that wait in a client's query buffer. */

import { ARRAY, BULK, LINE_END_BYTES, ZERO } from "../../base/resp/encoder.ts";

/** The place of an argument in a query. */
export interface Span {
  readonly start: number;
  readonly length: number;
}

/**
 * The first argument, which is usually a key, of up to `count` commands. It stops at
 * anything but a complete RESP array of bulk strings.
 */
export function firstArguments(query: Uint8Array, count: number): Span[] {
  const spans: Span[] = [];
  let at = 0;
  /** Reads a line of this type; its number, or -1. */
  const header = (type: number): number => {
    if (query[at] !== type) return -1;
    let number = 0;
    for (at++; query[at] >= ZERO && query[at] <= ZERO + 9; at++) {
      number = number * 10 + query[at] - ZERO;
    }
    at += LINE_END_BYTES;
    return number;
  };
  for (; count > 0; count--) {
    const argc = header(ARRAY);
    if (argc < 0) break;
    for (let index = 0; index < argc; index++) {
      const length = header(BULK);
      if (length < 0 || at + length > query.length) return spans;
      if (index === 1) spans.push({ start: at, length });
      at += length + LINE_END_BYTES;
    }
  }
  return spans;
}
