/** Reading and writing string keys. */

import type { Session } from "../session.ts";
import { compareBytes, toBytes, wholeCharacters } from "./bytes.ts";
import { CHANGED_MEANWHILE } from "./conflict.ts";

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
