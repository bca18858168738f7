/** Helpers that the HyperLogLog commands share. */

import { HLL_CORRUPT, TYPE_STRING } from "../../../core/mod.ts";
import type { Call } from "../../../framework/call.ts";
import { STRING_OPTIONS } from "../options.ts";

/** A string that begins as a HyperLogLog and does not go on as one. */
export const CORRUPT = "INVALIDOBJ Corrupted HLL object detected";

/** Whether the entry holds a HyperLogLog; if not, replies the error. */
export function checkHyperLogLog(call: Call, entry: number): boolean {
  if (!call.checkType(entry, TYPE_STRING)) return false;
  if (call.x.hllCheck(entry)) return true;
  call.reply.error("WRONGTYPE Key is not a valid HyperLogLog string value.");
  return false;
}

/** `hll-sparse-max-bytes`, as far as the core can count. */
export function sparseBytesMax(call: Call): number {
  return Math.min(
    call.services.config.valuesOf(STRING_OPTIONS).hllSparseMaxBytes,
    0xffffffff,
  );
}

/** Whether a result of the core is no failure; if it is one, replies or throws. */
export function isDone(call: Call, result: number): boolean {
  if (result >= 0) return true;
  if (result === HLL_CORRUPT) call.reply.error(CORRUPT);
  else call.keyspace.need(0);
  return false;
}
