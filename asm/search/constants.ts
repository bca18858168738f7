/** The numbers that the search module shares with `src/search/engine`. */

export { STEP_EFFORT as SEARCH_STEP_EFFORT } from "./effort";

export const SCORER_NONE: u32 = 0;
export const SCORER_BM25STD: u32 = 1;
export const SCORER_BM25: u32 = 2;
export const SCORER_TFIDF: u32 = 3;
export const SCORER_TFIDF_DOCNORM: u32 = 4;
export const SCORER_DISMAX: u32 = 5;
export const SCORER_DOCSCORE: u32 = 6;

/** The kinds of a query's nodes that `planNode` creates. */
export const PLAN_ALL: u32 = 0;
export const PLAN_AND: u32 = 1;
export const PLAN_OR: u32 = 2;
/** A union in which only the first child that matches is scored. */
export const PLAN_EXPANSION: u32 = 3;
export const PLAN_NOT: u32 = 4;
export const PLAN_OPTIONAL: u32 = 5;

/** The results of `queryStep`, other than 0 at the end. */
export const SEARCH_MORE: u32 = 1;
export const SEARCH_OUT_OF_MEMORY: u32 = 2;
export const SEARCH_TOO_MANY_POSITIONS: u32 = 3;

/** The hashes in a full sketch of words (`sketch.ts`). */
export const SKETCH_HASHES: u32 = 1024;

/** The size of `checksumArea`. */
export const SEARCH_CHECKSUM_BYTES: u32 = 16384;
