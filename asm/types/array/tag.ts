/** The tag of arrays, and the encoding that only they have (keyspace/entry.ts). */

export const TYPE_ARRAY: u32 = 7;

export const ENCODING_SLICED_ARRAY: u32 = 11;
