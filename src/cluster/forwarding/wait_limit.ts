/**
 * The end of a wait that has begun elsewhere. A node that is sent BLPOP counts its time
 * from then on; if the command has waited before, until its keys moved, it is told here
 * when the time is up.
 */

import type { Clock } from "../../base/interfaces.ts";
import { TIMER_MS_MAX } from "../../base/limits.ts";

/** It is told again after that: a command that is held up there does not wait yet. */
const REPEAT_MS = 100;

/** Calls back at a deadline, and then at intervals until it is cleared. */
export class WaitLimit {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #onTimeUp: () => void;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(clock: Pick<Clock, "monotonicMs">, onTimeUp: () => void) {
    this.#clock = clock;
    this.#onTimeUp = onTimeUp;
  }

  /** @param untilMs by the monotonic clock */
  set(untilMs: number): void {
    this.clear();
    const leftMs = Math.max(0, untilMs - this.#clock.monotonicMs());
    this.#timer = setTimeout(() => {
      const nowMs = this.#clock.monotonicMs();
      const isUp = nowMs >= untilMs;
      if (isUp) this.#onTimeUp();
      this.set(isUp ? nowMs + REPEAT_MS : untilMs);
    }, Math.min(Math.ceil(leftMs), TIMER_MS_MAX));
  }

  clear(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}
