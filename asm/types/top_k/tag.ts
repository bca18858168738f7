/** The type tag of Top-K sketches. It is an escaped tag (keyspace/entry.ts). */
export const TYPE_TOP_K: u32 = 0x6f;
