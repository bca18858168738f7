/** Restricts a KNN query to the documents that match the rest of the query. */

import type { Work } from "../../base/work.ts";

/** The documents of a segment whose vectors may be in the result. */
export interface Filter {
  /** An estimate of their number, which is 0 only if there are none. */
  readonly count: number;
  has(doc: number): boolean;
  list(): Work<Uint32Array>;
}

/** Some documents of a segment, as a bitmap. */
export class DocumentSet {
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
