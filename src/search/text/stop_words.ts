/** The words that an index skips, in documents and in queries. */

import type { Schema } from "../model/schema.ts";
import { foldCase } from "./words.ts";

/** Lucene's list for English, which RediSearch uses for all languages. */
const DEFAULT_STOP_WORDS: ReadonlySet<string> = new Set(
  `a an and are as at be but by for if in into is it no not of on or such that
   the their then there these they this to was will with`.split(/\s+/),
);

const customSets = new WeakMap<readonly string[], ReadonlySet<string>>();

export function stopWordsOf({ stopWords }: Schema): ReadonlySet<string> {
  if (stopWords === undefined) return DEFAULT_STOP_WORDS;
  let set = customSets.get(stopWords);
  if (!set) customSets.set(stopWords, set = new Set(stopWords.map(foldCase)));
  return set;
}
