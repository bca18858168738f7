/**
 * CPU time of slow commands, to tell those that worked from those that were kept from
 * it: by other processes, by swapping, by a limit of the container. To ask the system
 * takes longer than most commands, so the cron does it, and whoever logs a command that
 * was slow enough to have waited.
 */

import { CPU_MEASURED_MICROSECONDS_MIN } from "../../base/limits.ts";
import type { Services } from "../../framework/services.ts";

/** Samples the CPU time of the main thread. */
export class CpuTime {
  readonly #services: Services;
  /** When it was sampled last, in ms of the monotonic clock, and what it was then. */
  #sampledMs = Infinity;
  #microseconds = 0;

  constructor(services: Services) {
    this.#services = services;
  }

  /** CPU time of the thread that executes, in microseconds. */
  sample(): number {
    this.#sampledMs = this.#services.clock.monotonicMs();
    this.#microseconds = this.#read();
    return this.#microseconds;
  }

  #read(): number {
    const { user, system } = this.#services.process.mainThreadCpuSeconds();
    return (user + system) * 1e6;
  }

  /**
   * The most that a command can have had of it which has taken so long until now: as
   * much as the thread has had since the last sample. 0: it is not known.
   */
  ofCommand(microseconds: number): number {
    const { clock, config } = this.#services;
    if (
      microseconds < CPU_MEASURED_MICROSECONDS_MIN ||
      !config.values.offCpuTracking
    ) return 0;
    // A script that was suspended began before.
    const startMs = clock.monotonicMs() - microseconds / 1000;
    if (this.#sampledMs > startMs) return 0;
    return Math.min(microseconds, this.#read() - this.#microseconds);
  }
}
