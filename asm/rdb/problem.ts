/**
 * Problems that RDB bytes can have. The first problem that is met is kept until
 * `problemReset`; while there is one, reading gives nothing and goes nowhere.
 * The numbers are part of the ABI: src/core/rdb_problems.ts has the words.
 */

/** The bytes end too early; with more of them it may be well. */
export const PROBLEM_SHORT: u32 = 1;
export const PROBLEM_MEMORY: u32 = 2;
/** No problem, but a collection of nothing, which is no value of a key. */
export const PROBLEM_EMPTY: u32 = 3;
export const PROBLEM_TYPE: u32 = 4;
export const PROBLEM_LZF: u32 = 6;
export const PROBLEM_STRING_ENCODING: u32 = 7;
export const PROBLEM_QUICKLIST: u32 = 8;
export const PROBLEM_LISTPACK: u32 = 9;
export const PROBLEM_ZIPLIST: u32 = 10;
export const PROBLEM_ZIPMAP: u32 = 11;
export const PROBLEM_LIST_ZIPLIST: u32 = 12;
export const PROBLEM_INTSET: u32 = 13;
export const PROBLEM_ZSET_ZIPLIST: u32 = 14;
export const PROBLEM_ZSET_LISTPACK: u32 = 15;
export const PROBLEM_HASH_ZIPLIST: u32 = 16;
export const PROBLEM_HASH_LISTPACK: u32 = 17;
export const PROBLEM_SET_DUPLICATE: u32 = 18;
export const PROBLEM_ZSET_DUPLICATE: u32 = 19;
export const PROBLEM_ZSET_NAN: u32 = 20;
export const PROBLEM_HASH_DUPLICATE: u32 = 21;
export const PROBLEM_STREAM_KEY: u32 = 22;
export const PROBLEM_STREAM_LISTPACK: u32 = 23;
export const PROBLEM_STREAM_EMPTY: u32 = 24;
export const PROBLEM_STREAM_REPEATED: u32 = 25;
export const PROBLEM_STREAM_LENGTH: u32 = 26;
export const PROBLEM_GROUP_DUPLICATE: u32 = 27;
export const PROBLEM_PENDING_DUPLICATE: u32 = 28;
export const PROBLEM_CONSUMER_DUPLICATE: u32 = 29;
export const PROBLEM_CONSUMER_UNKNOWN_ENTRY: u32 = 30;
export const PROBLEM_CONSUMER_ASSIGNED: u32 = 31;
export const PROBLEM_PENDING_UNASSIGNED: u32 = 32;
export const PROBLEM_LENGTH: u32 = 33;
export const PROBLEM_EXPIRY: u32 = 34;
export const PROBLEM_DATABASE: u32 = 35;
export const PROBLEM_KEY_DUPLICATE: u32 = 36;
export const PROBLEM_MODULE: u32 = 37;
export const PROBLEM_SET_LISTPACK: u32 = 38;
/** Only the host finds this one. */
export const PROBLEM_JSON: u32 = 39;
export const PROBLEM_MODULE_VALUE: u32 = 40;
export const PROBLEM_KEY_META: u32 = 41;
export const PROBLEM_SLOT_IMPORT: u32 = 42;
export const PROBLEM_ARRAY: u32 = 43;
export const PROBLEM_VECTORS: u32 = 44;
export const PROBLEM_TEMPLATE: u32 = 45;
export const PROBLEM_BITMAP: u32 = 46;
export const PROBLEM_BITMAP_LENGTH: u32 = 47;
export const PROBLEM_MEMBER_EXPIRY: u32 = 48;
/** A value of a module type that is built in is corrupt. */
export const PROBLEM_MODULE_CORRUPT: u32 = 49;
/** The pieces of a long value contradict each other (load_pieces.ts). */
export const PROBLEM_PIECES: u32 = 50;

export let problem: u32 = 0;
let subject: u64 = 0;

export function problemReset(): void {
  problem = 0;
}

/** Notes a problem, unless there is one already. */
export function problemNote(code: u32): void {
  if (problem == 0) problem = code;
}

/**
 * `problemNote` of data that we do not support, with the number that names it: a
 * type or opcode (dialect.ts), the ID of a module's type, a class of key metadata.
 */
export function problemNoteAbout(code: u32, number: u64): void {
  if (problem == 0) subject = number;
  problemNote(code);
}

/** For the host: the number that `problemNoteAbout` was given. */
export function rdbProblemSubject(): u64 {
  return subject;
}

/** For the host: what was to be a document's text is no JSON. */
export function documentRefuse(): void {
  problemNote(PROBLEM_JSON);
}

/** For the host: the problem of the last reading, 0 if there was none. */
export function rdbProblem(): u32 {
  return problem;
}
