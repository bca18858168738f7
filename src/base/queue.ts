/** The free slots at the front are given back when there are so many, and more than items. */
const SLACK_MIN = 1024;

/** First in, first out, in amortized constant time. A short queue allocates nothing once it has grown. */
export class Queue<Item> {
  #items: (Item | undefined)[];
  #head = 0;
  #tail: number;

  /** Takes `items` over. */
  constructor(items: Item[] = []) {
    this.#items = items;
    this.#tail = items.length;
  }

  get isEmpty(): boolean {
    return this.#tail === 0;
  }

  get length(): number {
    return this.#tail - this.#head;
  }

  get first(): Item | undefined {
    return this.#items[this.#head];
  }

  push(item: Item): void {
    this.#items[this.#tail++] = item;
  }

  /** Removes the oldest item. The queue must not be empty. */
  shift(): Item {
    const item = this.#items[this.#head]!;
    this.#items[this.#head++] = undefined;
    if (this.#head >= SLACK_MIN && this.#head >= this.length) {
      this.#items = this.#items.slice(this.#head, this.#tail);
      this.#tail -= this.#head;
      this.#head = 0;
    } else if (this.#head === this.#tail) this.#head = this.#tail = 0;
    return item;
  }

  *[Symbol.iterator](): Generator<Item> {
    for (let i = this.#head; i < this.#tail; i++) yield this.#items[i]!;
  }
}
