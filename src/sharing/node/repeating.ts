/** Which commands may run again when a former owner has got them and has not answered. */

import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import { kindOfEntry } from "../../server/clients/call_kinds.ts";
import type { Doubt } from "../calls.ts";
import { type Failure, outcomeUnknown } from "../errors.ts";

/** The flags of the commands that may change data. */
export const WRITES: number = FLAG_BITS.write | FLAG_BITS.may_replicate;
/** Those of PUBLISH, which leaves no trace in the log. */
const PUBLISHES = FLAG_BITS.pubsub | FLAG_BITS.may_replicate;

/** @param queuedFlags those of the commands that EXEC would run */
export function mayRepeat(
  entry: CommandEntry | undefined,
  doubt: Doubt,
  queuedFlags: number,
): boolean {
  if (entry === undefined || doubt === "none") return true;
  const flags = entry.flagBits | (entry.traits.runsQueue ? queuedFlags : 0);
  if (doubt === "fatal") {
    const isOfConnection = !["plain", "blocking"].includes(kindOfEntry(entry));
    return isOfConnection && !entry.traits.runsQueue &&
      (flags & FLAG_BITS.admin) === 0;
  }
  if ((flags & PUBLISHES) === PUBLISHES) return false;
  return doubt === "unlogged" || (flags & WRITES) === 0;
}

export function notRepeated(): Failure {
  return outcomeUnknown("the owner of the database has ended");
}
