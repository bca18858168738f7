/** Bounds of JSON documents. Names carry their unit. */

export {
  JSON_ARRAY_LENGTH_MAX as ARRAY_LENGTH_MAX,
  JSON_OBJECT_SIZE_MAX as OBJECT_SIZE_MAX,
  JSON_STRING_BYTES_MAX as STRING_LENGTH_MAX,
  JSON_TEXT_BYTES_MAX as TEXT_BYTES_MAX,
} from "../core/mod.ts";

/** Levels one JSON text may have, as in RedisJSON (serde_json: 128 levels are one too many). */
export const TEXT_DEPTH_MAX = 127;

/**
 * Levels of a whole document, which grows deeper when values are put into it:
 * far fewer than the stack has room for.
 */
export const DOCUMENT_DEPTH_MAX = 1000;

/** The longest value with `FORMAT BSON`, which is BSON's customary limit. */
export const BSON_BYTES_MAX = 16 * 1024 * 1024;

/** Compiled paths that are remembered, and the longest text of one that is. */
export const CACHED_PATHS_MAX = 1024;
export const CACHED_PATH_LENGTH_MAX = 256;
/** Longest text of a path, and most levels of parentheses in its filters. */
export const PATH_LENGTH_MAX = 16 * 1024;
export const FILTER_DEPTH_MAX = 100;

/**
 * Places a command may look at, besides some for each byte of the documents
 * it is about.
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
