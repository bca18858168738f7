/** The tag of streams, and the encoding that only they have (keyspace/entry.ts). */

export const TYPE_STREAM: u32 = 6;

export const ENCODING_STREAM: u32 = 8;
