/** The figures of `DEBUG OBJECT` for sets. */

import type { Call } from "../../framework/call.ts";
import { ENCODING_INTSET } from "../../core/mod.ts";
import { lengthSavedBytes, stringSavedBytes } from "../_saved_bytes.ts";

/** An intset is saved as its block, another set as its members. */
export function setSavedBytes(call: Call, entry: number): number {
  const { core, x } = call;
  const count = x.setCard(entry) >>> 0;
  if (x.entryEncoding(entry) === ENCODING_INTSET) {
    const blockBytes = 8 + core.load32(x.valuePtr(entry)) * count;
    return lengthSavedBytes(blockBytes) + blockBytes;
  }
  let bytes = lengthSavedBytes(count);
  x.setEachBegin(entry);
  while (x.setEachNext()) {
    const length = x.setMemberLength() >>> 0;
    bytes += stringSavedBytes(call, x.setMemberPtr(), length);
  }
  return bytes;
}
