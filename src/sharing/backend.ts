/** The server, as the owner's half of the sharing protocol sees it. */

import type { Backlog, BacklogRoom } from "./backlog.ts";
import type { Call } from "./calls.ts";
import type { ConnectionState, StateChange } from "./connection_state.ts";
import type { ErrorWords } from "./errors.ts";
import type { Gate } from "./outbox.ts";
import type { OptionTexts } from "./settings.ts";

/** What happens to a member's connections, besides replies. */
export interface SessionEvents {
  /** Says when output may be taken from the server. */
  readonly backlog: Pick<Backlog, "whenRoom" | "isStalled">;
  /** Bytes for a `client` that are no reply, valid during the call. */
  onPush(connection: number, bytes: Uint8Array): void;
  /** Only within `checkpoint`. */
  onState(connection: number, change: StateChange): void;
  /** The server has closed it. */
  onClosed(connection: number): void;
  /** A call may have blocked, or the session may have settled, without a reply. */
  onPause(): void;
  /** The same for calls that need no messages, and after their last replies. */
  onLocalPause(): void;
}

/** The connections of one member. Unless that is local, their replies do not wait for the log. */
export interface Session {
  /** Whether all calls that have begun are answered or blocked. */
  readonly isSettled: boolean;
  /** Whether every command that has run has its reply. */
  readonly isAnswered: boolean;
  /** To be called before the connection's first call. */
  restore(connection: number, state: ConnectionState): void;
  /** Runs nothing before `delay` resolves. */
  request(call: Call, delay?: Promise<void>): void;
  /** Reports changed states and blocked calls. False, and nothing, if a state awaits replies. */
  checkpoint(): boolean;
  /** Ordinary clients begin no further command. */
  stop(): void;
  close(): void;
}

export interface Backend extends Gate {
  /** The longest that closing waits for the calls that were made before it. */
  readonly closeTimeoutMs: number;
  readonly room: BacklogRoom;
  /** Makes the data at least so durable. */
  meet(demands: OptionTexts, done: (error?: ErrorWords) => void): void;
  openSession(isLocal: boolean, events: SessionEvents): Session;
  /** Has the log take the owner's annotations now, if it can. */
  annotateLog(): void;
  /** Hands the members over, and ends the server. */
  close(onFailure: (error: ErrorWords) => void): void;
}
