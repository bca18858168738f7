/**
 * The last items of a stream that may be faster than anybody can read, or a page can
 * draw: so many are kept, and so many a second are taken on. All others are counted.
 */

/** Items that are kept. */
export const KEPT_MAX = 1000;
/** Items a second that are taken on for long. A short burst may have `KEPT_MAX`. */
export const RATE_MAX = 100;

/** An item that is kept. */
export interface Kept<T> {
  readonly id: number;
  readonly item: T;
  /** Items that came before it, and after the one that is kept before it. */
  readonly leftOut: number;
}

export class Tap<T> {
  /** Called whenever something has come, or all has been forgotten. */
  onChange: () => void = () => {};
  readonly #nowMs: () => number;
  #kept: Kept<T>[] = [];
  #count = 0;
  #leftOut = 0;
  #leftOutLast = 0;
  /** Items that may be taken on before the next second begins. */
  #room = KEPT_MAX;
  #secondMs = -Infinity;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /** Those that are kept now, the oldest first. */
  get kept(): readonly Kept<T>[] {
    return this.#kept.slice(-KEPT_MAX);
  }

  /** Items that have come. */
  get count(): number {
    return this.#count;
  }

  /** Those that were too many in their second. */
  get leftOut(): number {
    return this.#leftOut;
  }

  /** Those among them that came after the last one that is kept. */
  get leftOutLast(): number {
    return this.#leftOutLast;
  }

  take(item: T): void {
    this.#count++;
    this.#refill();
    if (this.#room > 0) {
      this.#room--;
      const leftOut = this.#leftOutLast;
      this.#leftOutLast = 0;
      this.#kept.push({ id: this.#count, item, leftOut });
      // Not one by one, since that moves all others.
      if (this.#kept.length === 2 * KEPT_MAX) {
        this.#kept = this.#kept.slice(-KEPT_MAX);
      }
    } else {
      this.#leftOut++;
      this.#leftOutLast++;
    }
    this.onChange();
  }

  clear(): void {
    this.#kept = [];
    this.#count = this.#leftOut = this.#leftOutLast = 0;
    this.onChange();
  }

  #refill(): void {
    const nowMs = this.#nowMs();
    const seconds = Math.floor((nowMs - this.#secondMs) / 1000);
    if (seconds < 1) return;
    this.#secondMs = nowMs;
    this.#room = Math.min(KEPT_MAX, this.#room + seconds * RATE_MAX);
  }
}
