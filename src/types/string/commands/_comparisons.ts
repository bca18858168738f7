/** Comparing a string with an argument: IFEQ and its kin. */

import type { Call } from "../../../framework/call.ts";
import { IFDEQ, IFEQ, IFNE } from "./_expiry_options.ts";

const DIGEST_DIGITS = 16;

/** XXH3 of the string an entry holds, as hexadecimal digits. */
export function digestOf(call: Call, entry: number): string {
  const digest = BigInt.asUintN(64, call.x.stringDigest(entry));
  return digest.toString(16).padStart(DIGEST_DIGITS, "0");
}

/**
 * Whether the string an entry holds is to an argument as one of COMPARISONS
 * wants; undefined if the argument is no digest, and an error has been replied.
 */
export function compareString(
  call: Call,
  entry: number,
  bits: number,
  index: number,
): boolean | undefined {
  const { x } = call;
  if ((bits & (IFEQ | IFNE)) !== 0) {
    const isEqual = x.stringIs(entry, x.argPtr(index), x.argLength(index));
    return (isEqual !== 0) === ((bits & IFEQ) !== 0);
  }
  if (call.argLength(index) !== DIGEST_DIGITS) {
    return call.refuse("ERR must be exactly 16 hexadecimal characters");
  }
  const isEqual = call.argIs(index, digestOf(call, entry));
  return isEqual === ((bits & IFDEQ) !== 0);
}
