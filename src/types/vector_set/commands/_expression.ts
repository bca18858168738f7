/**
 * Expressions of VSIM's FILTER, such as `.year > 1980 and .genre in ["drama"]`,
 * which become programs for a machine with a stack of values: `_filter.ts` runs
 * them.
 *
 * ```
 * value     number | "string" | 'string' | null | .field | [number or string, …]
 * operator  strongest first: ! not | ** | * / % | + - | > >= < <= == != in
 *           | and && | or ||
 * ```
 *
 * Redis has no grammar beyond that: it puts operators behind their operands as they
 * come, and takes whatever leaves one value, `1 2 +` included. So does this.
 */

import { untilNul } from "../../../base/byte_string.ts";

/** An operator, by the shorter of its names. */
export type Operator =
  | "!"
  | "**"
  | "*"
  | "/"
  | "%"
  | "+"
  | "-"
  | ">"
  | ">="
  | "<"
  | "<="
  | "=="
  | "!="
  | "in"
  | "and"
  | "or";

/** A step of a program: it pushes a value, or takes its operands and pushes a result. */
export type Step =
  | { readonly kind: "value"; readonly value: number | string | null }
  | { readonly kind: "list"; readonly items: readonly (number | string)[] }
  /** The attribute of this name. */
  | { readonly kind: "field"; readonly name: string }
  | { readonly kind: "operator"; readonly operator: Operator };

/** An expression that is none: the message is the error for clients. */
export class ExpressionError extends Error {}

/** Bytes of an expression: a list for `in` may be long. */
const BYTES_MAX = 2 ** 20;
/** Steps of a program, which is run for every element that is looked at. */
const STEPS_MAX = 2 ** 12;

type Mark = Operator | "(" | ")";
type Token = Exclude<Step, { kind: "operator" }> | {
  readonly kind: "operator";
  readonly operator: Mark;
};

/** How tightly operators bind. */
const STRENGTH: Readonly<Record<Operator, number>> = {
  "or": 0,
  "and": 1,
  ...{ ">": 2, ">=": 2, "<": 2, "<=": 2, "==": 2, "!=": 2, "in": 2 },
  ...{ "+": 3, "-": 3 },
  ...{ "*": 4, "/": 4, "%": 4 },
  "**": 5,
  "!": 6,
};

const MARKS: ReadonlyMap<string, Mark> = new Map<string, Mark>([
  ...(Object.keys(STRENGTH) as Operator[]).map((
    name,
  ): [string, Mark] => [name, name]),
  ["not", "!"],
  ["&&", "and"],
  ["||", "or"],
  ["(", "("],
  [")", ")"],
]);
const MARK_LENGTH_MAX = 3;
/** Enough characters to tell `null` from a longer word; more would make `((((…` quadratic. */
const WORD_LENGTH_MAX = "null".length + 1;

const SPACE = /[ \t-\r]/;
const DIGIT = /[0-9]/;
const NUMERIC = /[0-9.eE]/;
/** Characters of words and operators, which are read together and then told apart. */
const WORD = /[a-zA-Z+\-*%/!()<>=|&]/;
const NAME = /[a-zA-Z0-9_-]/;
const NUMBER_LENGTH_MAX = 255;

/** Splits an expression into values and operators. */
class Tokens {
  readonly #text: string;
  #position = 0;

  constructor(text: string) {
    this.#text = text;
  }

  /** Place that has been read up to: where it is wrong, after an error. */
  get position(): number {
    return this.#position;
  }

  /**
   * All tokens; undefined if there is something else.
   *
   * @throws {ExpressionError} as soon as there are too many
   */
  all(): Token[] | undefined {
    const tokens: Token[] = [];
    for (;;) {
      this.#skip(SPACE);
      if (this.#position === this.#text.length) return tokens;
      const token = this.#next(isOperand(tokens.at(-1)));
      if (token === undefined) return undefined;
      if (tokens.push(token) > STEPS_MAX) throw tooLong();
    }
  }

  get #character(): string {
    return this.#text.charAt(this.#position);
  }

  /** Reads characters of a kind, up to a number of them. */
  #skip(kind: RegExp, lengthMax = Infinity): string {
    const start = this.#position;
    const end = start + lengthMax;
    while (this.#position < end && kind.test(this.#character)) this.#position++;
    return this.#text.slice(start, this.#position);
  }

