/** Has an idle server consolidate the deltas of sorted sets (asm/keyspace/consolidation.ts). */

import { FetchWouldBlock } from "../../keyspace/mod.ts";
import type { Server } from "../../server/server.ts";
import type { KeyStore } from "../mod.ts";

/** A step repeats its reads after so many waits only by blocking, so that it gets on. */
const WAITS_MAX = 16;
/** The steps between two turns of clients. */
const TURN_STEPS = 32;

export class Consolidator {
  readonly #server: Server;
  readonly #keys: KeyStore;
  readonly #isIdle: () => boolean;
  #isRunning = false;
  #waits = 0;

  constructor(server: Server, keys: KeyStore, isIdle: () => boolean) {
    this.#server = server;
    this.#keys = keys;
    this.#isIdle = isIdle;
  }

  /** To be called by the cron. */
  cron(): void {
    if (this.#isRunning || !this.#isIdle()) return;
    this.#isRunning = true;
    this.#continue();
  }

  readonly #continue = (): void => this.#server.whenSettled(this.#turn);

  readonly #turn = (): void => {
    const { afterWaitingEvents, core, state } = this.#server;
    const { deferred } = this.#keys;
    const mayRun = this.#isIdle() && !state.isLoading;
    core.isAbandonable = (): boolean => this.#waits < WAITS_MAX;
    try {
      for (let i = 0; i < TURN_STEPS; i++) {
        this.#isRunning = mayRun && core.x.consolidationStep() !== 0;
        this.#waits = 0;
        if (!this.#isRunning) return;
        if (deferred.hasReads) break;
      }
    } catch (error) {
      if (!core.fetchErrors!.has(error)) throw error;
      core.x.consolidationAbort(!(error instanceof FetchWouldBlock));
      this.#waits++;
    } finally {
      core.isAbandonable = undefined;
    }
    if (deferred.hasReads) deferred.take().then(this.#continue);
    else afterWaitingEvents(this.#continue);
  };
}
