/** Actions on a key, whatever it holds. */

import type { Session } from "../session.ts";
import type { KeyType } from "../types/key_type.ts";
import { findKeyType } from "../types/registry.tsx";
import { toText } from "./bytes.ts";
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
  const [command, unit = "", plural] = findKeyType(type)?.length ?? [];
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

/** Makes a key with one element; rejects if there is one of that name already. */
export async function addKey(
  session: Session,
  key: Uint8Array,
  type: KeyType,
  cells: readonly Uint8Array[],
): Promise<void> {
  if (Number(await session.call("EXISTS", key)) > 0) {
    throw new Error("A key with that name already exists.");
  }
  await session.call(...type.create(key, cells));
}
