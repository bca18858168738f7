/** The documents of a segment that match the rest of a KNN query, as a bitmap. */
export class Filter {
  readonly #words: Uint32Array;

  constructor(words: Uint32Array, readonly count: number) {
    this.#words = words;
  }

  has(doc: number): boolean {
    return ((this.#words[doc >>> 5] ?? 0) >>> doc & 1) !== 0;
  }

  /** The documents, ascending. */
  toArray(): Uint32Array {
    const docs = new Uint32Array(this.count);
    for (let at = 0, count = 0; at < this.#words.length; at++) {
      for (let word = this.#words[at] | 0; word !== 0; word &= word - 1) {
        docs[count++] = 32 * at + 31 - Math.clz32(word & -word);
      }
    }
    return docs;
  }
}
