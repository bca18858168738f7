/** HyperLogLogs, which the server stores as strings. */

import type { Caller } from "../session.ts";
import { toText } from "./bytes.ts";

const MAGIC = "HYLL";
const HEADER_BYTES = 16;
/** Encodings by the byte after the magic. */
const ENCODINGS = ["dense", "sparse"] as const;

export interface HyperLogLog {
  readonly encoding: typeof ENCODINGS[number];
  /** The estimated number of distinct elements. */
  readonly cardinality: number;
}

/** Describes the string `value` of a key; undefined if it is no valid HyperLogLog. */
export async function readHyperLogLog(
  session: Caller,
  key: Uint8Array,
  value: Uint8Array,
): Promise<HyperLogLog | undefined> {
  const encoding = ENCODINGS[value[MAGIC.length]];
  if (
    value.length < HEADER_BYTES || encoding === undefined ||
    toText(value.subarray(0, MAGIC.length)) !== MAGIC
  ) return undefined;
  // With a single key PFCOUNT would store its result in the value. A union does not.
  const count = await session.call("PFCOUNT", key, key).catch(() => null);
  return count === null ? undefined : { encoding, cardinality: Number(count) };
}
