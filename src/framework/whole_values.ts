/** The limit on values that the LSM engine stores whole. */

import type { Call } from "./call.ts";

/** The size that a command may give such a value. Replayed writes have been accepted already. */
export function wholeValueBytesMax(
  { isReplay, keyspace, services }: Call,
): number {
  return services.engine === undefined || isReplay
    ? Infinity
    : keyspace.capacity.wholeValueBytesMax;
}
