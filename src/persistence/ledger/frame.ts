/** Transaction records in the core's argument frame, which holds a REPLCONF. */

import type { Core } from "../../core/mod.ts";
import { decodeEntry, LEDGER_CAPABILITY, type LedgerEntry } from "./record.ts";

/** Whether the command claims to carry an entry of the ledger. */
export function isEntryInFrame(core: Core): boolean {
  const { x } = core;
  return x.frameCount() >= 3 && x.argLength(2) === LEDGER_CAPABILITY.length &&
    core.text(x.argPtr(2), x.argLength(2)) === LEDGER_CAPABILITY;
}

/** Its entry, whose redo log is a view of the core's memory. Throws `LedgerCorruption`. */
export function entryInFrame(core: Core): LedgerEntry {
  const { x } = core;
  const words: Uint8Array[] = [];
  for (let index = 0, count = x.frameCount(); index < count; index++) {
    words.push(core.view(x.argPtr(index), x.argLength(index)));
  }
  return decodeEntry(words);
}
