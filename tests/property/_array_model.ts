/** An array as Redis's documentation describes it: a map of values by index, and a cursor. */

/** The greatest index. */
export const INDEX_MAX = (1n << 64n) - 2n;

function isLess(a: bigint, b: bigint): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

export class ArrayModel {
  readonly values: Map<bigint, string>;
  /** The index that is written next. */
  next: bigint;

  constructor(from?: ArrayModel) {
    this.values = new Map(from?.values);
    this.next = from?.next ?? 0n;
  }

  /** Pairs in order of their index. */
  get pairs(): [bigint, string][] {
    return [...this.values].sort(([a], [b]) => isLess(a, b));
  }

  get length(): bigint {
    const last = this.pairs.at(-1);
    return last === undefined ? 0n : last[0] + 1n;
  }

  /** Returns 1 if there was no value. */
  put(index: bigint, value: string): number {
    const isNew = !this.values.has(index);
    this.values.set(index, value);
    return isNew ? 1 : 0;
  }

  /** Returns how many values there were. */
  cut(from: bigint, to: bigint): number {
    const [low, high] = from < to ? [from, to] : [to, from];
    const before = this.values.size;
    for (const index of [...this.values.keys()]) {
      if (index >= low && index <= high) this.values.delete(index);
    }
    return before - this.values.size;
  }

  insert(values: readonly string[]): void {
    for (const value of values) this.put(this.next++, value);
  }

  /** Writes into a ring of a size. */
  ring(size: bigint, values: readonly string[]): void {
    const { length } = this;
    const hasWrapped = this.next !== 0n && this.next < length;
    if (size < length || size > length && hasWrapped) {
      this.#layOut(size < length ? size : length);
    }
    for (const value of values) {
      const index = this.next % size;
      this.put(index, value);
      this.next = index + 1n;
    }
  }

  /** The latest values, as far as they follow each other, become the first ones. */
  #layOut(most: bigint): void {
    const { length } = this;
    const kept: string[] = [];
    let index = (this.next === 0n ? length - 1n : this.next - 1n) % length;
    while (BigInt(kept.length) < most) {
      const value = this.values.get(index);
      if (value === undefined) break;
      kept.unshift(value);
      index = index === 0n ? length - 1n : index - 1n;
    }
    this.values.clear();
    this.next = 0n;
    this.insert(kept);
  }

  /** What is at the last places before the cursor, the latest one last. */
  last(count: number): (string | undefined)[] {
    const { length } = this;
    let index = this.next === 0n ? length - 1n : this.next - 1n;
    const found: (string | undefined)[] = [];
    while (found.length < Math.min(count, this.values.size)) {
      found.unshift(this.values.get(index));
      index = index === 0n ? length - 1n : index - 1n;
    }
    return found;
  }
}
