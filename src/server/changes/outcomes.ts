/**
 * Outcomes of a script beyond the data: messages, keys that others hear of. They
 * become visible when the script has succeeded, and never if it fails.
 */

/** See the top of the file. */
export class Outcomes {
  #waiting: (() => void)[] = [];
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
    for (const effect of waiting) effect();
  }

  /** Forgets what was held back. */
  drop(): void {
    this.#isHeld = false;
    this.#waiting = [];
  }

  /** The position that `truncate` returns to. */
  mark(): number {
    return this.#waiting.length;
  }

  /** Forgets what was held back after a mark. */
  truncate(mark: number): void {
    this.#waiting.length = mark;
  }

  /** Does it now, or when it is released. */
  run(effect: () => void): void {
    if (this.#isHeld) this.#waiting.push(effect);
    else effect();
  }
}
