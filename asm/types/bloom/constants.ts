/** The type tag, and the results of the primitives. After a negative result nothing has changed. */
export { TYPE_BLOOM } from "./tag";

/** The item was in the filter, or is a false positive. */
export const BLOOM_PRESENT: i32 = 0;
export const BLOOM_DONE: i32 = 1;
export const BLOOM_NO_MEMORY: i32 = -1;
/** The filter would exceed the given size, or a bit array the largest possible one. */
export const BLOOM_TOO_LARGE: i32 = -2;
/** A filter that does not scale has reached its capacity. */
export const BLOOM_FULL: i32 = -3;
/** No sub-filter has such parameters: its error rate or capacity would be zero. */
export const BLOOM_IMPOSSIBLE: i32 = -4;
/** The header of a dump is corrupt. */
export const BLOOM_BAD_HEADER: i32 = -5;
/** A chunk starts outside the bit arrays. */
export const BLOOM_BAD_OFFSET: i32 = -6;
/** A chunk crosses the end of a bit array. */
export const BLOOM_CHUNK_TOO_LONG: i32 = -7;
