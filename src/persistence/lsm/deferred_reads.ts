/**
 * The reads that a command has started and must wait for
 * (docs/internals/decisions/0064-reads-that-do-not-block.md).
 */

import type { Core } from "../../core/mod.ts";
import { FetchWouldBlock } from "../../keyspace/mod.ts";

/** One instance, because a stack trace costs more than a fetch. */
export const WOULD_BLOCK: FetchWouldBlock = new FetchWouldBlock();

/** Decides which fetches are deferred, and keeps their reads until the command is postponed. */
export class DeferredReads {
  /** Reads that were known to need a device. */
  misses = 0;
  readonly #core: Pick<Core, "isAbandonable">;
  /** The read of the fetch that has last abandoned a command. */
  #abandoning: Promise<void> | undefined = undefined;
  /** The reads of the running probe. */
  #probed: Promise<void>[] | undefined = undefined;

  constructor(core: Pick<Core, "isAbandonable">) {
    this.#core = core;
  }

  /** The `OnMiss` of a key or page that the running command needs. */
  readonly onMiss = (): boolean => {
    this.misses++;
    this.#abandoning = undefined;
    return this.#core.isAbandonable?.() === true;
  };

  /** The `OnMiss` of an optional page, which only a probe defers. */
  readonly onOptionalMiss = (): boolean => {
    if (this.#probed === undefined) return false;
    this.misses++;
    return true;
  };

  /** Notes the read of a deferred fetch. */
  add(read: Promise<void>): void {
    if (this.#probed === undefined) this.#abandoning = read;
    else this.#probed.push(read);
  }

  /** Whether `take` has a read. */
  get hasRead(): boolean {
    return this.#abandoning !== undefined;
  }

  /** Takes the read for which a kernel or a handler has just been abandoned, if there is one. */
  take(): Promise<void> | undefined {
    const read = this.#abandoning;
    this.#abandoning = undefined;
    return read;
  }

  /** Runs a probe, and returns the reads that it has started. */
  collect(probe: () => void): Promise<void>[] {
    const reads = this.#probed = [];
    try {
      probe();
    } finally {
      this.#probed = undefined;
    }
    return reads;
  }
}
