/** The cursor and the options of SCAN, SSCAN, HSCAN and ZSCAN. */

import { needRounded, roundedInteger } from "./integers.ts";
import type { Call } from "./call.ts";
import * as errors from "./errors.ts";

/** Flags of `readScanOptions`: TYPE is an option (SCAN). */
export const SCAN_TYPE = 1;
/** NOVALUES is an option (HSCAN). */
export const SCAN_NOVALUES = 2;
/** SLOT is an option (CLUSTERSCAN). */
export const SCAN_IN_SLOT = 4;
/** NOSCORES is an option (ZSCAN), as in Valkey. */
export const SCAN_NOSCORES = 8;

/** Bits of a cursor over a collection: a bucket or a hash, and a mark for paged values. */
export const ELEMENT_CURSOR_BITS = 33;

/** Options that leave out half of what is found. */
const BARE = [
  { word: "novalues", flag: SCAN_NOVALUES, command: "HSCAN" },
  { word: "noscores", flag: SCAN_NOSCORES, command: "ZSCAN" },
] as const;

const UINT64_MAX = 0xffffffffffffffffn;
const INT64_MAX = UINT64_MAX >> 1n;

/** Elements a call aims at when it does not say. */
const SCAN_COUNT = 10;

/** Options behind the cursor. */
export interface ScanOptions {
  /** Argument with the pattern, 0 for none. */
  pattern: number;
  /** At least 1. */
  count: number;
  /** Argument with the name of a type, 0 for none. */
  type: number;
  /** Names or members alone, without what belongs to them. */
  isBare: boolean;
  /** Argument with a slot, 0 for none. */
  slot: number;
}

/**
 * The cursor at an argument, as Redis reads it: a plain negative number is
 * refused, all else is C's strtoull. Only its low 32 bits ever name a bucket.
 * Replies with an error and returns undefined if it is none.
 */
export function readScanCursor(
  call: Call,
  index: number,
  bits = 32,
): number | undefined {
  const plain = roundedInteger(call, index);
  if (plain !== undefined && plain >= 0 && plain <= 0xffffffff) return plain;
  const text = call.argPrinted(index);
  const parts = /^[\t-\r ]*([+-]?)(?=[0-9])0*([0-9]{0,20})$/.exec(text);
  const value = BigInt(parts?.[2] || 0);
  const isNegative = /^-[1-9]/.test(text) && value <= INT64_MAX + 1n;
  if (parts === null || value > UINT64_MAX || isNegative) {
    return call.refuse("ERR invalid cursor");
  }
  return Number(BigInt.asUintN(bits, parts[1] === "-" ? -value : value));
}

/**
 * The options from an argument on; `flags` (SCAN_*) says which there are besides
 * MATCH and COUNT. Replies with an error and returns undefined if they are wrong.
 */
export function readScanOptions(
  call: Call,
  firstIndex: number,
  flags: number,
): ScanOptions | undefined {
  const options = {
    pattern: 0,
    count: SCAN_COUNT,
    type: 0,
    isBare: false,
    slot: 0,
  };
  let index = firstIndex;
  while (index < call.argc) {
    const value = index + 1;
    const hasValue = value < call.argc;
    if (hasValue && call.argIs(index, "count")) {
      const count = needRounded(call, value);
      if (count === undefined) return undefined;
      if (count < 1) return call.refuse(errors.SYNTAX);
      options.count = count;
    } else if (hasValue && call.argIs(index, "match")) {
      options.pattern = call.argIs(value, "*") ? 0 : value;
    } else if (
      hasValue && (flags & SCAN_TYPE) !== 0 && call.argIs(index, "type")
    ) {
      options.type = value;
    } else if (
      hasValue && (flags & SCAN_IN_SLOT) !== 0 && call.argIs(index, "slot")
    ) {
      if (options.slot !== 0) {
        return call.refuse("ERR SLOT option can only be specified once");
      }
      options.slot = value;
    } else {
      const only = BARE.find(({ word }) => call.argIs(index, word));
      if (only === undefined) return call.refuse(errors.SYNTAX);
      const { flag, command } = only;
      if ((flags & flag) === 0) {
        const word = only.word.toUpperCase();
        return call.refuse(`ERR ${word} option can only be used in ${command}`);
      }
      options.isBare = true;
      index++;
      continue;
    }
    index += 2;
  }
  return options;
}
