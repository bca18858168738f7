/**
 * Queries that have arrived in one round. Their turns are postponed until several have been
 * read, so that no system call cools the caches between them (cohort scheduling), and so
 * that the core can prefetch their keys together (asm/commands/lane_ahead.ts).
 */

import { type Core, NOTED_KEYS_MAX } from "../../core/mod.ts";
import { Batch } from "./batch.ts";
import type { Turns } from "../execution/turns.ts";

/** A client with a complete query. */
export interface Arrival {
  /** Runs its turn, unless it has had one or is held up. */
  resume(): void;
}

/** The clients whose turns wait for the end of the round. */
export class Arrivals {
  readonly #core: Core;
  readonly #turns: Turns;
  readonly #waiting: Batch<Arrival>;

  constructor(core: Core, turns: Turns) {
    this.#waiting = new Batch(NOTED_KEYS_MAX, () => this.run());
    this.#turns = turns;
    this.#core = core;
  }

  /** Takes a client whose buffer holds nothing but what has just been read. */
  add(arrival: Arrival, db: number, query: number, length: number): void {
    this.#core.x.laneNoteKey(db, query, length);
    this.#waiting.add(arrival);
  }

  /** Runs the turns that wait. To be called before the turn of a later query. */
  run(): void {
    const waiting = this.#waiting;
    if (waiting.isEmpty) return;
    this.#core.x.laneLookForNoted();
    this.#turns.setCohort(true);
    while (!waiting.isEmpty) waiting.shift().resume();
    this.#turns.setCohort(false);
  }
}
