/** The type tag, limits, and the results of the primitives. */
export { TYPE_TOP_K } from "./tag";

/** The largest `k`. An addition may search the whole heap. */
export const TOP_K_ITEMS_MAX: u32 = 1000000;
/** The most rows. An addition hashes the item for each. */
export const TOP_K_DEPTH_MAX: u32 = 1000;
/** The most buckets of a new sketch with the memory engine, 256 MiB, and of any. */
export const TOP_K_BUCKETS_MAX: u32 = 1 << 25;
export const TOP_K_PAGED_BUCKETS_MAX: u32 = 0x1f000000;

/** Results of an addition. Any other is the address of the item that it expelled. */
export const TOP_K_NONE_EXPELLED: u32 = 0;
/** Nothing has changed. */
export const TOP_K_NO_MEMORY: u32 = 1;
