/** A priority queue, as a binary heap. */

/** Adding and removing an item take O(log n) comparisons. */
export class PriorityQueue<Item> {
  readonly #precedes: (one: Item, other: Item) => boolean;
  readonly #heap: Item[] = [];

  constructor(precedes: (one: Item, other: Item) => boolean) {
    this.#precedes = precedes;
  }

  get length(): number {
    return this.#heap.length;
  }

  /** The item that no other precedes. The queue must not be empty. */
  get first(): Item {
    return this.#heap[0];
  }

  push(item: Item): void {
    const heap = this.#heap;
    let at = heap.length;
    for (
      ;
      at > 0 && this.#precedes(item, heap[(at - 1) >> 1]);
      at = (at - 1) >> 1
    ) {
      heap[at] = heap[(at - 1) >> 1];
    }
    heap[at] = item;
  }

  /** Removes the first item. The queue must not be empty. */
  pop(): Item {
    const { first } = this;
    const last = this.#heap.pop()!;
    if (this.length > 0) this.replaceFirst(last);
    return first;
  }

  /** Removes the first item and adds another, or the same one with a new priority. */
  replaceFirst(item: Item): void {
    const heap = this.#heap;
    const precedes = this.#precedes;
    let at = 0;
    for (let child = 1; child < heap.length; child = 2 * at + 1) {
      if (child + 1 < heap.length && precedes(heap[child + 1], heap[child])) {
        child++;
      }
      if (!precedes(heap[child], item)) break;
      heap[at] = heap[child];
      at = child;
    }
    heap[at] = item;
  }
}
