/**
 * The algorithms of an implicit d-ary heap, for every priority queue and heapsort. The
 * children of index i begin at d * i + 1. A sift takes O(log n) steps and no memory.
 *
 * The caller owns the storage. It describes it by an `@unmanaged` class `H`, whose methods
 * are resolved at compile time, and by the type `K` by which items are ordered:
 *
 *   arity: u32                 d, a constant
 *   keyAt(index): K
 *   precedes(a: K, b: K)       whether `a` belongs strictly nearer to the root than `b`
 *   move(to, source)           copies an item to another index
 *
 * A sift moves a hole and returns its last index, where the caller puts the item. If `K`
 * is an address, the sifted key must therefore lie outside the heap. To sort, `H` also has:
 *
 *   take(index): K             the whole item, valid after its index is overwritten
 *   put(index, item: K)
 *
 * Stored data and replies depend on how ties are broken: an item never passes an equal
 * one, and of equal children the first moves up.
 */

/** Moves a hole towards the root until `key` belongs there. */
// @ts-ignore: decorator
@inline
export function siftUp<H, K>(heap: H, hole: u32, key: K): u32 {
  while (hole != 0) {
    const parent: u32 = (hole - 1) / heap.arity;
    if (!heap.precedes(key, heap.keyAt(parent))) break;
    heap.move(hole, parent);
    hole = parent;
  }
  return hole;
}

/** Moves a hole towards the leaves of a heap of `count` items until `key` belongs there. */
// @ts-ignore: decorator
@inline
export function siftDown<H, K>(heap: H, hole: u32, count: u32, key: K): u32 {
  for (let first: u32 = heap.arity * hole + 1; first < count; first = heap.arity * hole + 1) {
    let best = first;
    let bestKey: K = heap.keyAt(first);
    if (heap.arity != 2) {
      const end = min<u32>(first + heap.arity, count);
      for (let child = first + 1; child < end; child++) {
        const childKey: K = heap.keyAt(child);
        if (!heap.precedes(childKey, bestKey)) continue;
        best = child;
        bestKey = childKey;
      }
    } else if (first + 1 < count) {
      // This avoids a branch, because either child is as likely to win.
      const secondKey: K = heap.keyAt(first + 1);
      const isSecond: bool = heap.precedes(secondKey, bestKey);
      bestKey = select<K>(secondKey, bestKey, isSecond);
      best += <u32>isSecond;
    }
    if (!heap.precedes(bestKey, key)) break;
    heap.move(hole, best);
    hole = best;
  }
  return hole;
}

/** Moves a hole in either direction until `key` belongs there. */
// @ts-ignore: decorator
@inline
export function sift<H, K>(heap: H, hole: u32, count: u32, key: K): u32 {
  const above = siftUp<H, K>(heap, hole, key);
  return above != hole ? above : siftDown<H, K>(heap, hole, count, key);
}

/** Puts an item in the place of the one at an index, and sifts it down. */
export function replaceAt<H, K>(heap: H, index: u32, count: u32, item: K): void {
  heap.put(siftDown<H, K>(heap, index, count, item), item);
}

/** Arranges `count` items as a heap, in O(n). */
export function heapify<H, K>(heap: H, count: u32): void {
  for (let index = count >> 1; index-- != 0;) replaceAt<H, K>(heap, index, count, heap.take(index));
}

/** Sorts a heap of `count` items, so that its root comes last. */
export function sortHeap<H, K>(heap: H, count: u32): void {
  while (count-- > 1) {
    const item: K = heap.take(count);
    heap.move(count, 0);
    replaceAt<H, K>(heap, 0, count, item);
  }
}

/** An array of numbers as a binary heap with the greatest at the root. */
@unmanaged
export class MaxHeap<T> {
  @inline get arity(): u32 {
    return 2;
  }

  @inline keyAt(index: u32): T {
    return load<T>(changetype<u32>(this) + index * <u32>sizeof<T>());
  }

  @inline precedes(a: T, b: T): bool {
    return a > b;
  }

  @inline move(to: u32, source: u32): void {
    this.put(to, this.keyAt(source));
  }

  @inline take(index: u32): T {
    return this.keyAt(index);
  }

  @inline put(index: u32, item: T): void {
    store<T>(changetype<u32>(this) + index * <u32>sizeof<T>(), item);
  }
}
