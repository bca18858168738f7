/** Everything that a connection needs of the server around it. */

import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import type { Config, OutputBufferLimit } from "../../config/mod.ts";
import type { Core } from "../../core/mod.ts";
import type { ServerStats } from "../../monitoring/stats/stats.ts";
import type { Arrivals } from "./arrivals.ts";
import type { Backlog } from "./backlog.ts";
import type { ClientEviction } from "./client_eviction.ts";
import type { LoginQueries } from "./login_queries.ts";
import type { Outbox } from "./outbox.ts";
import type { Replies } from "./replies.ts";
import type { SendBuffers } from "./send_buffers.ts";

/** Parts of the server that a connection uses. */
export interface ConnectionParts {
  readonly core: Core;
  readonly config: Config;
  readonly stats: ServerStats;
  readonly arrivals: Arrivals;
  readonly backlog: Backlog;
  readonly clientEviction: ClientEviction;
  readonly loginQueries: LoginQueries;
  readonly outbox: Outbox;
  readonly replies: Replies;
  readonly sendBuffers: SendBuffers;
  readonly dispatcher: {
    process(client: Client, id: number): void;
    processUnknown(client: Client): void;
    protocolError(client: Client): void;
    outOfMemory(client: Client, entry: CommandEntry): void;
  };
  readonly executor: { noteLargeReply(client: Client): void };
  /** The fast lane, and what it has left of the input. */
  readonly lane: {
    modeFor(client: Client, bytes: number): number;
    /** The commands that it has run in this turn. */
    readonly calls: number;
    readonly left: number;
    readonly position: number;
  };
  readonly turns: {
    readonly nowMs: number;
    tick(): void;
    begin(client: Client, bytes: number): void;
    end(client: Client): void;
  };
  /** The gate through which replies leave. */
  readonly replyGate: CommitWaits & {
    readonly isOpen: boolean;
    add(connection: HeldConnection): void;
    hurryIfMany(): void;
  };
  /** The pause in force, if there is one. */
  readonly pause: { readonly mode: string | undefined };
  /** No commands are run. */
  readonly isEnding: boolean;
  /** Makes the lane end a turn that adds much to the output of `bytes`. */
  limitLane(bytes: number): void;
  afterWaitingEvents(callback: () => void): void;
}

/** The reply gate, for callers that wait with callbacks. */
export interface CommitWaits {
  /** Calls `release` when everything that has happened is committed, or `close` if it may never be. */
  whenCommitted(release: () => void, close: () => void): void;
}

/** Conditions for replies to leave. */
export interface Awaited {
  /** Position in the stream of effects. */
  offset: number;
  /** Time on the monotonic clock, milliseconds; -Infinity: none. */
  ms: number;
}

/** A connection whose replies wait. */
export interface HeldConnection {
  /** Conditions for them to leave; set by the gate. */
  readonly awaited: Awaited;
  /** Sends the replies, and goes on with the client's commands. */
  release(): void;
  close(): void;
}

/** A connection, as its registry closes it. */
export interface OwnedConnection {
  readonly client: Client;
  /** Closes the socket and frees the buffers. */
  dispose(): void;
}

/** The registry that a connection belongs to. */
export interface Owner {
  close(
    connection: OwnedConnection,
    reason: string | undefined,
    level?: "verbose" | "warning",
  ): void;
  outputLimit(client: Client): OutputBufferLimit;
  /** Closes a client for the output that it has not taken. */
  closeBeyondLimit(connection: OwnedConnection): void;
  /** A replica's link carries the stream: a reply would be taken for a part of it. */
  closeForReply(connection: OwnedConnection): void;
}
