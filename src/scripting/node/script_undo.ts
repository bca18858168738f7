/**
 * The fate of a script's work: kept when the script has succeeded, taken back
 * without a trace when it has failed (`lua-transactional yes`).
 */

import type { Server } from "../../server/server.ts";
import { SCRIPTING_OPTIONS } from "../options.ts";

/** Opens the undo log for a script, and commits or rolls back at its end. */
export class ScriptUndo {
  /** Whether the script that runs, or ran last, is undone if it fails. */
  isTransactional = false;
  /** Whether it can be undone. */
  #isLogged = false;
  readonly #server: Server;
  #expiredKeys = 0;
  #expiredFields = 0;

  constructor(server: Server) {
    this.#server = server;
  }

  /**
   * A script is about to begin: the core's `scriptBegin`, or `scriptMark`, is to follow.
   *
   * @param isTrial it may have to begin again, and has to be undone then in any case
   * @returns whether changes are to be logged
   */
  begin(isTrial: boolean): boolean {
    const server = this.#server;
    server.effects.beginTransaction();
    // Listeners hear of earlier changes now: these are not the script's.
    server.changeLog.drain();
    server.changeLog.isHeld = true;
    this.isTransactional =
      server.config.of(SCRIPTING_OPTIONS).values.luaTransactional;
    this.#isLogged = this.isTransactional || isTrial;
    if (!this.#isLogged) return false;
    server.outcomes.hold();
    server.pubsub.hold = this.#hold;
    this.#expiredKeys = server.keyspace.stats.expiredKeys;
    this.#expiredFields = server.keyspace.stats.expiredFields;
    return true;
  }

  readonly #hold = (deliver: () => void): void =>
    this.#server.outcomes.run(deliver);

  /** It has ended. */
  end(hasSucceeded: boolean): void {
    this.#end(hasSucceeded || !this.isTransactional);
  }

  /** It begins again: nothing of it stays. */
  takeBack(): void {
    this.#end(false);
  }

  #end(stays: boolean): void {
    const server = this.#server;
    const { x } = server.core;
    server.changeLog.isHeld = false;
    if (this.#isLogged) {
      if (stays) x.undoCommit();
      else this.#undo();
      server.pubsub.hold = undefined;
      if (stays) server.outcomes.release();
      else server.outcomes.drop();
    }
    server.effects.endTransaction();
  }

  #undo(): void {
    const server = this.#server;
    const { x } = server.core;
    if (x.undoRollback(0) === 0) {
      server.lifecycle.crash(
        "out of memory rolling back a failed script",
        undefined,
      );
    }
    server.effects.truncate(x.scriptEffectsMark());
    server.changeLog.forget();
    x.scriptDirtyRestore();
    const { stats } = server.keyspace;
    stats.expiredKeys = this.#expiredKeys;
    stats.expiredFields = this.#expiredFields;
  }
}
