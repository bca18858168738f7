/**
 * Hashes field by field, for readers that do not know Redis 7.4's forms of a hash with
 * expiries: as RDB_HASH, which has none, or as Valkey's type, in which each value is
 * followed by its Unix time in milliseconds, or -1.
 *
 * Uses no walk, view or look-up that others share (see out.ts).
 */
import { EXPIRY_STEP } from "./pack";
import { elementBytes, LP_HEADER_BYTES } from "../../structures/listpack";
import { putElement } from "../../rdb/encode";
import { put64Bits, putLength } from "../../rdb/out";

const LISTPACK_END: u8 = 0xff;
const NO_EXPIRY: i64 = -1;

/** Writes an expiry (0: none) as Valkey's type has it. */
export function putExpiry(whenMs: i64): void {
  put64Bits(<u64>(whenMs == 0 ? NO_EXPIRY : whenMs));
}

/** Writes a listpack with expiries. */
export function encodePairs(lp: u32, hasExpiries: bool): void {
  const first = lp + LP_HEADER_BYTES;
  let elements: u32 = 0;
  for (let p = first; load<u8>(p) != LISTPACK_END; p += elementBytes(p)) elements++;
  putLength(elements / EXPIRY_STEP);
  elements = 0;
  for (let p = first; load<u8>(p) != LISTPACK_END; p += elementBytes(p)) {
    if (++elements % EXPIRY_STEP != 0) putElement(p);
    else if (hasExpiries) putExpiry(unsignedAt(p));
  }
}

/** The value of a listpack element that is an integer and not negative. */
function unsignedAt(p: u32): i64 {
  const mark = <u32>load<u8>(p);
  if (mark < 0x80) return <i64>mark;
  if (mark < 0xe0) return <i64>((mark & 31) << 8 | <u32>load<u8>(p, 1));
  if (mark == 0xf1) return <i64>load<u16>(p, 1);
  if (mark == 0xf2) return <i64>(load<u32>(p) >> 8);
  return mark == 0xf3 ? <i64>load<u32>(p, 1) : load<i64>(p, 1);
}
