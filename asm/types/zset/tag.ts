/** The tag of sorted sets, and the encoding that only they have (keyspace/entry.ts). */

export const TYPE_ZSET: u32 = 3;

export const ENCODING_SKIPLIST: u32 = 6;
