/** The limits of queries over several series (docs/reference/time-series.md). */

/** The values in all expressions of one filter. */
export const FILTER_VALUES_MAX = 1_000_000;
/** The names after `SELECTED_LABELS`, as in Redis. */
export const SELECTED_LABELS_MAX = 50;
/** The timestamps and values that a node holds for one query with `GROUPBY` or `EMPTY`, or in a cluster. */
export const COLLECTED_BYTES_MAX = 256 * 1024 * 1024;
