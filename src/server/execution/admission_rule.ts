/** An admission rule: one reason why a command may not run, or not yet. */

import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import type { Obstacle } from "../../framework/wait.ts";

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

/**
 * The order of the rules, which is that of Redis: a command that breaks several gets the
 * error of the first. Within a phase, rules are checked in the order in which they came.
 */
export const PHASES = [
  "arrival",
  // The command itself and the user's permissions. Only these apply to replayed scripts.
  "request",
  "routing",
  "memory",
  "disk",
  "role",
  "mode",
  "staleness",
  "loading",
  "busy",
  "link",
  // From here on, commands wait instead of failing.
  "ordering",
  "pause",
  "throttle",
  // The load stage.
  "transfers",
  "locks",
  "reads",
] as const;

/** An obstacle that a rule has found. */
export interface Hold extends Obstacle {
  /** Has the command in the current frame run elsewhere; false if it must wait first. */
  divert?(client: Client, entry: CommandEntry): boolean;
  /** A standalone server has no such wait, so it shortens that of a blocking command. */
  readonly countsTowardsTimeout?: boolean;
}

/** An error text, something to wait for, or undefined if the command may go on. */
export type Verdict = string | Hold | undefined;

/** Examines the command in the current frame. */
export type Check<Result = Verdict> = (
  client: Client,
  entry: CommandEntry,
) => Result;

/** Those for whom a rule can close the fast lane. Closing it for scripts closes it for clients. */
export type LaneUser = "clients" | "scripts";

/** A rule applies on the occasions for which it has a check. */
export interface AdmissionRule {
  readonly name: string;
  readonly phase: typeof PHASES[number];
  /** Whether the rule can concern a command at all, whatever the moment. */
  readonly concerns?: (entry: CommandEntry) => boolean;
  /** Whether it applies now; absent if it always does. `updateAdmission` must follow each change. */
  readonly isInForce?: () => boolean;
  /** While the rule is in force, the commands that it concerns do not run in the fast lane. */
  readonly closesLane?: LaneUser;
  /** It never stops a client's command for which `isOrdinary` holds (core_rules.ts). */
  readonly sparesOrdinary?: boolean;
  /** A client has sent the command, which is to run or to be queued. */
  readonly client?: Check;
  /** The command has been admitted, and is about to run. */
  readonly load?: Check;
  /** A key of a blocked command is ready. Any verdict keeps it blocked until `blocking.endPause`. */
  readonly holdsWoken?: Check;
  /** That command is about to run again. With a hold, it is processed as a new one. */
  readonly woken?: Check;
  /** EXEC is about to run the queued command. */
  readonly exec?: Check<string | undefined>;
  /** A script calls the command; the client is the one that runs the script. */
  readonly script?: (
    client: Client,
    entry: CommandEntry,
    script: ScriptRights,
  ) => string | undefined;
}

/** The same check for a command that arrives and for one that has been blocked. */
export function both(check: Check): { client: Check; woken: Check } {
  return { client: check, woken: check };
}

/** For `concerns`: commands with any of these flags. */
export function has(flags: number): (entry: CommandEntry) => boolean {
  return ({ flagBits }) => (flagBits & flags) !== 0;
}

/** For `concerns`: the same, and EXEC and scripts, whose flags depend on what they run. */
export function mayHave(flags: number): (entry: CommandEntry) => boolean {
  return ({ flagBits, traits }) =>
    (flagBits & flags) !== 0 || traits.runsQueue || traits.script !== undefined;
}
