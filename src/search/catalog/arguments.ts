/** Reads the arguments of a definition. */

import { lowerCase } from "../../base/byte_string.ts";
import { Arguments, badArguments, OUT_OF_RANGE } from "../model/arguments.ts";
import { SearchError } from "../model/errors.ts";

/** A value that is being filled in. */
export type Draft<Value> = { -readonly [Name in keyof Value]: Value[Name] };

/** `subject` names the value in errors. The methods throw `SearchError`. */
export class DefinitionArguments extends Arguments {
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
}
