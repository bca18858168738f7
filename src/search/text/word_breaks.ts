/** Finds the words of a text, also in a language that writes no spaces between them. */

import { decodeText, fromText, type Text } from "../../base/byte_string.ts";
import { isSeparator, normalize, Words } from "../../base/words.ts";

/** A cursor as {@link Words} is. */
export type WordCursor = Pick<Words, "start" | "end" | "next">;

/** The segmenter's time per word grows with its input, so it gets pieces. */
const PIECE = /[^]{1,512}/gu;
const NON_ASCII = /[\x80-\xff]/;

let segmenter: Intl.Segmenter | undefined;

export function isUnspaced(language: string): boolean {
  return language === "chinese";
}

export function wordsIn(text: string, language: string): WordCursor {
  return isUnspaced(language) ? new SegmentedWords(text) : new Words(text);
}

/** The words of an unescaped term. One that had an escaped separator stays whole. */
export function wordsOfRun(text: string, language: string): string[] {
  if ([...text].some((_, at) => isSeparator(text, at))) return [text];
  const all: string[] = [];
  const words = wordsIn(text, language);
  for (let word; (word = words.next()) !== undefined;) all.push(word);
  return all.length === 0 ? [text] : all;
}

/** Splits the words that are not ASCII again, by the dictionary of ICU. */
class SegmentedWords implements WordCursor {
  start = 0;
  end = 0;
  readonly #words: Generator<string, undefined>;

  constructor(text: string) {
    this.#words = this.#split(text);
  }

  next(): string | undefined {
    return this.#words.next().value;
  }

  *#split(text: string): Generator<string, undefined> {
    const runs = new Words(text);
    for (let word; (word = runs.next()) !== undefined;) {
      const bytes = text.slice(runs.start, runs.end);
      const run = NON_ASCII.test(bytes) ? decodeText(bytes) : undefined;
      this.start = runs.start;
      // An escape keeps a run whole.
      if (run === undefined || run.includes("\\")) {
        this.end = runs.end;
        yield word;
      } else yield* this.#segments(run);
    }
  }

  *#segments(run: Text): Generator<string> {
    segmenter ??= new Intl.Segmenter("zh", { granularity: "word" });
    for (const [piece] of run.matchAll(PIECE)) {
      for (const { segment, isWordLike } of segmenter.segment(piece)) {
        const bytes = fromText(segment);
        this.end = this.start + bytes.length;
        if (isWordLike) yield normalize(bytes);
        this.start = this.end;
      }
    }
  }
}
