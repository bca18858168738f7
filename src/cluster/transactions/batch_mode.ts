/**
 * Puts a node that many clients keep busy into a batch mode of the system's scheduler. If it took
 * the core of a client or another node that is still sending, each command would cost a round and
 * two context switches. With a core to spare, the mode changes nothing. Beside a program that
 * never sleeps it does harm, so it ends if the node's rate falls, with exponential backoff.
 */

import type { FavorThroughput } from "../../base/platform.ts";

const BUSY_READS_PER_MS = 5;
/** For its first periods, the mode must keep this share of the rate before it. */
const TRIAL_PERIODS = 2;
const KEPT_SHARE_MIN = 0.7;
const REST_PERIODS_MAX = 128;
/** A period that is so many times as long as the one before has had a pause of the process. */
const PAUSE_FACTOR = 2;

/** Turns the scheduler's batch mode on and off by the node's rate of reads. */
export class BatchMode {
  readonly #favorThroughput: FavorThroughput | undefined;
  /** The periods since it began; undefined while it is off. */
  #age: number | undefined = undefined;
  #isWanted = false;
  #lastMs = -Infinity;
  #periodMs = Infinity;
  #readCount = 0;
  /** Reads per millisecond in the last period without the mode. */
  #rateWithout = 0;
  #restPeriods = 0;
  #nextRestPeriods = 1;

  constructor(favorThroughput: FavorThroughput | undefined) {
    this.#favorThroughput = favorThroughput;
  }

  /** A batch waits for clients, whatever their rate. */
  want(): void {
    this.#isWanted = true;
    this.#begin();
  }

  /**
   * Ends a period.
   * @param readCount the reads from clients since the start
   */
  cron(nowMs: number, readCount: number): void {
    const periodMs = nowMs - this.#lastMs;
    const rate = (readCount - this.#readCount) / periodMs;
    const wasPaused = periodMs > PAUSE_FACTOR * this.#periodMs;
    this.#periodMs = periodMs;
    const isWanted = this.#isWanted || rate >= BUSY_READS_PER_MS;
    this.#lastMs = nowMs;
    this.#readCount = readCount;
    if (wasPaused) return;
    this.#isWanted = false;
    if (this.#age === undefined) {
      this.#rateWithout = rate;
      if (this.#restPeriods > 0) this.#restPeriods--;
      if (isWanted) this.#begin();
    } else if (++this.#age > TRIAL_PERIODS) {
      this.#nextRestPeriods = 1;
      if (!isWanted) this.close();
    } else if (rate < KEPT_SHARE_MIN * this.#rateWithout) {
      this.#restPeriods = this.#nextRestPeriods;
      this.#nextRestPeriods = Math.min(4 * this.#restPeriods, REST_PERIODS_MAX);
      this.close();
    }
  }

  #begin(): void {
    if (this.#age !== undefined || this.#restPeriods > 0) return;
    this.#age = 0;
    this.#favorThroughput?.(true);
  }

  close(): void {
    this.#age = undefined;
    this.#favorThroughput?.(false);
  }
}
