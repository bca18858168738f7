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
  /** Undefined if AiKv cannot decode them. */
  readonly values: readonly (number | string)[] | undefined;
}

/** The contents of auxiliary data, by the type that writes it. */
const MODULE_DATA_NAMES: Readonly<Record<string, string>> = {
  "ft_index0": "the indexes of RediSearch",
  "scdtype00": "the dictionaries of RediSearch",
  "Vk-Search": "the indexes of Valkey's search module",
};

/** The way out of a key that AiKv cannot load. */
const UNSUPPORTED_KEY_ADVICE =
  "Delete or convert such keys on the server that wrote them, and save again";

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

/** The name of auxiliary data in messages. */
export function moduleDataText({ type, version }: ModuleData): string {
  const name = MODULE_DATA_NAMES[type] ?? "the data of a module";
  return `${name} (type '${type}', encoding ${version})`;
}

/** The error for a value of a module's type. */
export function moduleValueText(id: bigint): string {
  const version = BigInt.asUintN(MODULE_VERSION_BITS, id);
  const name = moduleTypeName(id);
  return `Unsupported module value (type '${name}', encoding ${version}): AiKv does not load modules. ${UNSUPPORTED_KEY_ADVICE}`;
}

/** The error for metadata that a module has attached to a key, and needs. */
export function keyMetadataText(keyClass: bigint): string {
  const bits = keyClass >> CLASS_TRAITS_BITS;
  const name = unpackName(bits, CLASS_NAME_LENGTH, CLASS_ALPHABET);
  return `Unsupported module metadata on a key (class '${name}'): AiKv does not load modules. ${UNSUPPORTED_KEY_ADVICE}`;
}

/** The error for the first byte of a record; Valkey numbers some differently. */
export function unknownTypeText(byte: number, isValkey: boolean): string {
  const kind = byte >= OPCODE_MIN ? "opcode" : "encoding type";
  const text = `Unknown RDB ${kind} ${byte}${isValkey ? " of Valkey" : ""}`;
  const name = (isValkey ? VALKEY_NAMES : REDIS_NAMES)[byte];
  if (name === undefined) return text;
  const advice = byte >= OPCODE_MIN
    ? "Save a new file with BGSAVE on the server that wrote this one"
    : UNSUPPORTED_KEY_ADVICE;
  return `${text} (${name}). ${advice}`;
}
