/** Wakes the one who waits for something to do. */

import { within } from "../../../base/sleep.ts";

/** An event that stays set until its one waiter has seen it. */
export class Signal {
  #isSet = false;
  #wake: (() => void) | undefined = undefined;

  /** There is something to do. */
  notify(): void {
    this.#isSet = true;
    this.#wake?.();
  }

  /** Resolves when there is something to do, or at the latest after a while. */
  async wait(durationMs: number): Promise<void> {
    if (!this.#isSet) {
      const woken = new Promise<void>((resolve) => this.#wake = resolve);
      await within(woken, durationMs, undefined);
      this.#wake = undefined;
    }
    this.#isSet = false;
  }
}
