/** `COPY` of the types that Redis refuses to copy. */

import type { Call } from "../framework/call.ts";

/** A `DataType.copy` that sends Redis replicas the new value instead of the command. */
export function copyAndSendValue(
  call: Call,
  _source: number,
  copyInCore: () => number,
): number {
  call.translate();
  return copyInCore();
}
