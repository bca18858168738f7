/**
 * Deletions count against `lsm-max-disk` only once a checkpoint with them has been
 * measured. A write that would be refused waits for that, if keys were deleted meanwhile.
 */

import type { Clock } from "../../base/interfaces.ts";
import { type Obstacle, WaitQueue } from "../../framework/wait.ts";
import type { Keyspace } from "../../keyspace/mod.ts";

/** A wait ends after this long, measured or not. */
const WAIT_MS_MAX = 30_000;
/** After a wait in vain, writes are refused at once for this long, so that all get a reply. */
const PAUSE_MS = 1000;

/** The writers that wait for deletions to be measured. */
export class DeletionWait {
  /** The epoch whose measurement they wait for. */
  epoch: number | undefined = undefined;
  readonly #clock: Clock;
  readonly #keyspace: Keyspace;
  readonly #epochOfNow: () => number;
  readonly #writers = new WaitQueue("disk");
  /** The number of keys when the last wait began; undefined if none has since the disk is full. */
  #keys: number | undefined = undefined;
  #pauseMs = 0;
  /** The end of the wait or of the pause, on the monotonic clock. */
  #untilMs = 0;

  /** `epochOfNow` returns the epoch of the first batch that has all changes so far. */
  constructor(clock: Clock, keyspace: Keyspace, epochOfNow: () => number) {
    this.#clock = clock;
    this.#keyspace = keyspace;
    this.#epochOfNow = epochOfNow;
  }

  /** What a write waits for while the disk is full; undefined if it is to be refused. */
  obstacle(): Obstacle | undefined {
    if (this.epoch !== undefined) return this.#writers;
    const keyspace = this.#keyspace;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs < this.#untilMs) return undefined;
    let keys = 0;
    for (let db = 0; db < keyspace.databases; db++) keys += keyspace.size(db);
    if (keys >= (this.#keys ?? Infinity)) return undefined;
    this.#pauseMs = this.#keys === undefined ? 0 : PAUSE_MS;
    this.#keys = keys;
    this.epoch = this.#epochOfNow();
    this.#untilMs = nowMs + WAIT_MS_MAX;
    return this.#writers;
  }

  /** To be called by the cron while the disk is full, with the epoch that is measured. */
  follow(measuredEpoch: number): void {
    if (this.epoch === undefined) return;
    const nowMs = this.#clock.monotonicMs();
    if (measuredEpoch < this.epoch && nowMs < this.#untilMs) return;
    this.epoch = undefined;
    this.#untilMs = nowMs + this.#pauseMs;
    this.#writers.resumeAll();
  }

  /** The disk has room, or no checkpoint can be had. */
  end(): void {
    this.epoch = undefined;
    this.#keys = undefined;
    this.#untilMs = 0;
    this.#writers.resumeAll();
  }
}
