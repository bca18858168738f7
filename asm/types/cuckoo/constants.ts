/** The type tag, the limits, and the results of the primitives. */
export { TYPE_CUCKOO } from "./tag";

/** The largest parameters of a filter, as in Redis. */
export const CUCKOO_BUCKET_SIZE_MAX: u32 = 255;
export const CUCKOO_ITERATIONS_MAX: u32 = 65535;
export const CUCKOO_EXPANSION_MAX: u32 = 32768;
export const CUCKOO_SUB_FILTERS_MAX: u32 = 65535;

/** The length of the header of a dump (header.ts). */
export const CUCKOO_HEADER_BYTES: u32 = 38;

/** There was nothing to do: the item to add was present, or the item to delete absent. */
export const CUCKOO_UNCHANGED: i32 = 0;
export const CUCKOO_DONE: i32 = 1;
export const CUCKOO_NO_MEMORY: i32 = -1;
/** The filter would exceed the given size, or a sub-filter the largest possible one. */
export const CUCKOO_TOO_LARGE: i32 = -2;
/** There is no slot for the item, and the filter cannot have another sub-filter. */
export const CUCKOO_FULL: i32 = -3;
/** A header has impossible parameters, or a chunk does not lie within a sub-filter. */
export const CUCKOO_INVALID: i32 = -4;
