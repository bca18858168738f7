/**
 * How tightly the parts of a query bind in each dialect. The operand of an operator
 * extends over each following token that ranks higher than the operator.
 */

import type { TokenKind } from "./lexer.ts";

export interface Precedence {
  /** The tokens that can continue an expression, as an operator or as the next operand. */
  readonly tokens: Partial<Record<TokenKind, number>>;
  readonly optional: number;
  readonly not: number;
  readonly field: number;
  readonly and: number;
  readonly or: number;
}

function ranked(...levels: TokenKind[][]): Precedence["tokens"] {
  return Object.fromEntries(
    levels.flatMap((kinds, index) => kinds.map((kind) => [kind, index + 1])),
  );
}

/** `|` binds tighter than a space, except between plain words. */
export const DIALECT_1: Precedence = {
  tokens: ranked(
    ["~"],
    ['"'],
    ["-"],
    ["word", "number", "prefix", "suffix", "infix", "%", "(", "field"],
    ["|"],
    ["=>"],
  ),
  optional: 1,
  not: 3,
  field: 4,
  and: 4,
  or: 5,
};

/** A space binds tighter than `|`. Numbers, patterns and parameters join the word before. */
export const DIALECT_2: Precedence = {
  tokens: ranked(
    ["|"],
    ["word", "quoted", "field", "(", "-", "~"],
    ["=>"],
    ["number", "prefix", "suffix", "infix", "wildcard", "%", "parameter"],
  ),
  or: 1,
  optional: 2,
  not: 2,
  field: 3,
  and: 2,
};
