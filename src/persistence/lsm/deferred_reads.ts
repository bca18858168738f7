/**
 * The reads that a command has started and must wait for
 * (docs/internals/decisions/0064-reads-that-do-not-block.md).
 */

import type { Core } from "../../core/mod.ts";
import { FetchWouldBlock } from "../../keyspace/mod.ts";
import { Latch } from "./latch.ts";
import type { OnMiss } from "./lookups.ts";

/** One instance, because a stack trace costs more than a fetch. */
export const WOULD_BLOCK: FetchWouldBlock = new FetchWouldBlock();

/** Decides which fetches are deferred, and gathers their reads until the command is postponed. */
export class DeferredReads {
  /** Reads that were known to need a device. */
  misses = 0;
  /** The reads since the last `take`. */
  latch: Latch = new Latch();
  readonly #core: Pick<Core, "isAbandonable">;
  #isProbing = false;

  constructor(core: Pick<Core, "isAbandonable">) {
    this.#core = core;
  }

  /** For a key or page that the running command needs. */
  readonly onMiss: OnMiss = () => {
    this.misses++;
    return this.#core.isAbandonable?.() === true ? this.latch : undefined;
  };

  /** For an optional page, which only a probe defers. */
  readonly onOptionalMiss: OnMiss = () => {
    if (!this.#isProbing) return undefined;
    this.misses++;
    return this.latch;
  };

  /** Whether there is anything to wait for. */
  get hasReads(): boolean {
    return this.latch.count > 0;
  }

  /** Resolves when the reads so far have ended. */
  take(): Promise<void> {
    const { latch } = this;
    this.latch = new Latch();
    return latch.whenOpen();
  }

  /** Runs work whose optional pages are to be waited for. */
  probe(work: () => void): void {
    this.#isProbing = true;
    try {
      work();
    } finally {
      this.#isProbing = false;
    }
  }
}
