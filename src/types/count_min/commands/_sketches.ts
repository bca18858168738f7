/** Finding sketches. */

import type { Call } from "../../../framework/call.ts";
import { COUNT_MIN_COUNTER_BYTES, TYPE_COUNT_MIN } from "../../../core/mod.ts";
import { needFound } from "../../_bf_module.ts";

const NO_KEY = "CMS: key does not exist";

/** The members that the specs of all `CMS.*` commands share. */
export const CMS = { since: "2.0.0", group: "cms" } as const;

/** The sketch that is read at an argument; undefined after an error reply. */
export function needSketch(call: Call, index: number): number | undefined {
  return needFound(call, call.lookupReadOf(index, TYPE_COUNT_MIN), NO_KEY);
}

/** The sketch that is changed, at argument 1; undefined after an error reply. */
export function needSketchToWrite(call: Call): number | undefined {
  return needFound(call, call.lookupWriteOf(1, TYPE_COUNT_MIN), NO_KEY);
}

/** The length of one counter. The cell size of a plain sketch is 0. */
export function cellBytes(cellSize: number): number {
  return cellSize || COUNT_MIN_COUNTER_BYTES;
}
