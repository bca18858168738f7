/** Finding digests, their size, and the metadata of all `TDIGEST.*` commands. */

import type { Call } from "../../../framework/call.ts";
import { keyAt } from "../../../framework/spec.ts";
import { TYPE_T_DIGEST } from "../../../core/mod.ts";
import { needFound } from "../../_bf_module.ts";

export const TDIGEST = { since: "2.4.0", group: "tdigest" } as const;

export const READING = {
  ...TDIGEST,
  flags: ["readonly"],
  acl: ["fast"],
  keys: [keyAt(1, "RO", "access")],
} as const;

export const OVERFLOW = "ERR T-Digest: overflow detected";
const NO_SUCH_KEY = "ERR T-Digest: key does not exist";

/** The bytes that `TDIGEST.INFO` counts for a digest without centroids, and for each of them. */
const HEADER_BYTES = 80;
const CENTROID_BYTES = 16;

/** The digest that a command reads at an argument; undefined after an error reply. */
export function needDigest(call: Call, index: number = 1): number | undefined {
  return needFound(call, call.lookupReadOf(index, TYPE_T_DIGEST), NO_SUCH_KEY);
}

/** The digest that a command changes; undefined after an error reply. */
export function needDigestToWrite(call: Call): number | undefined {
  return needFound(call, call.lookupWriteOf(1, TYPE_T_DIGEST), NO_SUCH_KEY);
}

/** The size of a digest in bytes, without the allocator's rounding. */
export function sizeOf({ x }: Call, compression: number): number {
  return HEADER_BYTES + CENTROID_BYTES * x.tDigestCapacity(compression);
}
