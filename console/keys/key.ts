/** Actions on a key, whatever it holds. */

import type { Session } from "../session.ts";
import { compareBytes, toBytes, toText, wholeCharacters } from "./bytes.ts";
import { formatCounted } from "./format.ts";
import { looksGeospatial } from "./geo.ts";

/** A key as its page shows it. */
export interface KeyFacts {
  readonly type: string;
  /** Seconds until it expires; undefined if it does not. */
  readonly expiresIn: number | undefined;
  /** How the server stores it; undefined if the user may not know. */
  readonly encoding: string | undefined;
  readonly size: number | undefined;
  /** Such as `3 fields`; undefined if the type has no length, or the user may not ask. */
  readonly length: string | undefined;
  /** Whether it is a sorted set whose scores look like geohashes. */
  readonly isGeospatial: boolean;
}

/** The command that returns the length of each type, and the unit that it counts. */
const LENGTHS: Readonly<
  Record<string, readonly [command: string, unit: string, plural?: string]>
> = {
  string: ["STRLEN", "byte"],
  hash: ["HLEN", "field"],
  list: ["LLEN", "element"],
  set: ["SCARD", "member"],
  zset: ["ZCARD", "member"],
  stream: ["XLEN", "entry", "entries"],
  array: ["ARCOUNT", "value"],
  vectorset: ["VCARD", "element"],
};

/** The facts of a key; undefined if there is none. */
export async function readKey(
  session: Session,
  key: Uint8Array,
): Promise<KeyFacts | undefined> {
  const unlessRefused = (...args: string[]) =>
    session.call(...args, key).catch(() => null);
  const [type, ttl, encoding, size] = await Promise.all([
    session.call("TYPE", key).then(toText),
    session.call("PTTL", key).then(Number),
    unlessRefused("OBJECT", "ENCODING"),
    unlessRefused("MEMORY", "USAGE"),
  ]);
  if (type === "none") return undefined;
  const [command, unit, plural] = LENGTHS[type] ?? [];
  const [length, isGeospatial] = await Promise.all([
    command === undefined ? null : unlessRefused(command),
    type === "zset" && looksGeospatial(session, key),
  ]);
  return {
    type,
    length: length === null
      ? undefined
      : formatCounted(Number(length), unit, plural),
    isGeospatial,
    expiresIn: ttl < 0 ? undefined : ttl / 1000,
    encoding: encoding === null ? undefined : toText(encoding),
    size: size === null ? undefined : Number(size),
  };
}

/** Said instead of writing over the work of somebody else. */
export const CHANGED_MEANWHILE =
  "Another client has changed the key. Reload it and try again.";

/** Gives a key so many seconds, or all the time there is. */
export async function setExpiry(
  session: Session,
  key: Uint8Array,
  seconds: number | undefined,
): Promise<void> {
  if (seconds === undefined) await session.call("PERSIST", key);
  else await session.call("PEXPIRE", key, Math.round(seconds * 1000));
}

/** Renames a key; rejects if there is one of the other name already. */
export async function renameKey(
  session: Session,
  key: Uint8Array,
  name: Uint8Array,
): Promise<void> {
  const isRenamed = await session.call("RENAMENX", key, name);
  if (Number(isRenamed) === 0) {
    throw new Error("A key with that name already exists.");
  }
}

/** Types that people can make a key of, with what its first element consists of. */
export const NEW_KEY_TYPES = {
  string: ["Value"],
  hash: ["Field", "Value"],
  list: ["Element"],
  set: ["Member"],
  zset: ["Member", "Score"],
  stream: ["Field", "Value"],
  array: ["Value"],
  vectorset: ["Element", "Vector"],
  JSON: ["Document"],
} as const;

export type NewKeyType = keyof typeof NEW_KEY_TYPES;

/** Numbers between spaces or commas as VADD takes them. */
export function vectorArguments(text: Uint8Array): string[] {
  const numbers = new TextDecoder().decode(text).match(/[^\s,[\]]+/g) ?? [];
  return ["VALUES", String(numbers.length), ...numbers];
}

/** Makes a key with one element; rejects if there is one of that name already. */
export async function addKey(
  session: Session,
  key: Uint8Array,
  type: NewKeyType,
  [first, second]: readonly Uint8Array[],
): Promise<void> {
  if (Number(await session.call("EXISTS", key)) > 0) {
    throw new Error("A key with that name already exists.");
  }
  const commands: Record<NewKeyType, (string | Uint8Array)[]> = {
    string: ["SET", key, first, "NX"],
    hash: ["HSET", key, first, second],
    list: ["RPUSH", key, first],
    set: ["SADD", key, first],
    zset: ["ZADD", key, second, first],
    stream: ["XADD", key, "*", first, second],
    array: ["ARINSERT", key, first],
    vectorset: ["VADD", key, ...vectorArguments(second), first],
    JSON: ["JSON.SET", key, "$", first, "NX"],
  };
  await session.call(...commands[type]);
}

/** Text of a string key, or its beginning. */
export interface StringValue {
  readonly bytes: Uint8Array;
  /** Bytes of the whole. */
  readonly length: number;
}

/** Longer values are shown by their beginning until somebody wants all. */
export const STRING_PREVIEW_BYTES = 64 * 1024;

/** Bytes beyond the preview that tell whether it ends within a character. */
const CHARACTER_BYTES = 4;

export async function readString(
  session: Session,
  key: Uint8Array,
  bytesMax = STRING_PREVIEW_BYTES,
): Promise<StringValue> {
  const [length, bytes] = await Promise.all([
    session.call("STRLEN", key),
    session.call("GETRANGE", key, 0, bytesMax + CHARACTER_BYTES - 1),
  ]);
  return {
    bytes: wholeCharacters(toBytes(bytes), bytesMax),
    length: Number(length),
  };
}

/**
 * Writes a string unless somebody else has. A transaction would be surer by a
 * millisecond, but not everybody who may write may use one.
 */
export async function writeString(
  session: Session,
  key: Uint8Array,
  value: Uint8Array,
  /** The value that was read before. */
  known: Uint8Array,
): Promise<void> {
  const present = await session.call("GET", key);
  if (present === null || compareBytes(toBytes(present), known) !== 0) {
    throw new Error(CHANGED_MEANWHILE);
  }
  await session.call("SET", key, value, "XX", "KEEPTTL");
}
