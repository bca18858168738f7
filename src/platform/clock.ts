import type { AdjustableClock } from "../base/interfaces.ts";

/** The machine's clocks. */
export class SystemClock implements AdjustableClock {
  readonly monotonicMs: () => number;
  #aheadMs = 0;

  constructor(monotonicMs: () => number = () => performance.now()) {
    this.monotonicMs = monotonicMs;
  }

  nowMs(): number {
    return Date.now() + this.#aheadMs;
  }

  advance(durationMs: number): void {
    this.#aheadMs += durationMs;
  }
}
