/**
 * A command that has been left because a script takes long: what remains to be
 * done of it, layer by layer, the innermost first (a script, a transaction that
 * runs it, the accounting of the command).
 */

import type { Core } from "../../core/mod.ts";
import type { Working } from "../../framework/wait.ts";

/** Something to be done with the arguments there were. */
interface Rest {
  /** A saved argument frame; 0: there was no memory for it. */
  readonly frame: number;
  readonly run: () => void;
}

/** The wait of a client whose script has been suspended. */
export class Suspension implements Working {
  readonly state = "working";
  readonly reason = "script";
  /** When the script began, on the monotonic clock. */
  readonly startedMs: number;
  readonly #core: Core;
  #rest: Rest[] = [];

  constructor(core: Core, startedMs: number) {
    this.#core = core;
    this.startedMs = startedMs;
  }

  /** Adds what is to be done then, with the current arguments. */
  add(run: () => void): void {
    this.#rest.push({ frame: this.#core.x.frameSave(), run });
  }

  /**
   * Does what remains. If it is suspended again on the way, what is left then
   * is left to that suspension, which `current` gives.
   */
  finish(current: () => Suspension | undefined): void {
    const { x } = this.#core;
    const rest = this.#rest;
    this.#rest = [];
    for (let i = 0; i < rest.length; i++) {
      const { frame, run } = rest[i];
      x.framePush();
      if (frame !== 0) x.frameLoad(frame);
      run();
      x.framePop();
      if (frame !== 0) x.free(frame);
      const again = current();
      if (again === undefined) continue;
      again.#rest = again.#rest.concat(rest.slice(i + 1));
      return;
    }
  }
}
