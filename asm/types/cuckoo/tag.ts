/** The type tag of cuckoo filters. It is an escaped tag (keyspace/entry.ts). */
export const TYPE_CUCKOO: u32 = 0x4f;
