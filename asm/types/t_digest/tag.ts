/** The type tag of t-digests. It is an escaped tag (keyspace/entry.ts). */
export const TYPE_T_DIGEST: u32 = 0x7f;
