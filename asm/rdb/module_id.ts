/**
 * The ID that a module's value begins with: the name of its type, in 9 characters of 6 bits
 * each, and then the version of its encoding in 10 bits.
 */

export const MODULE_VERSION_BITS: u64 = 10;

const NAME_LENGTH: i32 = 9;

/** The 6 bits of a character: A-Z, a-z, 0-9, `-` and `_`, in that order. */
function characterBits(code: u32): u32 {
  if (code - 0x41 < 26) return code - 0x41;
  if (code - 0x61 < 26) return code - 0x61 + 26;
  if (code - 0x30 < 10) return code - 0x30 + 52;
  if (code != 0x2d && code != 0x5f) unreachable();
  return code == 0x2d ? 62 : 63;
}

/** The ID of a name, which is a literal, and a version. */
export function moduleId(name: string, version: u32): u64 {
  if (name.length != NAME_LENGTH) unreachable();
  let id: u64 = 0;
  for (let i = 0; i < NAME_LENGTH; i++) {
    id = id << 6 | <u64>characterBits(<u32>name.charCodeAt(i));
  }
  return id << MODULE_VERSION_BITS | <u64>version;
}

/** The version in an ID. */
export function moduleVersion(id: u64): u32 {
  return <u32>(id & (1 << MODULE_VERSION_BITS) - 1);
}
