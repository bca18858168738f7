/** The errors that several time series commands share, with Redis's texts. */

export const NO_KEY = "ERR TSDB: the key does not exist";
export const NOT_A_SERIES = "ERR TSDB: the key is not a TSDB key";
export const WRONG_TYPE =
  "ERR WRONGTYPE Operation against a key holding the wrong kind of value";
export const INVALID_TIMESTAMP = "ERR TSDB: invalid timestamp";
export const INVALID_CHUNK_SIZE =
  "TSDB: CHUNK_SIZE value must be a multiple of 8 in the range [48 .. 1048576]";

/** The error for an option whose value is missing or malformed. */
export function unparsable(option: string): string {
  return `ERR TSDB: Couldn't parse ${option}`;
}
