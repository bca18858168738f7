/** A guess at the keys of the commands that wait in a client's query buffer. */

import { ARRAY, BULK, LINE_END_BYTES, ZERO } from "../../base/resp/encoder.ts";

/** Takes the place of a command's first argument in a query, and whether the command is SET, SETEX or PSETEX. */
export type VisitKey = (start: number, length: number, isSet: boolean) => void;

const LOWER_CASE = 0x20;
const SET_NAMES = ["set", "setex", "psetex"];

/**
 * Visits the first argument, which is usually a key, of up to `count` commands. It stops at
 * anything but a complete RESP array of bulk strings.
 */
export function visitFirstArguments(
  query: Uint8Array,
  count: number,
  visit: VisitKey,
): void {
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
    let isSet = false;
    for (let index = 0; index < argc; index++) {
      const length = header(BULK);
      if (length < 0 || at + length > query.length) return;
      if (index === 0) isSet = isSetAt(query, at, length);
      else if (index === 1) visit(at, length, isSet);
      at += length + LINE_END_BYTES;
    }
  }
}

function isSetAt(query: Uint8Array, at: number, length: number): boolean {
  const name = SET_NAMES.find((each) => each.length === length) ?? "";
  let i = 0;
  while (
    i < name.length && (query[at + i] | LOWER_CASE) === name.charCodeAt(i)
  ) i++;
  return i > 0 && i === length;
}
