/**
 * Slows writers down while compaction is behind, so that they need not stop for a
 * whole compaction once level 0 is full. It is a duty cycle: writes wait during a
 * share of each period, and the share grows with the tables in level 0.
 */

import type { LsmStore } from "../mod.ts";

const PERIOD_MS = 20;
/** Writes get some time in every period. */
const HELD_SHARE_MAX = 0.9;

/** The duty cycle of writes. It has a timer only while it slows them down. */
export class WriteThrottle {
  /** Whether writes must wait at this moment. */
  isHolding = false;
  readonly #store: LsmStore;
  readonly #onChange: () => void;
  #isCycling = false;

  /** `onChange` is called whenever `isHolding` has changed. */
  constructor(store: LsmStore, onChange: () => void) {
    this.#store = store;
    this.#onChange = onChange;
  }

  /** To be called by the cron. */
  cron(): void {
    if (!this.#isCycling) this.#beginPeriod();
  }

  #beginPeriod(): void {
    const { fraction } = this.#store.pressure;
    // Waiting does not help while compaction fails.
    this.#isCycling = fraction > 0 && this.#store.statistics.isMerging;
    if (!this.#isCycling) return;
    const heldMs = Math.round(PERIOD_MS * Math.min(fraction, HELD_SHARE_MAX));
    this.#hold(true);
    setTimeout(() => {
      this.#hold(false);
      setTimeout(() => this.#beginPeriod(), PERIOD_MS - heldMs);
    }, heldMs);
  }

  #hold(isHolding: boolean): void {
    this.isHolding = isHolding;
    this.#onChange();
  }
}
