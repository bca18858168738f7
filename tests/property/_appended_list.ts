/**
 * A list that clients only append to, and whether all that they saw fits one order of
 * events in which each took effect between its request and its reply.
 */

import { strict as assert } from "node:assert";

/** An append or a read that was answered; times are those of the world. */
interface Answered {
  readonly sentMs: number;
  readonly answeredMs: number;
  /** Elements there were, the one appended included. */
  readonly length: number;
}

export class AppendedList {
  readonly #answered: Answered[] = [];
  /** Elements by their places, as far as somebody saw them. */
  readonly #seen: string[] = [];
  #count = 0;

  /** An element that no other append has. */
  next(): string {
    return `e${++this.#count}`;
  }

  get appends(): number {
    return this.#answered.length;
  }

  noteAppended(element: string, answered: Answered): void {
    this.#see(answered.length - 1, element);
    this.#answered.push(answered);
  }

  noteRead(elements: readonly string[], answered: Omit<Answered, "length">) {
    elements.forEach((element, index) => this.#see(index, element));
    this.#answered.push({ ...answered, length: elements.length });
  }

  #see(index: number, element: string): void {
    const before = this.#seen[index];
    assert.ok(
      before === undefined || before === element,
      `at ${index} stood ${before}, now ${element}`,
    );
    this.#seen[index] = element;
  }

  /** Throws if the replies contradict each other, or the list that is there at the end. */
  check(final: readonly string[]): void {
    this.#seen.forEach((element, index) =>
      assert.equal(final[index], element, `place ${index} at the end`)
    );
    assert.equal(
      new Set(final).size,
      final.length,
      "an element is there twice",
    );
    // What was there when something was answered is there for whoever asks later.
    const ends = this.#answered.toSorted((a, b) => a.answeredMs - b.answeredMs);
    const begins = this.#answered.toSorted((a, b) => a.sentMs - b.sentMs);
    let longest = 0;
    let at = 0;
    for (const { sentMs, length } of begins) {
      while (at < ends.length && ends[at].answeredMs < sentMs) {
        longest = Math.max(longest, ends[at++].length);
      }
      assert.ok(length >= longest, `${length} elements after ${longest}`);
    }
  }
}
