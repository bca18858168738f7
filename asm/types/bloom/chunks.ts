/** Finding the chunks of a dump (rewrite/load_chunk.ts) in the bit arrays. */
import { bitsOf, Filter, nextOf } from "./layout";

/** Bytes from the place that `locate` has returned to the end of its bit array. */
export let locatedBytes: u32 = 0;

/** The place of the byte at an offset; 0 if the filter has no such byte. */
export function locate(filter: Filter, offset: u64): u64 {
  for (let sub = filter.oldest; sub; sub = nextOf(sub)) {
    if (offset < <u64>sub.bytes) {
      locatedBytes = sub.bytes - <u32>offset;
      return bitsOf(filter, sub) + offset;
    }
    offset -= <u64>sub.bytes;
  }
  locatedBytes = 0;
  return 0;
}
