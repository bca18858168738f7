/**
 * A savepoint before a write that can fail halfway. While the undo log is open, a
 * primitive that runs out of memory stops and relies on a rollback. A script may catch
 * the error with `redis.pcall` and commit, so the write is rolled back by itself.
 *
 * A write to a paged value can meet an unreadable page at any point. Outside a script,
 * its savepoint opens the undo log, and ends it.
 */

import type { Services } from "../../framework/services.ts";
import type { Outcomes } from "../changes/outcomes.ts";

/** Positions in the undo log, the effects and the deferred outcomes. Writes do not nest, so one is enough. */
export class Savepoint {
  readonly #outcomes: Outcomes;
  readonly #services: Services;
  /** 0 if the savepoint has opened the undo log. */
  #undoMark = 0;
  #effectsMark = 0;
  #outcomesMark = 0;

  constructor(services: Services, outcomes: Outcomes) {
    this.#outcomes = outcomes;
    this.#services = services;
  }

  /** Sets the savepoint. `release` or `rollBack` must follow. */
  set(): void {
    const { core: { x }, effects } = this.#services;
    this.#undoMark = x.undoIsOpen() === 0 ? 0 : x.undoMark();
    this.#effectsMark = effects.mark();
    this.#outcomesMark = this.#outcomes.mark();
    if (this.#undoMark !== 0) return;
    x.undoBegin();
    this.#outcomes.hold();
  }

  /** Keeps what was done since the savepoint. */
  release(): void {
    const { x } = this.#services.core;
    if (this.#undoMark !== 0) return x.undoRelease(this.#undoMark);
    x.undoCommit();
    this.#outcomes.release();
  }

  /** Rolls back to the savepoint, at which the count of changes was `dirty`. */
  rollBack(dirty: number): void {
    const { core: { x }, effects, lifecycle } = this.#services;
    if (x.undoRollback(this.#undoMark) === 0) {
      lifecycle.crash("out of memory rolling back a failed command", undefined);
    }
    effects.truncate(this.#effectsMark);
    this.#outcomes.truncate(this.#outcomesMark);
    x.dirtyAdd(dirty - x.dirtyCount());
    this.release();
  }
}
