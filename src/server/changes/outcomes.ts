/**
 * Outcomes of a script beyond the data: messages, keys that others hear of. They
 * become visible when the script has succeeded, and never if it fails.
 */

export class Outcomes {
  /** The outcomes that are held back, and between them the inverses for a rollback. */
  #waiting: ((() => void) | { undo(): void })[] = [];
  #isHeld = false;

  /** Holds back what happens from now on. */
  hold(): void {
    this.#isHeld = true;
  }

  /** Lets happen what was held back. */
  release(): void {
    this.#isHeld = false;
    if (this.#waiting.length === 0) return;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const one of waiting) if (typeof one === "function") one();
  }

  /** Forgets what was held back. */
  drop(): void {
    this.#isHeld = false;
    this.truncate(0);
  }

  /** The position that `truncate` returns to. */
  mark(): number {
    return this.#waiting.length;
  }

  /** Forgets what was held back after a mark, and undoes what was done since. */
  truncate(mark: number): void {
    while (this.#waiting.length > mark) {
      const one = this.#waiting.pop()!;
      if (typeof one !== "function") one.undo();
    }
  }

  /** Registers the inverse of a change outside the core, in case it is rolled back. */
  onRollback(undo: () => void): void {
    if (this.#isHeld) this.#waiting.push({ undo });
  }

  /** Does it now, or when it is released. */
  run(effect: () => void): void {
    if (this.#isHeld) this.#waiting.push(effect);
    else effect();
  }
}
