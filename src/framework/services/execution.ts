/** The command lifecycle, as handlers see it. */

import type { Client } from "../client.ts";
import type { CommandEntry } from "../entries.ts";
import type { Obstacle } from "../wait.ts";

/** Runs commands on behalf of other commands, and postpones them. */
export interface Executor<Call> {
  /** The command that is running, or that ran last. */
  readonly call: Call;
  /** EXEC: runs the queued command in the current frame, or replies why it may not run any more. */
  executeQueued(client: Client, entry: CommandEntry): void;
  /** Runs the end of a command that has waited, its arguments in the current frame. `workedMs` is the time of its earlier slices. */
  resume(
    client: Client,
    entry: CommandEntry,
    end: (call: Call) => void,
    workedMs?: number,
  ): void;
  /**
   * Keeps the command in the current frame until the obstacle resumes its client. It then
   * passes all checks again. A handler may do this before it has done anything else.
   */
  postpone(client: Client, entry: CommandEntry, obstacle: Obstacle): void;
  /** Calls `rest`, with the current arguments, when the client's suspended script has ended. */
  afterScript(client: Client, rest: () => void): void;
  /** Ends MULTI without running anything: DISCARD, RESET, a client that goes. */
  discardTransaction(client: Client): void;
}

/** The clock of the current turn. */
export interface TurnClock {
  /** Unix time in milliseconds. */
  readonly nowMs: number;
  /** Reads the system's clock. */
  tick(): void;
}
