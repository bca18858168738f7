/**
 * Valkey has numbers of its own since its version 9: what it has added to the types
 * and opcodes of Redis 7.2. Here they are 256 more than in a file.
 */
import {
  OPCODE_SLOT_INFO,
  RDB_BITMAP,
  RDB_HASH_METADATA_OLD,
  RDB_HASH_TEMPLATE_LISTPACK,
  RDB_JSON,
  RDB_SET_LISTPACK,
  RDB_SET_LISTPACK_EX,
  RDB_STREAM_3,
  RDB_STREAM_4,
  RDB_STREAM_5,
  RDB_VERSION,
  RDB_VERSION_VALKEY,
} from "./layout";

const VALKEYS_OWN: u32 = 256;

/** A hash of which fields expire. */
export const VALKEY_HASH: u32 = VALKEYS_OWN + 22;
/** Slots that the server was importing from another node. */
export const VALKEY_SLOT_IMPORT: u32 = VALKEYS_OWN + 243;

/** The number that stands for a type or an opcode, read from Redis's data or Valkey's. */
export function numberFrom(isValkey: bool, byte: u32): u32 {
  const isOwn = isValkey && byte > RDB_STREAM_3 && byte < OPCODE_SLOT_INFO;
  return isOwn ? VALKEYS_OWN + byte : byte;
}

/**
 * The version of RDB that introduced a type, or ours if that is later. A server refuses
 * a payload of a later version than its own, whatever it holds.
 */
export function versionOfType(type: u32): u32 {
  if (type >= VALKEYS_OWN) return RDB_VERSION_VALKEY;
  if (type < RDB_SET_LISTPACK || type >= RDB_JSON) return RDB_VERSION;
  if (type >= RDB_SET_LISTPACK_EX) return 17;
  if (type >= RDB_BITMAP) return 16;
  if (type >= RDB_HASH_TEMPLATE_LISTPACK) return 15;
  if (type >= RDB_STREAM_5) return 14;
  if (type >= RDB_STREAM_4) return 13;
  return type >= RDB_HASH_METADATA_OLD ? 12 : 11;
}

/** Whether the file that is loaded is Valkey's. */
export let isValkeyFile: bool = false;

export function loadFromValkey(value: bool): void {
  isValkeyFile = value;
}
