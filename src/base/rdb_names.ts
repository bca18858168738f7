/** How errors name the parts of an RDB that AiKv cannot load. */

const LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
const MODULE_ALPHABET = `${LETTERS}0123456789-_`;
const CLASS_ALPHABET = `${LETTERS}0123456789_-`;
const CHARACTER_BITS = 6n;
const MODULE_NAME_LENGTH = 9;
export const MODULE_VERSION_BITS = 10;
const CLASS_NAME_LENGTH = 4;
/** Bits of a class that hold its version and flags. */
const CLASS_TRAITS_BITS = 8n;

/** Types and opcodes that are known, but have no counterpart here. */
const REDIS_NAMES: Readonly<Record<number, string>> = {
  36: "a GCRA rate limiter",
};
const VALKEY_NAMES: Readonly<Record<number, string>> = {
  23: "a path hash",
  242: "a command within the snapshot of a forkless sync",
};

/** The auxiliary data that a module has written into an RDB. Strings are byte strings. */
export interface ModuleData {
  /** The name of the module's type. */
  readonly type: string;
  /** The version of its encoding. */
  readonly version: number;
  readonly values: readonly (number | string)[];
}

/** Bytes from here on are taken for opcodes, behind which there is no key. */
export const OPCODE_MIN = 192;

function unpackName(bits: bigint, length: number, alphabet: string): string {
  let name = "";
  for (; name.length < length; bits >>= CHARACTER_BITS) {
    name = alphabet[Number(bits & 63n)] + name;
  }
  return name;
}

/** The name of a module's type, such as `ReJSON-RL`, from its 64-bit ID. */
export function moduleTypeName(id: bigint): string {
  const bits = id >> BigInt(MODULE_VERSION_BITS);
  return unpackName(bits, MODULE_NAME_LENGTH, MODULE_ALPHABET);
}

/** The error for a value of a module's type. */
export function moduleValueText(id: bigint): string {
  const version = BigInt.asUintN(MODULE_VERSION_BITS, id);
  const name = moduleTypeName(id);
  return `Unsupported module value (type '${name}', encoding ${version}): AiKv does not load modules`;
}

/** The error for metadata that a module has attached to a key, and needs. */
export function keyMetadataText(keyClass: bigint): string {
  const bits = keyClass >> CLASS_TRAITS_BITS;
  const name = unpackName(bits, CLASS_NAME_LENGTH, CLASS_ALPHABET);
  return `Unsupported module metadata on a key (class '${name}'): AiKv does not load modules`;
}

/** The error for the first byte of a record; Valkey numbers some differently. */
export function unknownTypeText(byte: number, isValkey: boolean): string {
  const kind = byte >= OPCODE_MIN ? "opcode" : "encoding type";
  const text = `Unknown RDB ${kind} ${byte}${isValkey ? " of Valkey" : ""}`;
  const name = (isValkey ? VALKEY_NAMES : REDIS_NAMES)[byte];
  return name === undefined ? text : `${text} (${name})`;
}
