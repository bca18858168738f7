/** The type tag of Count-Min sketches. It is an escaped tag (keyspace/entry.ts). */
export const TYPE_COUNT_MIN: u32 = 0x5f;
