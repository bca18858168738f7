/** A countdown latch of deferred lookups, so that a command with many needs one promise. */
export class Latch {
  /** The lookups that have not ended. */
  count = 0;
  #open: (() => void) | undefined = undefined;

  /** Resolves when all have ended. It is called once, after the last has begun. */
  whenOpen(): Promise<void> {
    if (this.count === 0) return Promise.resolve();
    return new Promise((resolve) => this.#open = resolve);
  }

  countDown(): void {
    if (--this.count === 0) this.#open?.();
  }
}
