/** The form of one reason why a command may not run; refusals.ts lists them all. */

import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";

/** Rights of the script that calls a command. */
export interface ScriptRights {
  /** It is a part of a log or of a master's stream, which the server's state cannot refuse. */
  readonly isReplay: boolean;
  readonly isReadOnly: boolean;
  /** Commands that need memory may be called however little there is. */
  readonly allowsOom: boolean;
  /** There was too little memory when the script began. */
  readonly isOutOfMemory: boolean;
  /** Once a script has written, it is not to be stopped half-way. */
  readonly hasWritten: boolean;
  /** Database of its commands. It may have selected another than its caller's. */
  readonly db: number;
  /** In a cluster: its keys may be in any slots of this node. */
  readonly crossesSlots: boolean;
  /** Otherwise, the slot of the first; negative before there was any. */
  slot: number;
  /** It can be rolled back to wait for a lock, or to run as a cross-shard transaction. */
  readonly mayEscape: boolean;
}

/** No errors, but the reasons why a script that may escape is rolled back. */
export const SCRIPT_SPANS = "TRYAGAIN The script uses keys of several shards";
export const SCRIPT_LOCKED =
  "TRYAGAIN Script attempted to access keys that a cross-shard transaction has locked";

/** The error text if the command in the current frame is refused. */
export type Check = (client: Client, entry: CommandEntry) => string | undefined;
/** The same for a command that a script calls. */
export type ScriptCheck = (
  client: Client,
  entry: CommandEntry,
  script: ScriptRights,
) => string | undefined;

/** One reason. It counts for those who have a check here. */
export interface Refusal {
  readonly name: string;
  /** Whether the reason can concern a command at all, whatever the moment. */
  readonly concerns?: (entry: CommandEntry) => boolean;
  /** Whether the state of the server gives the reason now; absent: any state does. */
  readonly isInForce?: () => boolean;
  /** The fast lane of these is closed while the reason is in force. */
  readonly closesLane?: "clients" | "clients and scripts";
  /** Only what writes is refused: the lane stays open for reads. */
  readonly sparesReads?: boolean;
  /** It cannot refuse a client's command for which `Refusals.#isOrdinary` holds. */
  readonly sparesOrdinary?: boolean;
  /** A command that a client has sent. */
  readonly client?: Check;
  /** The same command when it has waited for a key and is run again. */
  readonly woken?: Check;
  /** A queued command that EXEC is about to run. */
  readonly exec?: Check;
  /** A command that a script calls; the client is the one that runs the script. */
  readonly script?: ScriptCheck;
}

/** The text of the first check that refuses the command. */
export function firstRefusal(
  checks: readonly ScriptCheck[],
  client: Client,
  entry: CommandEntry,
  script: ScriptRights,
): string | undefined {
  for (let i = 0; i < checks.length; i++) {
    const text = checks[i](client, entry, script);
    if (text !== undefined) return text;
  }
  return undefined;
}
