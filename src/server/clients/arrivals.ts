/**
 * Short queries that have arrived in one round. Their turns are postponed to its end, so
 * that the core can prefetch their keys together, as it does for a pipeline
 * (asm/commands/lane_ahead.ts).
 */

import { type Core, NOTED_KEYS_MAX } from "../../core/mod.ts";
import { Batch } from "./batch.ts";

/** A client with a complete query. */
export interface Arrival {
  /** Runs its turn, unless it has had one or is held up. */
  resume(): void;
}

/** The clients whose turns wait for the end of the round. */
export class Arrivals {
  readonly #core: Core;
  readonly #waiting = new Batch<Arrival>(NOTED_KEYS_MAX, () => this.run());

  constructor(core: Core) {
    this.#core = core;
  }

  /** Takes a client whose query is worth a prefetch; if false, the caller runs its turn. */
  add(arrival: Arrival, db: number, query: number, length: number): boolean {
    if (this.#core.x.laneNoteKey(db, query, length) === 0) return false;
    this.#waiting.push(arrival);
    return true;
  }

  /** Runs the turns that wait. To be called before the turn of a later query. */
  run(): void {
    const waiting = this.#waiting;
    if (waiting.isEmpty) return;
    this.#core.x.laneLookForNoted();
    while (!waiting.isEmpty) waiting.shift().resume();
  }
}
