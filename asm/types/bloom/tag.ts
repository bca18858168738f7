/** The type tag of Bloom filters. It is an escaped tag (keyspace/entry.ts). */
export const TYPE_BLOOM: u32 = 0x1f;
