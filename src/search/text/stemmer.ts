/** Reduces words to the terms of their stems. */

import { strict as assert } from "node:assert";
import { fromText, toText } from "../../base/byte_string.ts";
import { STEM_MARK } from "../model/document.ts";
import { ALGORITHMS } from "./snowball.ts";

/** A longer word is its own stem. */
const STEMMED_BYTES_MAX = 64;
/** A language's cache is emptied when it holds this many words. */
const CACHED_WORDS_MAX = 32 * 1024;

export class Stemmer {
  readonly #algorithm: (word: string) => string;
  readonly #terms = new Map<string, string>();

  constructor(algorithm: (word: string) => string) {
    this.#algorithm = algorithm;
  }

  /** The term for the stem of a normalized word; empty if the word is its own stem. */
  termOf(word: string): string {
    if (word.length > STEMMED_BYTES_MAX) return "";
    let term = this.#terms.get(word);
    if (term === undefined) {
      // V8 keeps a whole document alive for a slice of it, so the cache gets a copy.
      const copy = ` ${word}`.slice(1);
      const text = toText(copy);
      const stem = text.includes("\ufffd") ? text : this.#algorithm(text);
      term = stem === text || stem === "" ? "" : STEM_MARK + fromText(stem);
      if (this.#terms.size === CACHED_WORDS_MAX) this.#terms.clear();
      this.#terms.set(copy, term);
    }
    return term;
  }
}

const stemmers = new Map<string, Stemmer>();

/** Whether a name in lower case is that of a supported language. */
export function isLanguage(name: string): boolean {
  return Object.hasOwn(ALGORITHMS, name);
}

export function stemmerOf(language: string): Stemmer {
  let stemmer = stemmers.get(language);
  if (!stemmer) {
    assert(isLanguage(language), `No stemmer for ${language}`);
    stemmers.set(language, stemmer = new Stemmer(ALGORITHMS[language]));
  }
  return stemmer;
}
