/** The type tag of suggestion dictionaries. It is an escaped tag (keyspace/entry.ts). */
export const TYPE_SUGGESTIONS: u32 = 0x2f;
