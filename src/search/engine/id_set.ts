/** A set of document ids, as a bitmap that grows. */
export class IdSet {
  #words: Int32Array | undefined;
  #count = 0;

  /** With `idLimit`, the bitmap starts with room for the ids below it. */
  constructor(idLimit?: number) {
    if (idLimit !== undefined) this.#words = new Int32Array(idLimit + 31 >> 5);
  }

  has(id: number): boolean {
    return ((this.#words?.[id >> 5] ?? 0) >> id & 1) !== 0;
  }

  add(id: number): void {
    const at = id >> 5;
    if (this.#words === undefined || at >= this.#words.length) {
      const words = new Int32Array(2 * at + 1);
      words.set(this.#words ?? []);
      this.#words = words;
    }
    this.#count += ~this.#words[at] >> id & 1;
    this.#words[at] |= 1 << id;
  }

  addAll(ids: Uint32Array): void {
    for (let i = 0; i < ids.length; i++) this.add(ids[i]);
  }

  /** The ids, ascending. */
  toArray(): Uint32Array {
    const ids = new Uint32Array(this.#count);
    for (let at = 0, count = 0; count < ids.length; at++) {
      for (let word = this.#words![at]; word !== 0; word &= word - 1) {
        ids[count++] = 32 * at + 31 - Math.clz32(word & -word);
      }
    }
    return ids;
  }
}
