/**
 * Reads a query as tokens. The longest token wins, and punctuation that means nothing
 * only separates words.
 */

import { SearchError } from "../model/errors.ts";
import { QUERY_BYTES_MAX, QUERY_TOKENS_MAX } from "./limits.ts";

export type TokenKind =
  | "word"
  | "number"
  | "quoted"
  | "field"
  | "parameter"
  | "prefix"
  | "suffix"
  | "infix"
  | "wildcard"
  | "comparison"
  | "end"
  | "=>"
  | "|"
  | "("
  | ")"
  | "{"
  | "}"
  | "["
  | "]"
  | ":"
  | ";"
  | "-"
  | "~"
  | "*"
  | "%"
  | '"';

export interface Token {
  readonly kind: TokenKind;
  /** Without quotes, stars, `@` and `$`, but with escapes. */
  readonly text: string;
  readonly offset: number;
  /** Whether the text is the name of a parameter. */
  readonly isParameter: boolean;
  /** The bracket or brace that is open behind the token. */
  readonly opener?: "[" | "{" | undefined;
}

const ESCAPABLE = String.raw`[\t-\r -/:-@[-\x60{-~]`;
const ESCAPE = new RegExp(String.raw`\\(${ESCAPABLE})`, "g");
const WORD_BYTE = String.raw`[\w\x80-\xff]`;
const EXPONENT = String.raw`(?:[eE][+-]?\d+)?`;
/** In text, a point at either end of a number is punctuation. */
const TEXT_NUMBER = String.raw`[+-]?\d+(?:\.\d+)?${EXPONENT}`;
/** Elsewhere `.5` and `5.` are numbers, but two points only separate. */
const MANTISSA = String.raw`\d+(?:\.(?!\.)\d*)?|(?<!\.)\.\d+`;
const NUMBER = `[+-]?(?:${MANTISSA})${EXPONENT}`;
const INFINITY = `[+-]?[iI][nN][fF](?!${WORD_BYTE})`;

const sticky = (source: string): RegExp => new RegExp(source, "y");
const PATTERNS = {
  escapable: sticky(ESCAPABLE),
  textNumber: sticky(`${TEXT_NUMBER}|${INFINITY}`),
  number: sticky(`${NUMBER}|${INFINITY}`),
  comparison: sticky(
    String.raw`(?:[!=]=|[<>]=?)(?=[ \t-\r]*(?:[+-]?(?:\.?\d|\$)|${INFINITY}))`,
  ),
};
const IS_WORD_BYTE = bytesMatching(new RegExp(WORD_BYTE));
const MAY_BEGIN_NUMBER = bytesMatching(/[-+.\diI]/);
const SYMBOLS = '|(){}[]:;-~*%"';

/** A table by byte, which is faster than a call of the matcher. */
function bytesMatching(pattern: RegExp): readonly boolean[] {
  return Array.from(
    { length: 256 },
    (_, byte) => pattern.test(String.fromCharCode(byte)),
  );
}

/** Removes the backslashes before punctuation and white space. */
export function unescaped(text: string): string {
  return text.includes("\\") ? text.replace(ESCAPE, "$1") : text;
}

/** The error for a token, in RediSearch's words. */
export function errorAt(token: Token, problem = "Syntax error"): SearchError {
  const near = token.text.slice(0, 256);
  return new SearchError(
    `${problem} at offset ${token.offset} near ${near}`,
    "SYNTAX",
  );
}

/** A token's kind and text, and the offset behind it. */
type Match = [kind: TokenKind, text: string, end: number];

export class Lexer {
  readonly #query: string;
  /** Dialect 1 has neither parameters nor wildcards, and its quotes are tokens. */
  readonly #isLegacy: boolean;
  #at = 0;
  #count = 0;
  #bytes = 0;
  /** The next token, which has not been taken. */
  next: Token = { kind: "end", text: "", offset: 0, isParameter: false };

  constructor(query: string, isLegacy: boolean) {
    this.countBytes(query.length);
    this.#query = query;
    this.#isLegacy = isLegacy;
    this.take();
  }

  take(): Token {
    const token = this.next;
    this.count();
    this.next = this.#read(token);
    return token;
  }

