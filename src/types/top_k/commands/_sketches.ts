/** Finding sketches, and the metadata of all `TOPK.*` commands. */

import type { Call } from "../../../framework/call.ts";
import { TYPE_TOP_K } from "../../../core/mod.ts";
import { needFound } from "../../_bf_module.ts";

export const TOPK = { since: "2.0.0", group: "topk" } as const;

const NO_SUCH_KEY = "TopK: key does not exist";

/** The sketch that a command reads; undefined after an error reply. */
export function needSketch(call: Call): number | undefined {
  return needFound(call, call.lookupReadOf(1, TYPE_TOP_K), NO_SUCH_KEY);
}

/** The sketch that a command changes; undefined after an error reply. */
export function needSketchToWrite(call: Call): number | undefined {
  return needFound(call, call.lookupWriteOf(1, TYPE_TOP_K), NO_SUCH_KEY);
}
