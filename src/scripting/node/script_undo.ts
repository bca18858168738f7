/**
 * The fate of a script's work: kept when the script has succeeded, taken back
 * without a trace when it has failed (`lua-transactional yes`).
 */

import type { Lifecycle } from "../../framework/services.ts";
import type { Config } from "../../config/mod.ts";
import type { Core } from "../../core/mod.ts";
import type { Effects } from "../../effects/mod.ts";
import type { ChangeLog, Keyspace } from "../../keyspace/mod.ts";
import type { PubSub } from "../../pubsub/mod.ts";
import type { Outcomes } from "../../server/changes/outcomes.ts";

/** Parts of the server that taking back a script uses. */
export interface ScriptUndoParts {
  readonly core: Core;
  readonly config: Config;
  readonly effects: Effects;
  readonly keyspace: Keyspace;
  readonly lifecycle: Lifecycle;
  readonly outcomes: Outcomes;
  readonly pubsub: PubSub;
  readonly touched: ChangeLog;
}

/** See the top of the file. */
export class ScriptUndo {
  /** Whether the script that runs, or ran last, is undone if it fails. */
  isTransactional = false;
  /** Whether it can be undone. */
  #isLogged = false;
  readonly #parts: ScriptUndoParts;
  #expiredKeys = 0;
  #expiredFields = 0;

  constructor(parts: ScriptUndoParts) {
    this.#parts = parts;
  }

  /**
   * A script is about to begin: the core's `scriptBegin`, or `scriptMark`, is to follow.
   *
   * @param isTrial it may have to begin again, and has to be undone then in any case
   * @returns whether changes are to be logged
   */
  begin(isTrial: boolean): boolean {
    const parts = this.#parts;
    parts.effects.beginTransaction();
    // Listeners hear of earlier changes now: these are not the script's.
    parts.touched.drain();
    parts.touched.isHeld = true;
    this.isTransactional = parts.config.values.luaTransactional;
    this.#isLogged = this.isTransactional || isTrial;
    if (!this.#isLogged) return false;
    parts.outcomes.hold();
    parts.pubsub.hold = this.#hold;
    this.#expiredKeys = parts.keyspace.stats.expiredKeys;
    this.#expiredFields = parts.keyspace.stats.expiredFields;
    return true;
  }

  readonly #hold = (deliver: () => void): void =>
    this.#parts.outcomes.run(deliver);

  /** It has ended. */
  end(hasSucceeded: boolean): void {
    this.#end(hasSucceeded || !this.isTransactional);
  }

  /** It begins again: nothing of it stays. */
  takeBack(): void {
    this.#end(false);
  }

  #end(stays: boolean): void {
    const parts = this.#parts;
    const { x } = parts.core;
    parts.touched.isHeld = false;
    if (this.#isLogged) {
      if (stays) x.undoCommit();
      else this.#undo();
      parts.pubsub.hold = undefined;
      if (stays) parts.outcomes.release();
      else parts.outcomes.drop();
    }
    parts.effects.endTransaction();
  }

  #undo(): void {
    const parts = this.#parts;
    const { x } = parts.core;
    if (x.undoRollback(0) === 0) {
      parts.lifecycle.crash(
        "out of memory rolling back a failed script",
        undefined,
      );
    }
    parts.effects.truncate(x.scriptEffectsMark());
    parts.touched.forget();
    x.scriptDirtyRestore();
    const { stats } = parts.keyspace;
    stats.expiredKeys = this.#expiredKeys;
    stats.expiredFields = this.#expiredFields;
  }
}
