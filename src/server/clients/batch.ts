import type { Yield } from "../../base/platform.ts";
import { Queue } from "../../base/queue.ts";

/** A queue that is emptied at the end of the round in which it was filled, or when full. */
export class Batch<Item> extends Queue<Item> {
  readonly #countMax: number;
  readonly #drain: () => void;
  readonly #afterRound: Yield;

  /** `drain` must `shift` until the batch is empty. */
  constructor(countMax: number, drain: () => void, afterRound: Yield) {
    super();
    this.#countMax = countMax;
    this.#drain = drain;
    this.#afterRound = afterRound;
  }

  add(item: Item): void {
    this.push(item);
    if (this.length === 1) this.#afterRound(this.#drain);
    else if (this.length === this.#countMax) this.#drain();
  }
}
