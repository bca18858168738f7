/**
 * The keys with the largest sums of something, in bounded memory. Sums are exact until
 * there are more keys than are kept; then the smaller half goes, and a key that comes
 * (again) begins anew. Which keys go is decided by what they may have had at most, so a
 * key that had much more than its share is never among them.
 */

/** So many more keys are kept than are asked for, so that others may catch up. */
const KEPT_A_KEY = 16;
const KEPT_MIN = 1024;

interface Sum {
  amount: number;
  /** The most that it may have had before. */
  readonly missed: number;
}

export class HeavyKeys {
  readonly #max: number;
  readonly #sums = new Map<string, Sum>();
  #missed = 0;

  /** @param count as many as will be asked for */
  constructor(count: number) {
    this.#max = Math.max(KEPT_MIN, count * KEPT_A_KEY);
  }

  add(key: string, amount: number): void {
    const sum = this.#sums.get(key);
    if (sum !== undefined) {
      sum.amount += amount;
      return;
    }
    if (this.#sums.size >= this.#max) this.#makeRoom();
    this.#sums.set(key, { amount, missed: this.#missed });
  }

  #makeRoom(): void {
    const atMost = ({ amount, missed }: Sum) => amount + missed;
    const sorted = Float64Array.from(this.#sums.values(), atMost).sort();
    this.#missed = sorted[sorted.length >>> 1];
    for (const [key, sum] of this.#sums) {
      if (atMost(sum) <= this.#missed) this.#sums.delete(key);
    }
  }

  /** The largest sums, the largest first. */
  top(count: number): [key: string, amount: number][] {
    return Array.from(
      this.#sums,
      ([key, { amount }]): [string, number] => [key, amount],
    ).sort(([, a], [, b]) => b - a).slice(0, count);
  }
}
