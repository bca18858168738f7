/** Parses an expression into a syntax tree, by precedence climbing. */

import { lowerCase } from "../../base/byte_string.ts";
import { SearchError } from "../model/errors.ts";
import { FUNCTIONS } from "./functions.ts";
import { EXPRESSION_DEPTH_MAX, EXPRESSION_TOKENS_MAX } from "./limits.ts";
import { excerpt, type Value } from "./value.ts";

/** Operators are calls too, by their symbols. */
export type Syntax =
  | { readonly kind: "literal"; readonly value: Value }
  | { readonly kind: "property"; readonly name: string }
  | {
    readonly kind: "call";
    readonly name: string;
    readonly args: readonly Syntax[];
    readonly height: number;
  };

interface Token {
  readonly kind: "number" | "word" | "property" | "string" | "symbol" | "end";
  /** As written. */
  readonly text: string;
  readonly offset: number;
}

const NOT_PRECEDENCE = 3;
const PRECEDENCE = new Map(
  ["||", "&&", "", "== != < <= > >=", "+ -", "* / %", "^"].flatMap(
    (level, index) =>
      level.match(/\S+/g)?.map((name) => [name, index + 1] as const) ?? [],
  ),
);

const SPACE = /[\0- \x7f]*/y;
const PATTERNS = [
  ["number", /\d+(?:\.\d+)?(?:[eE][+-]?\d+)?|inf\b/y],
  ["word", /[A-Za-z]\w*/y],
  ["symbol", /&&|\|\||[=!<>]=|[-+*/%^<>!(),]/y],
] as const;
const NAME_BYTE = /[\w\x80-\xff]/;
const ESCAPE = /\\([\t-\r -/:-@[-`{-~])/g;

/** Throws `SearchError`, with the offset of the token that is wrong. */
export function parseExpression(text: string): Syntax {
  return new Parser(text).parse();
}

class Parser {
  readonly #text: string;
  #token: Token = { kind: "end", text: "", offset: 0 };
  #tokenCount = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = text;
  }

  parse(): Syntax {
    this.#advance();
    const root = this.#expression(0);
    if (this.#token.kind !== "end") throw syntaxError(this.#token);
    return root;
  }

  /** An expression whose operators have at least this precedence. */
  #expression(precedenceMin: number): Syntax {
    if (++this.#depth > EXPRESSION_DEPTH_MAX) throw tooDeep(this.#token);
    let left = this.#operand();
    for (;;) {
      const precedence = PRECEDENCE.get(this.#token.text);
      if (precedence === undefined || precedence < precedenceMin) break;
      const operator = this.#advance();
      const isRightAssociative = operator.text === "^";
      const right = this.#expression(precedence + (isRightAssociative ? 0 : 1));
      left = callOf(operator, [left, right]);
    }
    this.#depth--;
    return left;
  }

  #operand(): Syntax {
    const token = this.#advance();
    const { kind, text } = token;
    if (kind === "number") return literal(numberOf(text));
    if (kind === "string") return literal(unescaped(text.slice(1, -1)));
    if (kind === "property") return { kind, name: unescaped(text.slice(1)) };
    if (kind === "word") return this.#word(token);
    if (text === "!") return callOf(token, [this.#expression(NOT_PRECEDENCE)]);
    if (text === "(") {
      const inner = this.#expression(0);
      this.#expect(")");
      return inner;
    }
    if ((text === "-" || text === "+") && this.#token.kind === "number") {
      const magnitude = numberOf(this.#advance().text);
      return literal(text === "-" ? -magnitude : magnitude);
    }
    throw syntaxError(token);
  }

  #word(word: Token): Syntax {
    if (!this.#accept("(")) {
      if (word.text === "NULL") return literal(null);
      throw syntaxError(word, `Unknown symbol '${excerpt(word.text)}'`);
    }
    const name = lowerCase(word.text);
    const definition = FUNCTIONS.get(name);
    if (definition === undefined) {
      throw syntaxError(word, `Unknown function name '${excerpt(word.text)}'`);
    }
    const args: Syntax[] = [];
    if (!this.#accept(")")) {
      do args.push(this.#expression(0)); while (this.#accept(","));
      this.#expect(")");
    }
    const [min, max = min] = definition.arity;
    if (args.length < min || args.length > max) {
      const wanted = min === max
        ? min
        : max === Infinity
        ? `at least ${min}`
        : `between ${min} and ${max}`;
      throw new SearchError(
        `Function '${name}' expects ${wanted} arguments, but got ${args.length}`,
        "EXPR",
      );
    }
    return callOf(word, args);
  }

  #accept(symbol: string): boolean {
    if (this.#token.text !== symbol) return false;
    this.#advance();
    return true;
  }

  #expect(symbol: string): void {
    if (!this.#accept(symbol)) throw syntaxError(this.#token);
  }

  /** Returns the current token, and reads the next. */
  #advance(): Token {
    const token = this.#token;
    SPACE.lastIndex = token.offset + token.text.length;
    SPACE.test(this.#text);
    this.#token = tokenAt(this.#text, SPACE.lastIndex);
    if (this.#tokenCount++ > EXPRESSION_TOKENS_MAX) {
      throw syntaxError(token, `More than ${EXPRESSION_TOKENS_MAX} tokens`);
    }
    return token;
  }
}

function tokenAt(text: string, offset: number): Token {
  const first = text[offset];
  if (first === undefined) return { kind: "end", text: "", offset };
  let end = offset + 1;
  if (first === "@") {
    while (end < text.length) {
      if (text[end] === "\\" && end + 1 < text.length) end += 2;
      else if (NAME_BYTE.test(text[end])) end++;
      else break;
    }
    if (end > offset + 1) {
      return { kind: "property", text: text.slice(offset, end), offset };
    }
  } else if (first === '"' || first === "'") {
    while (end < text.length && text[end] !== first) {
      end += text[end] === "\\" ? 2 : 1;
    }
    if (end < text.length) {
      return { kind: "string", text: text.slice(offset, end + 1), offset };
    }
  }
  for (const [kind, pattern] of PATTERNS) {
    pattern.lastIndex = offset;
    const match = pattern.exec(text);
    if (match !== null) return { kind, text: match[0], offset };
  }
  throw syntaxError({ kind: "symbol", text: text.slice(offset, end), offset });
}

function callOf(token: Token, args: readonly Syntax[]): Syntax {
  const height = 1 +
    Math.max(0, ...args.map((arg) => arg.kind === "call" ? arg.height : 0));
  if (height > EXPRESSION_DEPTH_MAX) throw tooDeep(token);
  return { kind: "call", name: lowerCase(token.text), args, height };
}

function literal(value: Value): Syntax {
  return { kind: "literal", value };
}

function numberOf(text: string): number {
  return text === "inf" ? Infinity : Number(text);
}

function unescaped(text: string): string {
  return text.replace(ESCAPE, "$1");
}

function tooDeep(token: Token): SearchError {
  return syntaxError(token, `Nested more than ${EXPRESSION_DEPTH_MAX} deep`);
}

function syntaxError({ offset, text }: Token, reason?: string): SearchError {
  const place = `Syntax error at offset ${offset} near '${excerpt(text)}'`;
  return new SearchError(
    reason === undefined ? place : `${place}: ${reason}`,
    "EXPR",
  );
}
