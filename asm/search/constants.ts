/** The numbers that the search module shares with `src/search/engine`. */

/** Scorers, in the order of `SCORERS`. */
export const SEARCH_SCORER_NONE: i32 = -1;
