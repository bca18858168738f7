import type { AdjustableClock } from "../base/interfaces.ts";

/** The machine's clocks. */
export class SystemClock implements AdjustableClock {
  readonly monotonicMs: () => number;
  readonly #unixMs: () => number;
  #aheadMs = 0;

  constructor(
    monotonicMs: () => number = () => performance.now(),
    unixMs: () => number = () => Date.now(),
  ) {
    this.#unixMs = unixMs;
    this.monotonicMs = monotonicMs;
  }

  nowMs(): number {
    return this.#unixMs() + this.#aheadMs;
  }

  advance(durationMs: number): void {
    this.#aheadMs += durationMs;
  }
}
