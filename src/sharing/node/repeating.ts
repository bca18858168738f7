/** Which commands may run again when a former owner has got them and has not answered. */

import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import { kindOfEntry } from "../../server/clients/call_kinds.ts";
import type { Call, Doubt } from "../calls.ts";
import { type Failure, outcomeUnknown, OWNER_ENDED } from "../errors.ts";

/** The flags of the commands that may change data. */
export const WRITES: number = FLAG_BITS.write | FLAG_BITS.may_replicate;
/** Those of PUBLISH, which leaves no trace in the log. */
const PUBLISHES = FLAG_BITS.pubsub | FLAG_BITS.may_replicate;

/** Those of the commands whose arguments or replies may have passwords. */
export const SECRETS: number = FLAG_BITS.admin | FLAG_BITS.no_auth;

/**
 * Notes what a command of a call means for the log.
 * @param queuedFlags those of the commands that MULTI has queued; undefined outside MULTI
 */
export function noteCommand(
  call: Call,
  { flagBits, fullName, traits }: CommandEntry,
  queuedFlags: number | undefined,
): void {
  call.mayWrite ||= (flagBits & WRITES) !== 0 || traits.runsQueue;
  // The arguments of AUTH are in a state only while it is queued.
  const secrets = queuedFlags === undefined
    ? flagBits & FLAG_BITS.admin
    : (flagBits | queuedFlags) & SECRETS;
  call.isSecret ||= secrets !== 0 || fullName === "acl|genpass";
}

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
  return outcomeUnknown(OWNER_ENDED);
}
