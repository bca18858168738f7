/**
 * Regular expressions that take time linear in the text, whatever they are: RE2's
 * way (decision 0025). Whoever lets clients search brings their syntax into RE2's.
 */

import { RE2JS, RE2JSException } from "re2js";

/** Most instructions times characters of one match. */
const WORK_MAX = 2 ** 23;

/** An expression in RE2's syntax, compiled. */
export class LinearRegex {
  readonly #expression: RE2JS;

  private constructor(expression: RE2JS) {
    this.#expression = expression;
  }

  /** Compiles an expression; null if it is not valid, or too large. */
  static compile(source: string): LinearRegex | null {
    try {
      return new LinearRegex(RE2JS.compile(source));
    } catch (error) {
      if (error instanceof RE2JSException) return null;
      throw error;
    }
  }

  /** Instructions of the program; the time that compiling took grows with them. */
  get size(): number {
    return this.#expression.programSize();
  }

  /** Whether a part of the text matches; undefined if it would take too long to tell. */
  test(text: string, workMax = WORK_MAX): boolean | undefined {
    const work = this.size * text.length;
    return work > workMax ? undefined : this.#expression.test(text);
  }
}
