/** Turns the text fields of one document into terms with positions. */

import { VALUE_GAP } from "../catalog/options.ts";
import { SYNONYM_MARK, type TextValue } from "../model/document.ts";
import type { TextField } from "../model/schema.ts";
import type { DocumentSize } from "./field_values.ts";
import { soundOf } from "./phonetics.ts";
import { type Stemmer, stemmerOf } from "./stemmer.ts";
import type { StopWords } from "./stop_words.ts";
import type { Synonyms } from "./synonyms.ts";
import { type WordCursor, wordsIn } from "./word_breaks.ts";

/** Shorter words are indexed without a stem. */
const STEMMED_BYTES_MIN = 4;
/** The same for a sound. */
const PHONETIC_BYTES_MIN = 3;
export class TextTerms {
  readonly #stopWords: StopWords;
  readonly #language: string;
  readonly #stemmer: Stemmer;
  readonly #synonyms: Synonyms;
  /** The position of the last word. It counts through all fields and skips stop words. */
  #position = 0;

  constructor(
    stopWords: StopWords,
    language: string,
    synonyms: Synonyms,
    readonly valueGap: number = VALUE_GAP,
  ) {
    this.#stopWords = stopWords;
    this.#language = language;
    this.#stemmer = stemmerOf(language);
    this.#synonyms = synonyms;
  }

  wordsIn(text: string): WordCursor {
    return wordsIn(text, this.#language);
  }

  /** Appends a word, its stem, its sound and its synonym groups to a list. */
  addTermsOf(word: string, field: TextField, terms: string[]): void {
    terms.push(word);
    if (field.isStemmed && word.length >= STEMMED_BYTES_MIN) {
      const stem = this.#stemmer.termOf(word);
      if (stem !== "") terms.push(stem);
    }
    if (field.isPhonetic && word.length >= PHONETIC_BYTES_MIN) {
      const sound = soundOf(word);
      if (sound !== "") terms.push(sound);
    }
    if (this.#synonyms.size === 0) return;
    for (const id of this.#synonyms.get(word) ?? []) {
      terms.push(SYNONYM_MARK + id);
    }
  }

  /** Analyzes the document's next text field. */
  next(
    field: TextField,
    texts: readonly string[],
    size: DocumentSize,
  ): TextValue {
    const terms: string[] = [];
    const positions: number[] = [];
    for (let i = 0; i < texts.length; i++) {
      if (i > 0) this.#position += Math.max(0, this.valueGap - 1);
      if (texts[i] === "" && field.indexesEmpty) {
        size.addItems(field, 1);
        terms.push("");
        positions.push(++this.#position);
      }
      const words = this.wordsIn(texts[i]);
      for (let word; (word = words.next()) !== undefined;) {
        if (this.#stopWords.has(word)) continue;
        this.addTermsOf(word, field, terms);
        size.addItems(field, terms.length - positions.length);
        this.#position++;
        while (positions.length < terms.length) positions.push(this.#position);
      }
    }
    return { field, terms, positions };
  }
}
