/** Bounds of JSON documents. Names carry their unit. */

/** Levels one JSON text may have, as in RedisJSON (serde_json: 128 levels are one too many). */
export const TEXT_DEPTH_MAX = 127;

/**
 * Levels of a whole document, which grows deeper when values are put into it:
 * far fewer than the stack has room for.
 */
export const DOCUMENT_DEPTH_MAX = 1000;

/** Elements of an array, and keys of an object: what V8's arrays and maps are sure to hold. */
export const ARRAY_LENGTH_MAX = 2 ** 25;
export const OBJECT_SIZE_MAX = 2 ** 23;

/** Elements of arrays within each other that are being read: V8's arrays hold twice as many. */
export const PENDING_VALUES_MAX = 2 ** 26;

/** Bytes of a string, as Redis's `proto-max-bulk-len` has it; V8 holds no more. */
export const STRING_LENGTH_MAX = 2 ** 29 - 25;

/** The longest text of a document, which a snapshot holds in one block. */
export const TEXT_BYTES_MAX = 2040 * 1024 * 1024;

/** The longest value with `FORMAT BSON`, which is BSON's customary limit. */
export const BSON_BYTES_MAX = 16 * 1024 * 1024;

/** The largest document that is packed, as a tree and as text. */
export const PACKED_BYTES_MAX = 64 * 1024 * 1024;
/** The default of `json-cache-size`. */
export const CACHE_BYTES = 32 * 1024 * 1024;
/** A byte of a tree takes at most so many in its text, as `\u0001` does. */
export const TEXT_BYTES_PER_BYTE = 6;
/** A byte of a text takes at most so many in its tree; `{},` comes closest. */
export const TREE_BYTES_PER_BYTE = 64;

/** Compiled paths that are remembered, and the longest text of one that is. */
export const CACHED_PATHS_MAX = 1024;
export const CACHED_PATH_LENGTH_MAX = 256;
/** Longest text of a path, and most levels of parentheses in its filters. */
export const PATH_LENGTH_MAX = 16 * 1024;
export const FILTER_DEPTH_MAX = 100;

/**
 * Places a command may look at, besides one for each two bytes of the documents
 * it is about: less than a second's work.
 */
export const PATH_STEPS_MAX = 2 ** 24;
/** Characters that are compared or counted in about the time of a step. */
export const CHARACTERS_A_STEP = 16;
/** Characters of replies that are written in about that time. */
export const TEXT_LENGTH_A_STEP = 8;
/** Places it may find, duplicates counted. */
export const PLACES_MAX = 2 ** 25;
/** Levels of documents that a path and its filters may be in at once: what the stack has room for. */
export const PATH_LEVELS_MAX = 2 * DOCUMENT_DEPTH_MAX;

/** The steps of compiling one character of a path. */
export const STEPS_PER_PATH_CHARACTER = 8;
/** Longest regular expression. */
export const REGEX_LENGTH_MAX = 1000;
