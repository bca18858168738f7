/** Runs the work of a comparison in time slices, and measures it. */

import { runSlices } from "../../../base/work.ts";
import type { Services } from "../../../framework/services.ts";

/** Adds up the time of work, by which the background comparison is paced. */
export class WorkTimer {
  readonly #services: Services;
  #workMs = 0;

  constructor(services: Services) {
    this.#services = services;
  }

  get workMs(): number {
    return this.#workMs;
  }

  /** The time since the last call. */
  takeWorkMs(): number {
    const workMs = this.#workMs;
    this.#workMs = 0;
    return workMs;
  }

  measure(work: () => void): void {
    const { clock } = this.#services;
    const startMs = clock.monotonicMs();
    work();
    this.#workMs += clock.monotonicMs() - startMs;
  }

  /** Repeats a step until it returns false. It never runs within a script, a transaction or a trial. */
  repeat(step: () => boolean): Promise<void> {
    const services = this.#services;
    const later = (slice: () => void): void =>
      services.afterWaitingEvents(() =>
        services.whenSettled(() => this.measure(slice))
      );
    return runSlices(services.clock, later, step);
  }
}
