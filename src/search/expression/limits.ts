/** The limits of an expression. */

/** Operators, functions, properties and literals in one expression. */
export const EXPRESSION_TOKENS_MAX = 10_000;
/** The height of its syntax tree, and the nesting of its parentheses. */
export const EXPRESSION_DEPTH_MAX = 1000;
/** The strings and lists that its functions take and return in one evaluation. */
export const EXPRESSION_BYTES_MAX = 64 * 1024 * 1024;

export const TOO_LARGE =
  `An expression may process at most ${EXPRESSION_BYTES_MAX} bytes`;
