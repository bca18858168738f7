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

/** The state of one evaluation. */
interface Scope {
  readonly values: readonly (Value | undefined)[];
  processedBytes: number;
}

type Evaluator = (scope: Scope) => Value;

/** Throws `SearchError`. */
export function compileExpression(text: string): Expression {
  const positions = new Map<string, number>();
  const root = compile(parseExpression(text), positions);
  return {
    properties: [...positions.keys()],
    length: text.length,
    evaluate: (values) => root({ values, processedBytes: 0 }),
  };
}

function arithmetic(operate: (a: number, b: number) => number) {
  return (left: Value, right: Value): number => {
    const a = toNumber(left);
    const b = toNumber(right);
    if (a !== undefined && b !== undefined) return operate(a, b);
    throw new SearchError("Could not convert value to a number");
  };
}

/** C's `pow`, which unlike JavaScript's is 1 for these bases. */
function power(base: number, exponent: number): number {
  const isOne = base === 1 || base === -1 && Math.abs(exponent) === Infinity;
  return isOne ? 1 : base ** exponent;
}

const OPERATORS = new Map<string, (a: Value, b: Value) => number | boolean>([
  ["+", arithmetic((a, b) => a + b)],
  ["-", arithmetic((a, b) => a - b)],
  ["*", arithmetic((a, b) => a * b)],
  ["/", arithmetic((a, b) => b === 0 ? NaN : a / b)],
  ["%", arithmetic((a, b) => Math.trunc(a) % Math.trunc(b))],
  ["^", arithmetic(power)],
  ["==", (a, b) => tryCompare(a, b) === 0],
  ["!=", (a, b) => tryCompare(a, b) !== 0],
  ["<", (a, b) => compareStrictly(a, b) < 0],
  ["<=", (a, b) => compareStrictly(a, b) <= 0],
  [">", (a, b) => compareStrictly(a, b) > 0],
  [">=", (a, b) => compareStrictly(a, b) >= 0],
]);

/** `positions` numbers the properties in the order of their first use. */
function compile(syntax: Syntax, positions: Map<string, number>): Evaluator {
  if (syntax.kind === "literal") return () => syntax.value;
  const { name } = syntax;
  if (syntax.kind === "property") {
    const position = positions.get(name) ?? positions.size;
    positions.set(name, position);
    return ({ values }) => {
      const value = values[position];
      if (value !== undefined) return value;
      throw new SearchError(
        `Could not find the value for a parameter name, consider using EXISTS if applicable for ${name}`,
      );
    };
  }
  const args: Evaluator[] = [];
  for (const arg of syntax.args) args.push(compile(arg, positions));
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
      return (scope) => Number(!isTrue(a(scope)));
    case "&&":
      return (scope) => Number(isTrue(a(scope)) && isTrue(b(scope)));
    case "||":
      return (scope) => Number(isTrue(a(scope)) || isTrue(b(scope)));
    case "case":
      return (scope) => isTrue(a(scope)) ? b(scope) : c(scope);
  }
  const operate = OPERATORS.get(name);
  if (operate !== undefined) {
    return (scope) => Number(operate(a(scope), b(scope)));
  }
  const { call } = FUNCTIONS.get(name)!;
  return (scope) => {
    const values: Value[] = [];
    for (const arg of args) values.push(arg(scope));
    return counted(scope, call(counted(scope, values), name));
  };
}

function counted<Counted extends Value>(scope: Scope, value: Counted): Counted {
  scope.processedBytes += valueBytes(value);
  if (scope.processedBytes <= EXPRESSION_BYTES_MAX) return value;
  throw new SearchError(TOO_LARGE);
}
