/**
 * Chunks of a dump. An offset counts through the bit arrays as if they were laid end to
 * end, and a chunk lies within one of them. The iterator of a chunk is one more than the
 * offset of its end.
 */
import { bitsOf, Filter, nextOf } from "./layout";

/** The iterator of the header, which is also that of the first chunk's start. */
export const HEADER_ITERATOR: i64 = 1;

/** Bytes from the address that `locate` has returned to the end of its bit array. */
export let locatedBytes: u32 = 0;

/** The address of the byte at an offset; 0 if the filter has no such byte. */
export function locate(filter: Filter, offset: u64): u32 {
  for (let sub = filter.oldest; sub; sub = nextOf(sub)) {
    if (offset < <u64>sub.bytes) {
      locatedBytes = sub.bytes - <u32>offset;
      return bitsOf(sub) + <u32>offset;
    }
    offset -= <u64>sub.bytes;
  }
  locatedBytes = 0;
  return 0;
}
