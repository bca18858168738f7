/** Synonyms and dictionaries, which a catalog holds as values that never change. */

import { digestOf, DIGESTS } from "./digest.ts";

/** The values of a word, each with the number of pairs that were added before it. */
type Entries = Map<string, [value: string, place: number][]>;

/**
 * A persistent multimap that only grows. Its versions share one table, of which each sees
 * the pairs up to its own count. So adding to the latest version copies nothing.
 */
export class WordList {
  static readonly EMPTY: WordList = new WordList({
    entries: new Map(),
    count: 0,
  });

  private constructor(
    readonly table: { readonly entries: Entries; count: number },
    readonly pairCount: number = 0,
    /** The number of words. */
    readonly size: number = 0,
    /** The lengths of the words and values of all pairs. */
    readonly bytes: number = 0,
    /** A hash of the pairs that does not depend on their order. */
    readonly digest: number = 0,
  ) {}

  /** The version in which each of the words also has this value. */
  with(words: Iterable<string>, value = ""): WordList {
    const isLatest = this.pairCount > 0 && this.pairCount === this.table.count;
    const table = isLatest ? this.table : this.#copy();
    let { size, bytes, digest } = this;
    for (const word of words) {
      const entries = table.entries.getOrInsert(word, []);
      if (entries.some(([other]) => other === value)) continue;
      if (entries.push([value, table.count++]) === 1) size++;
      bytes += word.length + value.length;
      digest = (digest + digestOf([word, value])) % DIGESTS;
    }
    return new WordList(table, table.count, size, bytes, digest);
  }

  #copy(): WordList["table"] {
    const entries: Entries = new Map();
    for (const word of this.keys()) entries.set(word, this.#entriesOf(word));
    return { entries, count: this.pairCount };
  }

  #entriesOf(word: string): [string, number][] {
    return this.table.entries.get(word)
      ?.filter(([, place]) => place < this.pairCount) ?? [];
  }

  has(word: string): boolean {
    return (this.table.entries.get(word)?.[0][1] ?? Infinity) < this.pairCount;
  }

  get(word: string): readonly string[] | undefined {
    return this.has(word)
      ? this.#entriesOf(word).map(([value]) => value)
      : undefined;
  }

  /** In the order in which they were added. */
  *keys(): Generator<string> {
    for (const word of this.table.entries.keys()) {
      if (!this.has(word)) return;
      yield word;
    }
  }

  *[Symbol.iterator](): Generator<[string, readonly string[]]> {
    for (const word of this.keys()) yield [word, this.get(word)!];
  }
}
