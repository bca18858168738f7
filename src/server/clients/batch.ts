import { defer } from "../../base/defer.ts";
import { Queue } from "../../base/queue.ts";

/** A queue that is emptied at the end of the round in which it was filled, or when full. */
export class Batch<Item> extends Queue<Item> {
  readonly #countMax: number;
  readonly #drain: () => void;

  /** `drain` must `shift` until the batch is empty. */
  constructor(countMax: number, drain: () => void) {
    super();
    this.#countMax = countMax;
    this.#drain = drain;
  }

  add(item: Item): void {
    this.push(item);
    if (this.length === 1) defer(this.#drain);
    else if (this.length === this.#countMax) this.#drain();
  }
}
