/** The tag of vector sets (keyspace/entry.ts). */

export const TYPE_VECTOR_SET: u32 = 8;
