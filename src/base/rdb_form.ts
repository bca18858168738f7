/** The kinds of server that data can be written for. */

/**
 * Readers of an RDB. To a Redis, documents are strings of their text, and no member
 * of a set may expire. Redis 7.0 has no hash fields that expire, and each data type
 * names the oldest form that has it.
 */
export type RdbForm =
  | "aikv"
  | "redis-8.8"
  | "redis-7.4"
  | "redis-7.0"
  | "valkey-9.0";

/** A form has all the data types of the forms with a lower or equal rank. */
const RANKS: Readonly<Record<RdbForm, number>> = {
  "redis-7.0": 0,
  "redis-7.4": 1,
  "valkey-9.0": 1,
  "redis-8.8": 2,
  "aikv": 3,
};

/** Whether a reader of `form` can hold data that needs at least the form `oldest`. */
export function isFormAtLeast(form: RdbForm, oldest: RdbForm): boolean {
  return RANKS[form] >= RANKS[oldest];
}
