/**
 * A trial that is not rolled back between the rounds of its transaction. A script that keeps
 * returning to a key would otherwise replay all its effects for each call, which is quadratic.
 *
 * To the rest of the server it is a suspended script. Whoever needs the data has it rolled
 * back, at once or after a few times what that costs the transaction (ski rental), so both
 * the script's time and the others' waits stay in proportion.
 */

import { WaitQueue } from "../../../framework/wait.ts";
import type { Server } from "../../../server/server.ts";
import type { RedoLog } from "../redo_log.ts";

/** Others wait for this multiple of the time that replaying the redo log takes. */
const WAIT_FACTOR = 4;
/** A shorter wait is not worth parking anybody. */
const WAIT_MS_MIN = 1;
/** The longest that background work waits, unless clients wait longer. */
const IDLE_MS = 50;

/** Closes the fast lane for all slots, or opens it again. */
export type Lanes = { suspendLanes(isSuspended: boolean): void };

/** Knows whose trial is open, and parks those who wait for its end. */
export class OpenTrial {
  /** The redo log whose effects the data have. */
  redo: RedoLog | undefined = undefined;
  readonly #clients = new WaitQueue("lock");
  #callbacks: (() => void)[] = [];
  #untilMs = 0;
  #isAwaited = false;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(
    readonly server: Server,
    readonly lanes: Lanes,
    readonly rollBack: () => void,
  ) {}

  /** A round has ended, and its trial is to stay. */
  keep(redo: RedoLog): void {
    if (this.redo === redo) return void (this.#isAwaited && this.obstacle());
    const waitMs = WAIT_FACTOR * redo.replayMs;
    this.redo = redo;
    this.#isAwaited = false;
    this.#untilMs = waitMs < WAIT_MS_MIN
      ? 0
      : this.server.clock.monotonicMs() + waitMs;
    this.#timer = setTimeout(this.close, Math.ceil(Math.max(waitMs, IDLE_MS)));
    this.server.state.isScriptBusy = true;
    this.lanes.suspendLanes(true);
  }

  /** Somebody needs the data: undefined if they can be used now. */
  obstacle(): WaitQueue | undefined {
    if (this.redo === undefined) return undefined;
    const leftMs = this.#untilMs - this.server.clock.monotonicMs();
    if (leftMs <= 0) return void this.close();
    if (!this.#isAwaited) {
      this.#isAwaited = true;
      clearTimeout(this.#timer);
      this.#timer = setTimeout(this.close, Math.ceil(leftMs));
    }
    return this.#clients;
  }

  /** Whether a request of another transaction must be given to `defer`. */
  get delays(): boolean {
    return this.#callbacks.length > 0 || this.obstacle() !== undefined;
  }

  defer(callback: () => void): void {
    this.#callbacks.push(callback);
  }

  /** Rolls the trial back, if one is open. */
  readonly close = (): void => {
    if (this.redo === undefined) return;
    this.redo = undefined;
    clearTimeout(this.#timer);
    this.server.state.isScriptBusy = false;
    this.rollBack();
    this.lanes.suspendLanes(false);
    this.#clients.resumeAll();
    if (this.#callbacks.length > 0) queueMicrotask(this.#runDeferred);
  };

  readonly #runDeferred = (): void => {
    for (const callback of this.#callbacks.splice(0)) {
      this.close();
      callback();
    }
  };
}
