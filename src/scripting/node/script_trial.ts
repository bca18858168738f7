/**
 * Figures of a compiled script, which may have to run again in the interpreter: then
 * the first run is not to be counted. Histograms keep it, and so do the slow log and
 * that of access control.
 */

import type { Server } from "../../server/server.ts";

/** Calls, microseconds, calls that failed, and calls that were refused. */
const FIGURES = 4;

/** Remembers the statistics from before the script. */
export class ScriptTrial {
  readonly #server: Server;
  /** By the ids of commands: the last trial that has run it. */
  readonly #trials: Uint32Array;
  #trial = 0;
  /** Ids of the commands that the script has run, and what their figures were before. */
  readonly #ids: Uint32Array;
  readonly #figures: Float64Array;
  #count = 0;
  #commandsProcessed = 0;

  constructor(server: Server) {
    this.#server = server;
    const { length } = server.commandStats.figures;
    this.#trials = new Uint32Array(length);
    this.#ids = new Uint32Array(length);
    this.#figures = new Float64Array(length * FIGURES);
  }

  begin(): void {
    const { stats } = this.#server;
    this.#count = 0;
    this.#trial = (this.#trial + 1) >>> 0;
    this.#commandsProcessed = stats.commandsProcessed;
    stats.markErrors();
  }

  /** The script is about to run a command. */
  note(id: number): void {
    if (this.#trials[id] === this.#trial) return;
    this.#trials[id] = this.#trial;
    const place = this.#count++;
    this.#ids[place] = id;
    const { calls, microseconds, failedCalls, rejectedCalls } =
      this.#server.commandStats.figures[id];
    const first = place * FIGURES;
    this.#figures[first] = calls;
    this.#figures[first + 1] = microseconds;
    this.#figures[first + 2] = failedCalls;
    this.#figures[first + 3] = rejectedCalls;
  }

  takeBack(): void {
    const { core: { x }, stats, commandStats } = this.#server;
    for (let place = 0; place < this.#count; place++) {
      const figures = commandStats.figures[this.#ids[place]];
      const first = place * FIGURES;
      figures.calls = this.#figures[first];
      commandStats.microseconds -= figures.microseconds -
        this.#figures[first + 1];
      figures.microseconds = this.#figures[first + 1];
      figures.failedCalls = this.#figures[first + 2];
      figures.rejectedCalls = this.#figures[first + 3];
    }
    stats.commandsProcessed = this.#commandsProcessed;
    stats.restoreErrors();
    x.scriptLookupsRestore();
  }
}
