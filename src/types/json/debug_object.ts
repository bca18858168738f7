/** The figures of `DEBUG OBJECT` for JSON documents. */

import type { Call } from "../../framework/call.ts";
import { lengthSavedBytes } from "../_saved_bytes.ts";

/** A module's value: the module's id, an opcode, the text and an end mark. */
export function jsonSavedBytes(call: Call, entry: number): number {
  const length = call.services.json.textLength(entry);
  return 9 + 1 + lengthSavedBytes(length) + length + 1;
}
