/** Turns the text fields of one document into terms with positions. */

import { SYNONYM_MARK, type TextValue } from "../model/document.ts";
import type { TextField } from "../model/schema.ts";
import type { Stemmer } from "./stemmer.ts";
import type { Synonyms } from "./synonyms.ts";
import { Words } from "./words.ts";

/** Shorter words are indexed without a stem. */
export const STEMMED_BYTES_MIN = 4;
/** The distance between the values of one field, which keeps phrases from spanning them. */
const VALUE_GAP = 100;

export class TextTerms {
  readonly #stopWords: ReadonlySet<string>;
  readonly #stemmer: Stemmer;
  readonly #synonyms: Synonyms;
  /** The position of the last word. It counts through all fields and skips stop words. */
  #position = 0;

  constructor(
    stopWords: ReadonlySet<string>,
    stemmer: Stemmer,
    synonyms: Synonyms,
  ) {
    this.#stopWords = stopWords;
    this.#stemmer = stemmer;
    this.#synonyms = synonyms;
  }

  /** Analyzes the document's next text field. */
  next(field: TextField, texts: readonly string[]): TextValue {
    const terms: string[] = [];
    const positions: number[] = [];
    const add = (term: string): void => {
      terms.push(term);
      positions.push(this.#position);
    };
    for (let i = 0; i < texts.length; i++) {
      if (i > 0) this.#position += VALUE_GAP - 1;
      if (texts[i] === "") {
        this.#position++;
        if (field.indexesEmpty) add("");
      }
      const words = new Words(texts[i]);
      for (let word; (word = words.next()) !== undefined;) {
        if (this.#stopWords.has(word)) continue;
        this.#position++;
        add(word);
        if (field.isStemmed && word.length >= STEMMED_BYTES_MIN) {
          const stem = this.#stemmer.termOf(word);
          if (stem !== "") add(stem);
        }
        if (this.#synonyms.size === 0) continue;
        for (const id of this.#synonyms.get(word) ?? []) add(SYNONYM_MARK + id);
      }
    }
    return { field, terms, positions };
  }
}
