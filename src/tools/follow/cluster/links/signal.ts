/** Wakes the one who waits for something to do. */

/** See the top of the file. */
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
      let timer: ReturnType<typeof setTimeout> | undefined = undefined;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
        timer = setTimeout(resolve, durationMs);
      });
      clearTimeout(timer);
      this.#wake = undefined;
    }
    this.#isSet = false;
  }
}
