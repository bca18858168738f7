/** Its `then` starts a microtask without `queueMicrotask`'s call into the runtime. */
const RESOLVED = Promise.resolve();

/** A queue that is emptied at the end of the round in which it was filled, or when full. */
export class Batch<Item> {
  readonly #items: (Item | undefined)[] = [];
  readonly #countMax: number;
  readonly #drain: () => void;
  #head = 0;
  #tail = 0;

  /** `drain` must `shift` until the batch is empty. */
  constructor(countMax: number, drain: () => void) {
    this.#countMax = countMax;
    this.#drain = drain;
  }

  get isEmpty(): boolean {
    return this.#tail === 0;
  }

  push(item: Item): void {
    this.#items[this.#tail++] = item;
    if (this.#tail === 1) RESOLVED.then(this.#drain);
    else if (this.#tail === this.#countMax) this.#drain();
  }

  /** Removes the oldest item. The batch must not be empty. */
  shift(): Item {
    const item = this.#items[this.#head]!;
    this.#items[this.#head++] = undefined;
    if (this.#head === this.#tail) this.#head = this.#tail = 0;
    return item;
  }
}
