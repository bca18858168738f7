/** Blessed keys, which eviction passes over, as they stand behind all others in a file. */

import type { Core } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { putSlots } from "./snapshot.ts";

const NONE = new Uint8Array(0);

/**
 * Fields of an RDB, or commands, that say which keys are blessed now; perhaps only
 * those of some slots. Throws `OutOfMemory`.
 */
export function blessedKeys(
  core: Core,
  format: "rdb" | "commands",
  slots?: readonly number[],
): Uint8Array<ArrayBuffer> {
  const { x } = core;
  if (x.blessedTotal() === 0) return NONE;
  x.storedRecordsBegin();
  try {
    x.blessedWrite(format === "commands" ? 1 : 0, putSlots(core, slots));
    const length = x.storedRecordsLength();
    if (length < 0) throw new OutOfMemory();
    return core.view(x.storedRecordsData(), length).slice();
  } finally {
    x.storedRecordsEnd();
  }
}
