/**
 * Hashes field by field, for readers that do not know Redis 7.4's forms of a hash with
 * expiries: as RDB_HASH, which has none, or as Valkey's type, in which each value is
 * followed by its Unix time in milliseconds, or -1.
 *
 * Uses no walk, view or look-up that others share (see out.ts).
 */
import { integerAt } from "../../rewrite/out";
import { EXPIRY_STEP } from "./pack";
import { elementBytes, LP_END, LP_HEADER_BYTES } from "../../structures/listpack";
import { putElement } from "../../rdb/encode";
import { put64Bits, putLength } from "../../rdb/out";

const NO_EXPIRY: i64 = -1;

/** Writes an expiry (0: none) as Valkey's type has it. */
export function putExpiry(whenMs: i64): void {
  put64Bits(<u64>(whenMs == 0 ? NO_EXPIRY : whenMs));
}

/** Writes a listpack with expiries. */
export function encodePairs(lp: u32, hasExpiries: bool): void {
  const first = lp + LP_HEADER_BYTES;
  let elements: u32 = 0;
  for (let p = first; load<u8>(p) != LP_END; p += elementBytes(p)) elements++;
  putLength(elements / EXPIRY_STEP);
  elements = 0;
  for (let p = first; load<u8>(p) != LP_END; p += elementBytes(p)) {
    if (++elements % EXPIRY_STEP != 0) putElement(p);
    else if (hasExpiries) putExpiry(integerAt(p));
  }
}
