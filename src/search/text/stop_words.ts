/** The words that an index skips, in documents and in queries. */

import type { Schema } from "../model/schema.ts";
import { foldCase } from "../../base/words.ts";

/** The size of the Bloom filter, a power of two. */
const FILTER_SLOTS = 1024;

function slotOf(word: string): number {
  const { length } = word;
  const ends = 37 * word.charCodeAt(0) + 5 * word.charCodeAt(length - 1);
  return ends + 331 * length & FILTER_SLOTS - 1;
}

/** A set behind a Bloom filter with one hash function, which spares most words the runtime's hash. */
export class StopWords {
  readonly #words: ReadonlySet<string>;
  readonly #filter = new Uint8Array(FILTER_SLOTS);

  constructor(words: readonly string[]) {
    this.#words = new Set(words);
    for (const word of words) this.#filter[slotOf(word)] = 1;
  }

  has(word: string): boolean {
    return this.#filter[slotOf(word)] !== 0 && this.#words.has(word);
  }
}

/** Lucene's list for English, which RediSearch uses for all languages. */
const DEFAULT_STOP_WORDS = new StopWords(
  `a an and are as at be but by for if in into is it no not of on or such that
   the their then there these they this to was will with`.split(/\s+/),
);

const customSets = new WeakMap<readonly string[], StopWords>();

export function stopWordsOf({ stopWords }: Schema): StopWords {
  if (stopWords === undefined) return DEFAULT_STOP_WORDS;
  return customSets.getOrInsertComputed(
    stopWords,
    (words) => new StopWords(words.map(foldCase)),
  );
}
