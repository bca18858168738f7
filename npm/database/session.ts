/**
 * The seam between an `open()` and the owner of its database, which runs the server. The
 * owner is in the same thread (npm/owner), or behind a stream (npm/sharing).
 */

import type { Stream } from "../../src/base/interfaces.ts";
import type { Part } from "../../src/base/resp/encoder.ts";
import type { Failure } from "../errors.ts";

export type Commands = readonly (readonly Part[])[];

/**
 * - `commands`: has a reply for each.
 * - `transaction`: the same, between MULTI and EXEC.
 * - `feed`: one command whose replies have no end.
 * - `disconnect`: closes the connection.
 * - `log`: the last lines of the log.
 * - `end`: ends the session, when its calls are answered.
 * - The others are the methods of `Database` for tests.
 */
export type Verb =
  | "commands"
  | "transaction"
  | "feed"
  | "disconnect"
  | "log"
  | "end"
  | "advance"
  | "snapshot"
  | "restore"
  | "dropConnections";

/** The connection of the calls that are made on the database itself. */
export const SHARED = 0;

/** A request. It ends with its last reply, or with one failure. */
export interface Call {
  readonly verb: Verb;
  /** Other numbers than {@linkcode SHARED} get a connection when they are first used. */
  readonly connection: number;
  readonly commands: Commands;
  /** Takes a reply in RESP, which is valid during the call. No more come until a result resolves. */
  onReply(reply: Uint8Array): Promise<void> | void;
  onFailure(error: Failure): void;
}

export function replyCountOf({ verb, commands }: Call): number {
  if (verb === "feed") return Infinity;
  return verb === "commands" || verb === "transaction" ? commands.length : 1;
}

/** What the next owner must know of the shared connection. The user "" has all rights. */
export type ConnectionState = readonly [
  db: number,
  protocol: number,
  user: string,
];

export const FIRST_STATE: ConnectionState = [0, 2, ""];

/** The way in which a session has ended. */
export type SessionEnd =
  /** The database has ended with it. */
  | { readonly kind: "closed"; readonly error?: Failure }
  /** Another owner can continue. These calls have certainly not run. */
  | {
    readonly kind: "lost";
    readonly unsent: readonly Call[];
    readonly state: ConnectionState;
  };

/** The connection of an ordinary client, such as ioredis. */
export interface ClientStream {
  readonly stream: Stream;
  /** After its end: why unanswered commands must not be sent again, if so. */
  doubt(): string | undefined;
}

export interface Session {
  /** `onEnd` is called once, after all calls that have run are answered or have failed. */
  start(onEnd: (end: SessionEnd) => void): void;
  /** A session in this thread runs nothing before `delay` resolves. */
  request(call: Call, delay?: Promise<void>): void;
  openClient(): Promise<ClientStream>;
  /** Takes the stream of an ordinary client, if the server is in this thread. */
  accept?(stream: Stream): void;
}
