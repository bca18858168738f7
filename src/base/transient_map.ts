/**
 * A map for large object graphs that are deleted soon after they were added.
 *
 * V8 replaces a `Map`'s table after a few deletions. The retired table stays in the old
 * generation with its references, so the scavenger promotes every value that it held
 * (nepotism). Here a table refers only to boxes, which a deletion empties.
 */
export class TransientMap<Key, Value> {
  readonly #boxes = new Map<Key, { value: Value | undefined }>();

  get size(): number {
    return this.#boxes.size;
  }

  get(key: Key): Value | undefined {
    return this.#boxes.get(key)?.value;
  }

  has(key: Key): boolean {
    return this.#boxes.has(key);
  }

  set(key: Key, value: Value): void {
    this.#boxes.set(key, { value });
  }

  /** Deletes a key, and returns its value. */
  take(key: Key): Value | undefined {
    const box = this.#boxes.get(key);
    if (box === undefined) return undefined;
    const { value } = box;
    box.value = undefined;
    this.#boxes.delete(key);
    return value;
  }

  /** A copy of the values, in the order in which their keys were added. */
  values(): Value[] {
    return Array.from(this.#boxes.values(), ({ value }) => value!);
  }

  clear(): void {
    this.#boxes.clear();
  }
}
