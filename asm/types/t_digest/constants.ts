/** The type tag, limits, and the results of the primitives. After a negative result nothing has changed. */
export { TYPE_T_DIGEST } from "./tag";

/** The largest compression. A command may have to sort six times as many centroids. */
export const T_DIGEST_COMPRESSION_MAX: u32 = 100000;

export const T_DIGEST_DONE: i32 = 0;
export const T_DIGEST_NO_MEMORY: i32 = -1;
export const T_DIGEST_NOT_A_NUMBER: i32 = -2;
export const T_DIGEST_INFINITE: i32 = -3;
/** The digest would have more observations than it can count. */
export const T_DIGEST_OVERFLOW: i32 = -4;
