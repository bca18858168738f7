/** The bounds of a query. docs/reference/search/queries.md states them. */

/** The query, and the values of its parameters. */
export const QUERY_BYTES_MAX = 4 * 1024 * 1024;
/** Words, tags, numbers and operators. */
export const QUERY_TOKENS_MAX = 128 * 1024;
/** Levels of parentheses and operators. */
export const QUERY_DEPTH_MAX = 256;
/** The length of a prefix, suffix, infix, wildcard or fuzzy word. */
export const PATTERN_BYTES_MAX = 1024;
/** A shorter prefix, suffix or infix matches nothing, unless an option says otherwise. */
export const AFFIX_BYTES_MIN = 2;
/** The words of an unspaced query that are recognized as one synonym. */
export const SYNONYM_WORDS_MAX = 16;
