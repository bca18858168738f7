/** The tag of lists, and the encoding that only they have (keyspace/entry.ts). */

export const TYPE_LIST: u32 = 1;

export const ENCODING_QUICKLIST: u32 = 7;
