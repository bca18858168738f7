/** The requests of an `open()`, and what the next owner must know to continue them. */

import { toBytes } from "../base/byte_string.ts";
import type { Part } from "../base/resp/encoder.ts";
import type { Failure } from "./errors.ts";

export type Commands = readonly (readonly Part[])[];

/**
 * - `commands`: has a reply for each.
 * - `transaction`: the same, between MULTI and EXEC.
 * - `client`: the commands of an ordinary client, each as one part with its RESP.
 * - `feed`: one command whose replies have no end.
 * - `track`: has a reply whenever what its connection has read changes. Its parts are prefixes.
 * - `disconnect`: closes the connection.
 * - `log`: the last lines of the log.
 * - `preload`: loads the code that commands would load when they first need it.
 * - `end`: ends the session, when its calls are answered.
 * - The others are methods of `Database`.
 */
export type Verb =
  | "commands"
  | "transaction"
  | "client"
  | "feed"
  | "track"
  | "disconnect"
  | "log"
  | "preload"
  | "end"
  | "advance"
  | "snapshot"
  | "restore"
  | "import"
  | "dropConnections";

/** The connection of the calls that are made on the database itself. */
export const SHARED = 0;

/** The reply to a call that has no result. */
export const OK: Uint8Array = toBytes("+OK\r\n");

/**
 * What is known of a call that a former owner has got and not answered, from best to worst.
 * - `none`: it has not run.
 * - `unlogged`: it may have run, but has changed no data.
 * - `unknown`: it may have changed data.
 * - `fatal`: it may have ended that owner.
 */
export const DOUBTS = ["none", "unlogged", "unknown", "fatal"] as const;
export type Doubt = typeof DOUBTS[number];

/** How a call that waits continues at the next owner. Texts are byte strings. */
export interface Resumption {
  readonly db: number;
  readonly user: string;
  /** Of a blocked command: its arguments, in which the server has resolved `$` and the like. */
  readonly command?: readonly string[];
  /** Its deadline in Unix time, if it has one. */
  readonly untilMs?: number;
}

/** A request. It ends with its last reply, or with one failure. */
export interface Call {
  readonly verb: Verb;
  /** Other numbers than {@linkcode SHARED} get a connection when they are first used. */
  readonly connection: number;
  readonly commands: Commands;
  readonly doubt?: Doubt;
  readonly resumption?: Resumption | undefined;
  /** The session sets these before the first reply. Secret replies are not logged. */
  mayWrite?: boolean;
  isSecret?: boolean;
  /**
   * Takes a reply in RESP, which is valid during the call.
   * @param count the commands of a `client` that these bytes answer
   */
  onReply(reply: Uint8Array, count?: number): void;
  onFailure(error: Failure): void;
  onResumption?(resumption: Resumption): void;
}

export function isEndless(verb: Verb): boolean {
  return verb === "feed" || verb === "track";
}

export function hasCommands(verb: Verb): boolean {
  return verb === "commands" || verb === "transaction" || verb === "client";
}

export function replyCountOf({ verb, commands }: Call): number {
  if (hasCommands(verb)) return commands.length;
  return isEndless(verb) ? Infinity : 1;
}
