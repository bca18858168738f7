/** Reads the operands of a query: fields, words and numbers, or parameters in their place. */

import { SearchError } from "../model/errors.ts";
import type { TermPattern } from "../model/query.ts";
import type { Field } from "../model/schema.ts";
import { parseNumber } from "../text/numbers.ts";
import { errorAt, Lexer, type Token, unescaped } from "./lexer.ts";
import { PATTERN_BYTES_MAX } from "./limits.ts";
import type { QueryOptions } from "./syntax.ts";

export const EMPTY_NOT_INDEXED =
  "Use `INDEXEMPTY` in field creation in order to index and query for empty strings";

export function checkPatternLength(pattern: TermPattern): TermPattern {
  if (pattern.text.length <= PATTERN_BYTES_MAX) return pattern;
  throw new SearchError(
    `${
      pattern.kind === "wildcard" ? "Wildcard" : pattern.kind.toUpperCase()
    } query string is too long. Maximum allowed length is ${PATTERN_BYTES_MAX}`,
    "LIMIT_OVER",
  );
}

export class Operands {
  readonly tokens: Lexer;
  readonly options: QueryOptions;
  readonly isLegacy: boolean;

  constructor(query: string, options: QueryOptions) {
    this.options = options;
    this.isLegacy = options.dialect < 2;
    this.tokens = new Lexer(query, this.isLegacy);
  }

  /** A token's text, or the value of the parameter that it names. */
  valueOf(token: Token): string {
    if (!token.isParameter) return token.text;
    if (this.isLegacy) throw errorAt(token);
    const value = this.options.params?.get(token.text);
    if (value === undefined) {
      throw new SearchError(
        `Parameter not found \`${token.text}\``,
        "PARAM_NOT_FOUND",
      );
    }
    this.tokens.countBytes(value.length);
    return value;
  }

  isAtWord(): boolean {
    return this.tokens.is("word", "number", "quoted", "parameter");
  }

  word(): string {
    if (!this.isAtWord()) throw errorAt(this.tokens.next);
    return this.valueOf(this.tokens.take());
  }

  number(): number {
    let sign = 1;
    while (this.tokens.takeIf("-")) sign = -sign;
    const token = this.tokens.expect("number", "parameter");
    const text = this.valueOf(token);
    // A literal that overflows is an infinity.
    const value = parseNumber(text) ?? (token.isParameter ? NaN : Number(text));
    if (!Number.isNaN(value)) return sign * value;
    throw invalidNumber(token, text);
  }

  /** Takes a prefix, suffix, infix or wildcard, if one is next. */
  pattern(fold: (text: string) => string): TermPattern | undefined {
    const { kind } = this.tokens.next;
    const isAffix = kind === "prefix" || kind === "suffix" || kind === "infix";
    if (!isAffix && kind !== "wildcard") return undefined;
    const text = this.valueOf(this.tokens.take());
    return checkPatternLength({
      kind,
      text: fold(isAffix ? unescaped(text) : text),
    });
  }

  /** In dialect 1 an unknown field, or one of another type, is undefined and no error. */
  field<Type extends Field["type"]>(
    token: Token,
    type?: Type,
  ): Extract<Field, { type: Type }> | undefined {
    const name = unescaped(token.text);
    const field = this.options.schema.fields.find((each) => each.name === name);
    if (field && (type === undefined || field.type === type)) {
      return field as Extract<Field, { type: Type }>;
    }
    if (this.isLegacy) return undefined;
    throw errorAt(token, field ? `Expected a ${type} field` : "Unknown field");
  }
}

export function invalidNumber(token: Token, value: string): SearchError {
  return new SearchError(
    `Invalid numeric value (${
      value.slice(0, 256)
    }) for parameter \`${token.text}\``,
    "NUMERIC_VALUE_INVALID",
  );
}
