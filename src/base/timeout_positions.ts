/** Where the blocking commands of lists and sorted sets have their timeouts. */

/** The position of the timeout in seconds; a negative one counts from the end. */
export const TIMEOUT_POSITIONS: ReadonlyMap<string, number> = new Map([
  ["blpop", -1],
  ["brpop", -1],
  ["blmove", -1],
  ["brpoplpush", -1],
  ["bzpopmin", -1],
  ["bzpopmax", -1],
  ["blmpop", 1],
  ["bzmpop", 1],
  ["blmovem", 5],
  ["bzmove", 4],
]);
