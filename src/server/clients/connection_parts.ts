/** Everything that a connection needs of the server around it. */

import type { BufferPool } from "../../base/buffer_pool.ts";
import type { SetTimer } from "../../base/platform.ts";
import type { Background } from "../../framework/chore.ts";
import type { Client } from "../../framework/client.ts";
import type { TransientMemory } from "../../framework/transient_memory.ts";
import type { Config, OutputBufferLimit } from "../../config/mod.ts";
import type { Core } from "../../core/mod.ts";
import type { ServerStats } from "../../monitoring/stats/stats.ts";
import type { Arrivals } from "./arrivals.ts";
import type { Backlog } from "./backlog.ts";
import type { BufferRoom } from "./buffer_room.ts";
import type { ClientEviction } from "./client_eviction.ts";
import type { LoginQueries } from "./login_queries.ts";
import type { Outbox } from "./outbox.ts";
import type { Replies } from "./replies.ts";
import type { SharedReplies } from "./shared_replies.ts";
import type { PauseControl, ServerState } from "../../framework/services.ts";
import type { CommandLifecycle } from "../execution/command_lifecycle.ts";
import type { Lane } from "../execution/lane.ts";
import type { RenamedCommands } from "../execution/renamed_commands.ts";
import type { Turns } from "../execution/turns.ts";

/** The objects that all connections share. Their registry creates it. */
export interface ConnectionParts {
  readonly core: Core;
  readonly config: Config;
  readonly stats: ServerStats;
  readonly transient: TransientMemory;
  readonly arrivals: Arrivals;
  readonly backlog: Backlog;
  readonly bufferRoom: BufferRoom;
  readonly census: { touch(client: Client): void };
  readonly clientEviction: ClientEviction;
  readonly loginQueries: LoginQueries;
  readonly outbox: Outbox;
  readonly replies: Replies;
  readonly scheduler: Background;
  readonly sendBuffers: BufferPool;
  readonly sharedReplies: SharedReplies;
  readonly executor: CommandLifecycle;
  readonly renamed: RenamedCommands;
  readonly lane: Lane;
  readonly turns: Turns;
  /** The gate through which replies leave. */
  readonly replyGate: CommitWaits & {
    readonly isOpen: boolean;
    add(connection: HeldConnection): void;
    hurryIfMany(): void;
  };
  readonly pause: PauseControl;
  readonly state: ServerState;
  /** Makes the lane end a turn that adds much to the output of `bytes`. */
  limitLane(bytes: number): void;
  readonly afterWaitingEvents: (callback: () => void) => void;
  /** The platform's timers, if it has its own. */
  readonly setTimer: SetTimer | undefined;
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
