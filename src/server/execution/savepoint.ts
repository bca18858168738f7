/**
 * A savepoint before a write within a script. While the undo log is open, a primitive
 * that runs out of memory stops halfway and relies on a rollback. The script may catch
 * the error with `redis.pcall` and commit, so the write is rolled back by itself.
 */

import type { Services } from "../../commands/services.ts";
import type { Outcomes } from "../changes/outcomes.ts";

/** Parts of the server that a savepoint uses. */
export interface SavepointParts {
  readonly outcomes: Outcomes;
}

/** Positions in the undo log, the effects and the deferred outcomes. Scripts do not nest, so one is enough. */
export class Savepoint {
  readonly #parts: SavepointParts;
  readonly #services: Services;
  #undoMark = 0;
  #effectsMark = 0;
  #outcomesMark = 0;

  constructor(parts: SavepointParts, services: Services) {
    this.#parts = parts;
    this.#services = services;
  }

  /** Sets the savepoint; false if no undo log is open. */
  set(): boolean {
    const { core: { x }, effects } = this.#services;
    if (x.undoIsOpen() === 0) return false;
    this.#undoMark = x.undoMark();
    this.#effectsMark = effects.mark();
    this.#outcomesMark = this.#parts.outcomes.mark();
    return true;
  }

  /** Rolls back to the savepoint, at which the count of changes was `dirty`. */
  rollBack(dirty: number): void {
    const { core: { x }, effects, lifecycle } = this.#services;
    if (x.undoRollback(this.#undoMark) === 0) {
      lifecycle.crash("out of memory rolling back a failed command", undefined);
    }
    effects.truncate(this.#effectsMark);
    this.#parts.outcomes.truncate(this.#outcomesMark);
    x.dirtyAdd(dirty - x.dirtyCount());
  }
}
