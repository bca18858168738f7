/** The type tag, the limits, and the results of the primitives. After a negative result nothing has changed. */
export { TYPE_COUNT_MIN } from "./tag";

/** The most counters of a new sketch with the memory engine, 500 MiB, and of any: the longest flat array. */
export const COUNT_MIN_COUNTERS_MAX: u32 = 125 << 20;
export const COUNT_MIN_PAGED_COUNTERS_MAX: u32 = 0x3ff80000;
/** The most rows, which bounds the time and the undo records that one item takes. */
export const COUNT_MIN_DEPTH_MAX: u32 = 65536;
/** The size of a counter in a sketch without a cell size. The limits above are in these units. */
export const COUNT_MIN_COUNTER_BYTES: u32 = 4;

/** The length of a term of `countMinMerge`, and the offset of its weight (merge.ts). */
export const COUNT_MIN_TERM_BYTES: u32 = 16;
export const COUNT_MIN_TERM_WEIGHT: u32 = 8;

export const COUNT_MIN_DONE: i32 = 0;
export const COUNT_MIN_NO_MEMORY: i32 = -1;
/** A counter or the total count would be negative or too large. */
export const COUNT_MIN_OVERFLOW: i32 = -2;
