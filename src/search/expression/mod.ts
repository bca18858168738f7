/** The expressions of `APPLY` and `FILTER`, compiled to closures. */

import { SearchError } from "../model/errors.ts";
import { FUNCTIONS } from "./functions.ts";
import { EXPRESSION_BYTES_MAX, TOO_LARGE } from "./limits.ts";
import { parseExpression, type Syntax } from "./parser.ts";
import {
  compareStrictly,
  isTrue,
  toNumber,
  tryCompare,
  type Value,
  valueBytes,
} from "./value.ts";

export { isTrue, type Value };

export interface Expression {
  /** The names of the properties that it reads, without `@`. */
  readonly properties: readonly string[];
  /** The length of its text, as a measure of its cost. */
  readonly length: number;
  /** Takes the values of `properties`, undefined for those missing. Throws `SearchError`. */
  evaluate(values: readonly (Value | undefined)[]): Value;
}

/** Among the properties of an expression, the terms by which a document has matched. No query can name it. */
export const MATCHED_TERMS = "";

/** An expression has read a property that its row lacks. */
export class MissingValue extends SearchError {}

/** The state of one evaluation. */
interface Scope {
  readonly values: readonly (Value | undefined)[];
  processedBytes: number;
}

/** Undefined stands for a missing property, in an index's filter only. */
type Evaluator = (scope: Scope) => Value | undefined;

/**
 * Where an expression is used. In a query, reading a missing property is an error. In an
 * index's filter, it makes a comparison false, and is false to `&&` and `||`.
 */
type Usage = "query" | "index";

/** Throws `SearchError`. */
export function compileExpression(
  text: string,
  usage: Usage = "query",
): Expression {
  const positions = new Map<string, number>();
  const root = compile(parseExpression(text), positions, usage);
  return {
    properties: [...positions.keys()],
    length: text.length,
    evaluate: (values) => present(root({ values, processedBytes: 0 })),
  };
}

function present(value: Value | undefined): Value {
  if (value === undefined) {
    throw new SearchError("A property is missing", "VALUE_NOT_FOUND");
  }
  return value;
}

function operand(value: Value | undefined): number {
  const number = toNumber(value);
  if (number !== undefined) return number;
  throw new SearchError(
    "Could not convert value to a number",
    "NUMERIC_VALUE_INVALID",
  );
}

/** C's `pow`, which unlike JavaScript's is 1 for these bases. */
function power(base: number, exponent: number): number {
  const isOne = base === 1 || base === -1 && Math.abs(exponent) === Infinity;
  return isOne ? 1 : base ** exponent;
}

const ARITHMETIC = new Map<string, (a: number, b: number) => number>([
  ["+", (a, b) => a + b],
  ["-", (a, b) => a - b],
  ["*", (a, b) => a * b],
  ["/", (a, b) => a / b],
  ["%", (a, b) => a % b],
  ["^", power],
]);

const COMPARISONS = new Map<string, (a: Value, b: Value) => boolean>([
  ["==", (a, b) => tryCompare(a, b) === 0],
  ["!=", (a, b) => tryCompare(a, b) !== 0],
  ["<", (a, b) => compareStrictly(a, b) < 0],
  ["<=", (a, b) => compareStrictly(a, b) <= 0],
  [">", (a, b) => compareStrictly(a, b) > 0],
  [">=", (a, b) => compareStrictly(a, b) >= 0],
]);

/** `positions` numbers the properties in the order of their first use. */
function compile(
  syntax: Syntax,
  positions: Map<string, number>,
  usage: Usage,
): Evaluator {
  if (syntax.kind === "literal") return () => syntax.value;
  const { name } = syntax;
  if (syntax.kind === "property") {
    const position = positions.getOrInsert(name, positions.size);
    return ({ values }) => {
      const value = values[position];
      if (value !== undefined || usage === "index") return value;
      throw new MissingValue(
        `Could not find the value for a parameter name, consider using EXISTS if applicable for ${name}`,
        "EXPR",
      );
    };
  }
  const args: Evaluator[] = [];
  for (const arg of syntax.args) args.push(compile(arg, positions, usage));
  if (name === "matched_terms") {
    args.unshift(
      usage === "index"
        ? () => null
        : compile({ kind: "property", name: MATCHED_TERMS }, positions, usage),
    );
  }
  const [first] = syntax.args;
  if (name === "exists" && first.kind === "property") {
    const position = positions.get(first.name)!;
    return ({ values }) => Number(values[position] !== undefined);
  }
  return compileCall(name, args);
}

function compileCall(name: string, args: readonly Evaluator[]): Evaluator {
  const [a, b, c] = args;
  // These evaluate only the operands that they need.
  switch (name) {
    case "!":
      return (scope) => Number(!isTrue(present(a(scope))));
    case "&&":
      return (scope) => Number(isTrue(a(scope)) && isTrue(b(scope)));
    case "||":
      return (scope) => Number(isTrue(a(scope)) || isTrue(b(scope)));
    case "case":
      return (scope) => isTrue(present(a(scope))) ? b(scope) : c(scope);
  }
  const operate = ARITHMETIC.get(name);
  if (operate !== undefined) {
    return (scope) => operate(operand(a(scope)), operand(b(scope)));
  }
  const holds = COMPARISONS.get(name);
  if (holds !== undefined) {
    return (scope) => {
      const left = a(scope);
      if (left === undefined) return 0;
      const right = b(scope);
      return Number(right !== undefined && holds(left, right));
    };
  }
  const { call } = FUNCTIONS.get(name)!;
  return (scope) => {
    const values: Value[] = [];
    for (const arg of args) values.push(present(arg(scope)));
    return counted(scope, call(counted(scope, values), name));
  };
}

function counted<Counted extends Value>(scope: Scope, value: Counted): Counted {
  scope.processedBytes += valueBytes(value);
  if (scope.processedBytes <= EXPRESSION_BYTES_MAX) return value;
  throw new SearchError(TOO_LARGE, "EXPR");
}
