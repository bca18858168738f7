/**
 * Slows writers down while compaction is behind, so that they need not stop for a
 * whole compaction once level 0 is full. It is a duty cycle: writes wait during a
 * share of each period, and the share grows with the tables in level 0, or as the
 * files approach `lsm-max-disk`.
 */

import type { SetTimer } from "../../base/platform.ts";
import type { LsmStore } from "../mod.ts";

const PERIOD_MS = 20;
/** Writes get some time in every period. */
const HELD_SHARE_MAX = 0.9;

/** The duty cycle of writes. It has a timer only while it slows them down. */
export class WriteThrottle {
  /** Whether writes must wait at this moment. */
  isHolding = false;
  readonly #store: LsmStore;
  readonly #setTimer: SetTimer;
  readonly #onChange: () => void;
  #isCycling = false;
  #isInHeldPart = false;
  #diskPressure = 0;

  /** `onChange` is called whenever `isHolding` has changed. */
  constructor(store: LsmStore, setTimer: SetTimer, onChange: () => void) {
    this.#setTimer = setTimer;
    this.#store = store;
    this.#onChange = onChange;
  }

  /** To be called by the cron. */
  cron(): void {
    if (!this.#isCycling) this.#beginPeriod();
  }

  /** From 0 to 1, writers are slowed down. Above 1, they wait until it is set lower. */
  setDiskPressure(pressure: number): void {
    this.#diskPressure = pressure;
    this.#hold(this.#isInHeldPart);
  }

  #beginPeriod(): void {
    const fraction = Math.max(
      this.#store.pressure.fraction,
      this.#diskPressure,
    );
    // Waiting does not help while compaction fails.
    this.#isCycling = fraction > 0 && this.#store.statistics.isMerging;
    if (!this.#isCycling) return;
    const heldMs = Math.round(PERIOD_MS * Math.min(fraction, HELD_SHARE_MAX));
    this.#hold(true);
    this.#setTimer(() => {
      this.#hold(false);
      this.#setTimer(() => this.#beginPeriod(), PERIOD_MS - heldMs);
    }, heldMs);
  }

  #hold(isInHeldPart: boolean): void {
    this.#isInHeldPart = isInHeldPart;
    const isHolding = isInHeldPart || this.#diskPressure > 1;
    if (isHolding === this.isHolding) return;
    this.isHolding = isHolding;
    this.#onChange();
  }
}
