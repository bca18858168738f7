/** Reads the arguments of a search command in order, with RediSearch's errors. */

import { SearchError } from "./errors.ts";
import { lowerCase } from "../../base/byte_string.ts";

const MISSING = "Expected an argument, but none provided";
export const MALFORMED = "Could not convert argument to expected type";
export const OUT_OF_RANGE = "Value is outside acceptable bounds";
export const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;

/** The methods that read take the name of their option or value, and throw `SearchError`. */
export class Arguments {
  readonly #words: readonly string[];
  #position = 0;

  /** `bytesOf` may return a copy of the bytes from which a word was made. */
  constructor(
    words: readonly string[],
    readonly bytesOf?: (word: string) => Uint8Array | undefined,
  ) {
    this.#words = words;
  }

  get remaining(): number {
    return this.#words.length - this.#position;
  }

  get isAtEnd(): boolean {
    return this.remaining === 0;
  }

  get position(): number {
    return this.#position;
  }

  readSince(position: number): string[] {
    return this.#words.slice(position, this.#position);
  }

  /** The next argument, which stays unread. */
  peek(): string | undefined {
    return this.#words[this.#position];
  }

  /** Reads the next argument if it is this keyword, which is given in lower case. */
  accept(keyword: string): boolean {
    // This much is inlined, and rules out most keywords.
    return this.peek()?.length === keyword.length && this.#acceptEqual(keyword);
  }

  #acceptEqual(keyword: string): boolean {
    const word = this.peek()!;
    // A query tries dozens of keywords, so this makes no copy in lower case.
    for (let at = 0; at < word.length; at++) {
      const code = word.charCodeAt(at);
      if (
        (code >= 65 && code <= 90 ? code + 32 : code) !== keyword.charCodeAt(at)
      ) return false;
    }
    this.#position++;
    return true;
  }

  text(option: string): string {
    if (this.isAtEnd) throw badArguments(option, MISSING);
    return this.#words[this.#position++];
  }

  integer(option: string, min = 0): number {
    const text = this.text(option);
    if (!/^[+-]?\d{1,20}$/.test(text)) throw badArguments(option, MALFORMED);
    if (Number(text) < min) throw badArguments(option, OUT_OF_RANGE);
    return Number(text);
  }

  /** A decimal number. */
  number(option: string): number {
    const text = this.text(option);
    if (!DECIMAL.test(text)) throw badArguments(option, MALFORMED);
    return Number(text);
  }

  /** A count, and then that many arguments. */
  counted(option: string): string[] {
    const count = this.integer(option);
    if (count > this.remaining) throw badArguments(option, MISSING);
    return this.#words.slice(this.#position, this.#position += count);
  }

  /** Reads the next argument if it is one of these words, and returns it as given here. */
  take<Word extends string>(...words: readonly Word[]): Word | undefined {
    return words.find((word) => this.accept(lowerCase(word)));
  }

  oneOf<Word extends string>(subject: string, ...words: readonly Word[]): Word {
    const word = this.take(...words);
    if (word !== undefined) return word;
    this.text(subject);
    throw badArguments(subject, "Unknown argument");
  }

  /** The value of an option, with the error that the options of fields have. */
  required(option: string): string {
    if (this.isAtEnd) throw new SearchError(`${option} requires an argument`);
    return this.text(option);
  }

  /** An integer from 1 to `max`. */
  positive(subject: string, max = 2 ** 31 - 1): number {
    const value = this.integer(subject, 1);
    if (value > max) throw badArguments(subject, OUT_OF_RANGE);
    return value;
  }

  /** A finite number that is not negative. */
  magnitude(subject: string): number {
    const value = this.number(subject);
    if (value >= 0 && value < Infinity) return value;
    throw badArguments(subject, OUT_OF_RANGE);
  }

  /** The error for the next argument, which is no option of `owner`. */
  unknown(owner: string): SearchError {
    const word = this.peek()!.slice(0, 128);
    return new SearchError(
      `Unknown argument \`${word}\` at position ${this.#position} for ${owner}`,
      "ARG_UNRECOGNIZED",
    );
  }
}

export function badArguments(option: string, reason: string): SearchError {
  return new SearchError(
    `Bad arguments for ${option.slice(0, 128)}: ${reason}`,
  );
}
