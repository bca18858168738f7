/** The bounds of a document that is indexed. docs/reference/search/queries.md states them. */

/** The strings of all text, tag, numeric and geo fields. */
export const INDEXED_BYTES_MAX = 16 * 1024 * 1024;
/** Words with their stems and synonyms, tags, numbers and points. */
export const INDEXED_ITEMS_MAX = 1_000_000;
