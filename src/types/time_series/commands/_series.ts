/** Finding the series that a command names. */

import type { Call } from "../../../framework/call.ts";
import { TYPE_TIME_SERIES } from "../../../core/mod.ts";
import { NO_KEY, WRONG_TYPE } from "../errors.ts";

export function isSeries({ x }: Call, entry: number): boolean {
  return entry !== 0 && x.entryType(entry) === TYPE_TIME_SERIES;
}

/** The result of a lookup if it is a series; otherwise undefined, after an error reply. */
export function needSeries(call: Call, entry: number): number | undefined {
  if (isSeries(call, entry)) return entry;
  return call.refuse(entry === 0 ? NO_KEY : WRONG_TYPE);
}
