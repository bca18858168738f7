/** The limit on values that the LSM engine stores whole. */

import { WHOLE_VALUE_BYTES_MAX } from "../base/limits.ts";
import type { Call } from "./call.ts";

/** The size that a command may give such a value. Replayed writes have been accepted already. */
export function wholeValueBytesMax({ isReplay, services }: Call): number {
  return services.lsm === undefined || isReplay
    ? Infinity
    : WHOLE_VALUE_BYTES_MAX;
}