  #next(isBehindOperand: boolean): Token | undefined {
    const first = this.#character;
    const second = this.#text.charAt(this.#position + 1);
    const isNegative = first === "-" && !isBehindOperand && DIGIT.test(second);
    if (DIGIT.test(first) || isNegative) return asValue(this.#number());
    if (first === '"' || first === "'") return asValue(this.#string());
    // A dot at the end is a field without a name, which no element has.
    if (first === "." && (second === "" || NAME.test(second))) {
      this.#position++;
      return { kind: "field", name: this.#skip(NAME) };
    }
    if (first === "[") return this.#list();
    return WORD.test(first) ? this.#word() : undefined;
  }

  #number(): number | undefined {
    const sign = this.#character === "-" ? "-" : "";
    this.#position += sign.length;
    const digits = this.#skip(NUMERIC, NUMBER_LENGTH_MAX - sign.length);
    if (NUMERIC.test(this.#character)) return undefined;
    const value = Number(sign + digits);
    return digits === "" || Number.isNaN(value) ? undefined : value;
  }

  /** A string as it is written: backslashes stay, and only keep quotes within it. */
  #string(): string | undefined {
    const quote = this.#character;
    const start = ++this.#position;
    for (; this.#position < this.#text.length; this.#position++) {
      if (this.#character === quote) {
        return this.#text.slice(start, this.#position++);
      }
      const isLast = this.#position + 1 === this.#text.length;
      if (this.#character === "\\" && !isLast) this.#position++;
    }
    return undefined;
  }

  #list(): Token | undefined {
    const items: (number | string)[] = [];
    do {
      this.#position++;
      this.#skip(SPACE);
      if (this.#character === "]") break;
      const item = this.#item();
      if (item === undefined) return undefined;
      items.push(item);
      this.#skip(SPACE);
    } while (this.#character === ",");
    if (this.#character !== "]") return undefined;
    this.#position++;
    return { kind: "list", items };
  }

  #item(): number | string | undefined {
    const first = this.#character;
    if (first === '"' || first === "'") return this.#string();
    return first === "-" || DIGIT.test(first) ? this.#number() : undefined;
  }

  /** `null`, or the longest operator that the characters begin with. */
  #word(): Token | undefined {
    const start = this.#position;
    const word = this.#skip(WORD, WORD_LENGTH_MAX);
    if (word === "null") return { kind: "value", value: null };
    for (let length = MARK_LENGTH_MAX; length > 0; length--) {
      const operator = MARKS.get(word.slice(0, length));
      if (operator === undefined || word.length < length) continue;
      this.#position = start + length;
      return { kind: "operator", operator };
    }
    // The error names the place behind the whole word.
    this.#skip(WORD);
    return undefined;
  }
}

function asValue(value: number | string | undefined): Token | undefined {
  return value === undefined ? undefined : { kind: "value", value };
}

/** Whether a `-` behind this token is an operator, not a sign. */
function isOperand(token: Token | undefined): boolean {
  if (token === undefined) return false;
  return token.kind !== "operator" || token.operator === ")";
}

/** Puts operators behind their operands. */
class Program {
  readonly steps: Step[] = [];
  /** Operators that wait for their last operand. */
  readonly #waiting: (Operator | "(")[] = [];
  /** Values that the steps leave. */
  #values = 0;

  /** Adds a token; false if it cannot stand there. */
  add(token: Token): boolean {
    if (token.kind !== "operator") {
      this.steps.push(token);
      this.#values++;
      return true;
    }
    const { operator } = token;
    if (operator === ")") return this.#close();
    if (operator !== "(") {
      // Of equal ones the first acts first, but for powers.
      const strength = STRENGTH[operator] + (operator === "**" ? 1 : 0);
      for (;;) {
        const last = this.#waiting.at(-1);
        if (last === undefined || last === "(" || STRENGTH[last] < strength) {
          break;
        }
        this.#waiting.pop();
        if (!this.#act(last)) return false;
      }
    }
    this.#waiting.push(operator);
    return true;
  }

  /** Adds what waits; false if not one value is left. */
  end(): boolean {
    for (;;) {
      const operator = this.#waiting.pop();
      if (operator === undefined) return this.#values === 1;
      if (operator === "(" || !this.#act(operator)) return false;
    }
  }

  #close(): boolean {
    for (;;) {
      const operator = this.#waiting.pop();
      if (operator === "(") return true;
      if (operator === undefined || !this.#act(operator)) return false;
    }
  }

  #act(operator: Operator): boolean {
    const operands = operator === "!" ? 1 : 2;
    if (this.#values < operands) return false;
    this.#values -= operands - 1;
    this.steps.push({ kind: "operator", operator });
    return true;
  }
}

/**
 * The program of an expression, a byte string.
 *
 * @throws {ExpressionError} if it is none
 */
export function compileExpression(expression: string): readonly Step[] {
  const text = untilNul(expression);
  if (text.length > BYTES_MAX) throw tooLong();
  const tokens = new Tokens(text);
  const all = tokens.all();
  if (all === undefined) {
    const { position } = tokens;
    const isEnd = position === expression.length;
    throw syntaxError(isEnd ? text : text.slice(position));
  }
  const program = new Program();
  if (all.every((token) => program.add(token)) && program.end()) {
    return program.steps;
  }
  throw syntaxError(text);
}

function syntaxError(near: string): ExpressionError {
  return new ExpressionError(
    `ERR syntax error in FILTER expression near: ${near}`,
  );
}

function tooLong(): ExpressionError {
  return new ExpressionError("ERR FILTER expression is too long");
}
