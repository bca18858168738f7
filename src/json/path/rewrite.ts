/**
 * RedisJSON's paths as RFC 9535 writes them, so that one parser understands
 * both. What RedisJSON allows besides:
 *
 * - names behind a point that hold more than letters, digits and `_`
 *   (`$.free-shipping`, `$.1st`, `$.a:b`),
 * - a point before a bracket (`$.[0]`, `.["a"]`),
 * - `=~` in filters: the left string contains a match of the regular
 *   expression on the right;
 * - the legacy syntax, which begins with no `$` (`.`, `.a.b[0]`, `a["b"]`).
 */

import { FILTER_DEPTH_MAX, PATH_LENGTH_MAX } from "../limits.ts";
import { JsonPathError } from "../problems.ts";

/** The function that stands for `=~` in a rewritten path. */
export const REGEX_FUNCTION = "redisjson_regex";

const SHORTHAND = /^[A-Za-z_\u0080-\uffff][A-Za-z0-9_\u0080-\uffff]*$/;
const NAME = /[A-Za-z0-9\-_`~+#%$^/:\u0080-\uffff]+/y;
const SPACE = /[ \t\n\r]*/y;
const NUMBER = /-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const WORD = /[a-z][a-z0-9_]*/y;
const COMPARISON = /==|!=|<=|>=|=~|<|>/y;
const SELECTOR = /[-+0-9: \t\n\r]+|\*/y;

/** Whether a path is of the legacy syntax. */
export function isLegacyPath(path: string): boolean {
  return !/^\$(?:$|[.[ \t\n\r])/.test(path);
}

/** A legacy path with its `$`; any other as it is. */
export function withRoot(path: string): string {
  if (!isLegacyPath(path)) return path;
  if (path === ".") return "$";
  return path[0] === "." ? `$${path}` : `$.${path}`;
}

/** An error reply about the place in a path where it cannot be understood. */
export function pathError(
  path: string,
  at: number,
  why: string,
): JsonPathError {
  const shown = at >= path.length
    ? `"${path} <<<<----"`
    : `"${path.slice(0, at)} ---->>>> ${path.slice(at)}"`;
  return new JsonPathError(
    `Error occurred on position ${at}, ${shown}, ${why}.`,
  );
}

/** A path in RFC 9535's syntax, and where its parts come from. */
export class RewrittenPath {
  readonly #path: string;
  #at = 0;
  #depth = 0;
  /** Places in the result and in the path, in order. */
  readonly #marks: [to: number, from: number][] = [];
  readonly text: string;

  /** @throws JsonPathError */
  constructor(path: string) {
    this.#path = path;
    if (path.length > PATH_LENGTH_MAX) {
      throw new JsonPathError("ERR path too long");
    }
    this.#at = 1;
    this.text = `$${this.#segments(1)}`;
    if (this.#at < path.length) {
      throw this.#problem(
        "expected one of the following: '.<string>', '..', '[<selector>]'",
      );
    }
  }

  /** Where in the path a place of the text comes from, about. */
  origin(place: number): number {
    let found = 0;
    for (const [to, from] of this.#marks) {
      if (to > place) break;
      found = from;
    }
    return found;
  }

  #problem(why: string): JsonPathError {
    return pathError(this.#path, this.#at, why);
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#path);
    if (match === null) return undefined;
    this.#at = pattern.lastIndex;
    return match[0];
  }

  #skip(): void {
    this.#match(SPACE);
  }

  #eat(text: string): boolean {
    if (!this.#path.startsWith(text, this.#at)) return false;
    this.#at += text.length;
    return true;
  }

  #need(text: string): void {
    if (!this.#eat(text)) {
      throw this.#problem(`expected one of the following: '${text}'`);
    }
  }

  /** Rewrites as many segments as there are; the result begins at `place`. */
  #segments(place: number): string {
    let text = "";
    while (true) {
      const start = this.#at;
      this.#skip();
      this.#marks.push([place + text.length, this.#at]);
      if (this.#eat("..")) text += `..${this.#afterPoints(place)}`;
      else if (this.#eat(".")) text += this.#afterPoint(place);
      else if (this.#path[this.#at] === "[") text += this.#bracket(place);
      else {
        this.#at = start;
        return text;
      }
    }
  }

  #afterPoint(place: number): string {
    this.#skip();
    if (this.#path[this.#at] === "[") return this.#bracket(place);
    if (this.#eat("*")) return ".*";
    const name = this.#name();
    return SHORTHAND.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`;
  }

  #afterPoints(place: number): string {
    this.#skip();
    if (this.#path[this.#at] === "[") return this.#bracket(place);
    if (this.#eat("*")) return "*";
    const name = this.#name();
    return SHORTHAND.test(name) ? name : `[${JSON.stringify(name)}]`;
  }

  #name(): string {
    const name = this.#match(NAME);
    if (name === undefined) {
      throw this.#problem("expected one of the following: <string>, '*', '['");
    }
    return name;
  }

  #enter(): void {
    if (++this.#depth > FILTER_DEPTH_MAX) {
      throw new JsonPathError("ERR path nested too deeply");
    }
  }

  /** `[selector, …]` */
  #bracket(place: number): string {
    this.#enter();
    this.#need("[");
    const selectors: string[] = [];
    do {
      this.#skip();
      selectors.push(this.#selector(place));
      this.#skip();
    } while (this.#eat(","));
    this.#need("]");
    this.#depth--;
    return `[${selectors.join(",")}]`;
  }

  #selector(place: number): string {
    const next = this.#path[this.#at];
    if (next === '"' || next === "'") return this.#string();
    if (this.#eat("?")) return `?${this.#filter(place)}`;
    const text = this.#match(SELECTOR);
    if (text === undefined) {
      throw this.#problem(
        "expected one of the following: '*', '<number>', '<string>', '[start:end:step]', '[?(filter_expression)]'",
      );
    }
    return text.trim();
  }

  /** A quoted string, quotes included. */
  #string(): string {
    const start = this.#at;
    const quote = this.#path[this.#at++];
    while (this.#at < this.#path.length) {
      const character = this.#path[this.#at++];
      if (character === "\\") this.#at++;
      else if (character === quote) return this.#path.slice(start, this.#at);
    }
    throw this.#problem(`expected one of the following: '${quote}'`);
  }

  // -------------------------------------------------------------- filters

  #filter(place: number): string {
    this.#enter();
    let text = this.#operand(place);
    while (true) {
      this.#skip();
      const operator = this.#eat("&&") ? "&&" : this.#eat("||") ? "||" : "";
      if (operator === "") break;
      text += ` ${operator} ${this.#operand(place)}`;
    }
    this.#depth--;
    return text;
  }

  #operand(place: number): string {
    this.#skip();
    if (this.#eat("!")) {
      this.#enter();
      const text = `!${this.#operand(place)}`;
      this.#depth--;
      return text;
    }
    if (this.#eat("(")) {
      const text = this.#filter(place);
      this.#skip();
      this.#need(")");
      return `(${text})`;
    }
    const left = this.#term(place);
    this.#skip();
    const operator = this.#match(COMPARISON);
    if (operator === undefined) return left;
    this.#skip();
    const right = this.#term(place);
    return operator === "=~"
      ? `${REGEX_FUNCTION}(${left}, ${right})`
      : `${left} ${operator} ${right}`;
  }

  #term(place: number): string {
    const next = this.#path[this.#at];
    if (next === '"' || next === "'") return this.#string();
    if (this.#eat("@") || this.#eat("$")) return next + this.#segments(place);
    const number = this.#match(NUMBER);
    if (number !== undefined) return number;
    const word = this.#match(WORD);
    if (word === undefined) {
      throw this.#problem(
        "expected one of the following: '@', '$', <string>, '<number>', true, false, null",
      );
    }
    return this.#eat("(") ? `${word}(${this.#arguments(place)})` : word;
  }

  /** The arguments of a function and the closing parenthesis. */
  #arguments(place: number): string {
    const texts: string[] = [];
    this.#skip();
    if (this.#eat(")")) return "";
    do texts.push(this.#filter(place)); while (this.#eat(","));
    this.#need(")");
    return texts.join(", ");
  }
}