  /** Counts a token towards the limit. A phrase counts each of its words. */
  count(): void {
    if (this.#count++ <= QUERY_TOKENS_MAX) return;
    throw new SearchError(
      `Query has more than ${QUERY_TOKENS_MAX} tokens`,
      "LIMIT_OVER",
    );
  }

  /** Counts bytes towards the limit. A parameter's value counts at each use. */
  countBytes(bytes: number): void {
    if ((this.#bytes += bytes) <= QUERY_BYTES_MAX) return;
    throw new SearchError(
      `Query is longer than ${QUERY_BYTES_MAX} bytes`,
      "LIMIT_OVER",
    );
  }

  is(...kinds: TokenKind[]): boolean {
    return kinds.includes(this.next.kind);
  }

  takeIf(kind: TokenKind): Token | undefined {
    return this.next.kind === kind ? this.take() : undefined;
  }

  expect(...kinds: TokenKind[]): Token {
    if (!kinds.includes(this.next.kind)) throw errorAt(this.next);
    return this.take();
  }

  /** Whether tokens of these kinds follow the next one. */
  isFollowedBy(...kinds: TokenKind[]): boolean {
    const at = this.#at;
    let token = this.next;
    const isSo = kinds.every((kind) =>
      (token = this.#read(token)).kind === kind
    );
    this.#at = at;
    return isSo;
  }

  /** As in RediSearch, a symbol has the text before it, and the end the last offset. */
  #read(previous: Token): Token {
    const number = this.#numberAfter(previous);
    for (; this.#at < this.#query.length; this.#at++) {
      const offset = this.#at;
      const match = this.#comparison(previous) ?? this.#match(offset, number);
      if (!match) continue;
      const [kind, text, end] = match;
      this.#at = end;
      const isParameter = kind === "parameter" || (text[0] === "$" &&
        kind !== "quoted" && (kind === "wildcard" || !this.#isQuoted(offset)));
      let { opener } = previous;
      if (kind === "[" || kind === "{") opener = kind;
      else if (kind === "]" || kind === "}") opener = undefined;
      const isSymbol = kind.length <= 2;
      const own = isParameter ? text.slice(1) : isSymbol ? previous.text : text;
      return { kind, text: own, offset, isParameter, opener };
    }
    return { ...previous, kind: "end" };
  }

  /** The pattern of a number that follows a token. Dialect 1 reads tags as text. */
  #numberAfter({ kind, opener }: Token): RegExp {
    const isValue = kind === "comparison" || opener === "[" ||
      opener === "{" && (kind === ":" || !this.#isLegacy);
    return isValue ? PATTERNS.number : PATTERNS.textNumber;
  }

  #isQuoted(offset: number): boolean {
    return /^\*?["']/.test(this.#query.slice(offset, offset + 2));
  }

  /** The offset behind a pattern that matches at an offset; otherwise 0. */
  #endOf(pattern: RegExp, at: number): number {
    pattern.lastIndex = at;
    return pattern.test(this.#query) ? pattern.lastIndex : 0;
  }

  /** The same for a word. */
  #wordEnd(start: number): number {
    let at = start;
    for (const query = this.#query; at < query.length; at++) {
      if (IS_WORD_BYTE[query.charCodeAt(at)]) continue;
      if (query[at] !== "\\" || this.#endOf(PATTERNS.escapable, at + 1) === 0) {
        break;
      }
      at++;
    }
    return at === start ? 0 : at;
  }

  #comparison(previous: Token): Match | undefined {
    if (previous.kind !== "field" || this.#isLegacy) return undefined;
    const isOperator = (at: number): boolean =>
      "!=<>".includes(this.#query[at]);
    // The end of `!>=` is no comparison. An escaped operator is part of the field's name.
    const isNameEnd = this.#at === previous.offset + previous.text.length + 1;
    if (!isOperator(this.#at) || !isNameEnd && isOperator(this.#at - 1)) {
      return undefined;
    }
    const end = this.#endOf(PATTERNS.comparison, this.#at);
    if (end === 0) return undefined;
    return ["comparison", this.#query.slice(this.#at, end), end];
  }

  #match(at: number, number: RegExp): Match | undefined {
    const query = this.#query;
    const first = query[at];
    if (first === " ") return undefined;
    if (first === "=" && query[at + 1] === ">") return ["=>", "", at + 2];
    if (first === "@") {
      const end = this.#wordEnd(at + 1);
      return end ? ["field", query.slice(at + 1, end), end] : undefined;
    }
    if (first === "w" && query[at + 1] === "'" && !this.#isLegacy) {
      const pattern = this.#quoted(at + 1);
      if (pattern?.[1]) return ["wildcard", pattern[1], pattern[2]];
    }
    const hasStar = first === "*";
    const atom = this.#atom(hasStar ? at + 1 : at, number);
    if (!atom) {
      if (!SYMBOLS.includes(first)) return undefined;
      return [first as TokenKind, "", at + 1];
    }
    const [kind, text, end] = atom;
    if (this.#isLegacy && kind === "parameter") {
      return hasStar ? ["*", "", at + 1] : atom;
    }
    if (query[end] === "*") {
      return [hasStar ? "infix" : "prefix", text, end + 1];
    }
    return hasStar ? ["suffix", text, end] : atom;
  }

  /** A token that may have a star on either side. */
  #atom(at: number, number: RegExp): Match | undefined {
    const query = this.#query;
    const first = query[at];
    if (first === '"' || first === "'") {
      // An apostrophe within a word begins no quotation.
      const isInWord = first === "'" && at > 0 &&
        IS_WORD_BYTE[query.charCodeAt(at - 1)];
      return this.#isLegacy || isInWord ? undefined : this.#quoted(at);
    }
    if (first === "$") {
      const end = this.#wordEnd(at + 1);
      return end ? ["parameter", query.slice(at, end), end] : undefined;
    }
    const wordEnd = this.#wordEnd(at);
    const numberEnd = MAY_BEGIN_NUMBER[query.charCodeAt(at)]
      ? this.#endOf(number, at)
      : 0;
    const end = Math.max(wordEnd, numberEnd);
    if (end === 0) return undefined;
    return [end === numberEnd ? "number" : "word", query.slice(at, end), end];
  }

  #quoted(start: number): Match | undefined {
    const query = this.#query;
    for (let at = start + 1; at < query.length; at++) {
      if (query[at] === "\\") at++;
      else if (query[at] === query[start]) {
        return ["quoted", query.slice(start + 1, at), at + 1];
      }
    }
    return undefined;
  }
}
