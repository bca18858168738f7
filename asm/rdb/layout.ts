/**
 * Numbers of the RDB format, as Redis's rdb.h freezes them. A value in a file,
 * and in the payload of DUMP, is the type and then what the type says
 * (docs/internals/formats/rdb.md).
 *
 *   length: 00llllll | 01llllll llllllll | 10000000 u32 | 10000001 u64, big-endian
 *           11eeeeee: no length but a string of encoding e
 */

/** The version we write: what Redis 7.0 reads. */
export const RDB_VERSION: u32 = 10;
/** The last version whose encodings we know: Redis 8.12's. */
export const RDB_VERSION_MAX: u32 = 17;
/** The versions of Valkey 9.0 and 9.2 (dialect.ts). */
export const RDB_VERSION_VALKEY: u32 = 80;
export const RDB_VERSION_VALKEY_MAX: u32 = 81;

export const RDB_STRING: u32 = 0;
export const RDB_LIST: u32 = 1;
export const RDB_SET: u32 = 2;
export const RDB_ZSET: u32 = 3;
export const RDB_HASH: u32 = 4;
export const RDB_ZSET_2: u32 = 5;
export const RDB_MODULE: u32 = 6;
export const RDB_MODULE_2: u32 = 7;
export const RDB_HASH_ZIPMAP: u32 = 9;
export const RDB_LIST_ZIPLIST: u32 = 10;
export const RDB_SET_INTSET: u32 = 11;
export const RDB_ZSET_ZIPLIST: u32 = 12;
export const RDB_HASH_ZIPLIST: u32 = 13;
export const RDB_LIST_QUICKLIST: u32 = 14;
export const RDB_STREAM: u32 = 15;
export const RDB_HASH_LISTPACK: u32 = 16;
export const RDB_ZSET_LISTPACK: u32 = 17;
export const RDB_LIST_QUICKLIST_2: u32 = 18;
export const RDB_STREAM_2: u32 = 19;
export const RDB_SET_LISTPACK: u32 = 20;
export const RDB_STREAM_3: u32 = 21;
export const RDB_HASH_METADATA_OLD: u32 = 22;
/** The same number to Valkey 9: its hash of which fields expire. */
export const RDB_HASH_VALKEY: u32 = 22;
export const RDB_HASH_LISTPACK_EX_OLD: u32 = 23;
export const RDB_HASH_METADATA: u32 = 24;
export const RDB_HASH_LISTPACK_EX: u32 = 25;
/** With producers; and with entries that XNACK has given back. */
export const RDB_STREAM_4: u32 = 26;
export const RDB_STREAM_5: u32 = 27;
export const RDB_ARRAY: u32 = 28;
/** Hashes whose field names are inline, or (REF) in a template of the file. */
export const RDB_HASH_TEMPLATE_LISTPACK: u32 = 29;
export const RDB_HASH_TEMPLATE_LISTPACK_REF: u32 = 30;
export const RDB_HASH_TEMPLATE_ARRAY: u32 = 31;
export const RDB_HASH_TEMPLATE_ARRAY_REF: u32 = 32;
export const RDB_BITMAP: u32 = 33;
/** Redis's sets with expiring members. */
export const RDB_SET_LISTPACK_EX: u32 = 34;
export const RDB_SET_TABLE_EX: u32 = 35;

/** Ours, in the middle between Redis's types and its opcodes: a document, as a string of its text. */
export const RDB_JSON: u32 = 128;
/** Ours, too: a set of which members expire, as the hash of them with empty values (RDB_HASH_METADATA). */
export const RDB_SET_METADATA: u32 = 129;

/** Redis Enterprise's: hints about the key that follows, each a length. */
export const OPCODE_RAM_LRU: u32 = 107;
export const OPCODE_SLOT_NUMBER: u32 = 121;
/** The key that follows is exempt from eviction (BLESS). */
export const OPCODE_KEY_NO_EVICT: u32 = 241;
export const OPCODE_HASH_TEMPLATE: u32 = 242;
/** Data that modules keep about the key that follows. */
export const OPCODE_KEY_META: u32 = 243;
export const OPCODE_SLOT_INFO: u32 = 244;
export const OPCODE_FUNCTION_2: u32 = 245;
/** A library as release candidates of Redis 7.0 wrote it: in four parts. */
export const OPCODE_FUNCTION: u32 = 246;
export const OPCODE_MODULE_AUX: u32 = 247;
export const OPCODE_IDLE: u32 = 248;
export const OPCODE_FREQ: u32 = 249;
export const OPCODE_AUX: u32 = 250;
export const OPCODE_RESIZEDB: u32 = 251;
export const OPCODE_EXPIRETIME_MS: u32 = 252;
export const OPCODE_EXPIRETIME: u32 = 253;
export const OPCODE_SELECTDB: u32 = 254;
export const OPCODE_EOF: u32 = 255;

/** Encodings of strings that are none: e of `length` above. */
export const STRING_I8: u32 = 0;
export const STRING_I16: u32 = 1;
export const STRING_I32: u32 = 2;
export const STRING_LZF: u32 = 3;

/** Kinds of an array's elements. */
export const ELEMENT_TEXT: u32 = 0;
export const ELEMENT_INTEGER: u32 = 1;
export const ELEMENT_DOUBLE: u32 = 2;
export const ELEMENT_SHORT: u32 = 3;

/** How a node of a list is kept in it (quicklist.h). */
export const CONTAINER_PLAIN: u32 = 1;
export const CONTAINER_PACKED: u32 = 2;

/** Opcodes within what a module has written. */
export const MODULE_END: u64 = 0;
export const MODULE_SIGNED: u64 = 1;
export const MODULE_UNSIGNED: u64 = 2;
export const MODULE_FLOAT: u64 = 3;
export const MODULE_DOUBLE: u64 = 4;
export const MODULE_STRING: u64 = 5;
