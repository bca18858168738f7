/**
 * Values as RDB. What Redis 7.0 has a form for is written so that it reads it:
 * small sets of strings as if they were tables. Hashes of which a field expires
 * take Redis 7.4's forms, and streams with what is new in them that of 8.8.
 *
 * Uses no walk, view or look-up that others share (see out.ts).
 */
import { putInteger, putString } from "./out";
import { entryOperations } from "../types/table";

/** The type an entry's value is written as. */
export function rdbTypeOf(entry: u32): u32 {
  return entryOperations(entry).rdbType(entry);
}

/** Writes an entry's value as `rdbTypeOf` or `typeFor` has said, without that type. */
export function encodeAs(entry: u32, rdbType: u32): void {
  entryOperations(entry).save(entry, rdbType);
}

/** An element of a listpack as a string of its own. */
export function putElement(p: u32): void {
  const mark = <u32>load<u8>(p);
  if (mark < 0x80) putInteger(<i64>mark);
  else if (mark < 0xc0) putString(p + 1, mark & 63);
  else if (mark < 0xe0) {
    const value = (mark & 31) << 8 | <u32>load<u8>(p, 1);
    putInteger(<i64>(<i32>(value << 19) >> 19));
  } else if (mark < 0xf0) {
    putString(p + 2, (mark & 15) << 8 | <u32>load<u8>(p, 1));
  } else if (mark == 0xf0) putString(p + 5, load<u32>(p, 1));
  else if (mark == 0xf1) putInteger(<i64>load<i16>(p, 1));
  else if (mark == 0xf2) {
    const value = <u32>load<u16>(p, 1) | <u32>load<u8>(p, 3) << 16;
    putInteger(<i64>(<i32>(value << 8) >> 8));
  } else if (mark == 0xf3) putInteger(<i64>load<i32>(p, 1));
  else putInteger(load<i64>(p, 1));
}
