/** The type tag, and the numbers that the primitives share with the handlers. */
export { TYPE_TIME_SERIES } from "./tag";

/** Results of adding a sample. After the last three, nothing has changed. */
export const TS_APPENDED: u32 = 0;
export const TS_UPSERTED: u32 = 1;
export const TS_IGNORED: u32 = 2;
export const TS_TOO_OLD: u32 = 3;
export const TS_DUPLICATE: u32 = 4;

/** Duplicate policies, numbered as in RDB. A series with none follows `ts-duplicate-policy`. */
export const TS_POLICY_NONE: u32 = 0;
export const TS_POLICY_BLOCK: u32 = 1;
export const TS_POLICY_LAST: u32 = 2;
export const TS_POLICY_FIRST: u32 = 3;
export const TS_POLICY_MIN: u32 = 4;
export const TS_POLICY_MAX: u32 = 5;
export const TS_POLICY_SUM: u32 = 6;

/** Aggregators, numbered as in RDB. */
export const TS_MIN: u32 = 1;
export const TS_MAX: u32 = 2;
export const TS_SUM: u32 = 3;
export const TS_AVG: u32 = 4;
export const TS_COUNT: u32 = 5;
export const TS_FIRST: u32 = 6;
export const TS_LAST: u32 = 7;
export const TS_RANGE: u32 = 8;
export const TS_STD_P: u32 = 9;
export const TS_STD_S: u32 = 10;
export const TS_VAR_P: u32 = 11;
export const TS_VAR_S: u32 = 12;
export const TS_TWA: u32 = 13;
export const TS_COUNT_NAN: u32 = 14;
export const TS_COUNT_ALL: u32 = 15;

/** The range of `CHUNK_SIZE`. */
export const TS_CHUNK_BYTES_MIN: u32 = 48;
export const TS_CHUNK_BYTES_MAX: u32 = 1048576;
/** The most compaction rules of one series. */
export const TS_RULES_MAX: u32 = 1024;
/** The most aggregators, timestamps of `FILTER_BY_TS`, and values for empty buckets in a query. */
export const TS_AGGREGATORS_MAX: u32 = 16;
export const TS_FILTER_TIMESTAMPS_MAX: u32 = 1024;
export const TS_EMPTY_VALUES_MAX: u32 = 4194304;
