/** Nodes of operators, with constants folded as PUC Lua 5.1 folds them. */

import {
  type ArithmeticOperator,
  type ComparisonOperator,
  type Expression,
  isMultiple,
} from "./ast.ts";
import { modulo, power } from "./arithmetic.ts";

export type Operator =
  | ArithmeticOperator
  | ComparisonOperator
  | ".."
  | "and"
  | "or";

export function binary(
  operator: Operator,
  left: Expression,
  right: Expression,
  line: number,
): Expression {
  switch (operator) {
    case "and":
    case "or":
      // `true and x` and `false or x` are `x`.
      return truthOf(left) === (operator === "and")
        ? single(right, line)
        : { kind: operator, line, left, right };
    case "..":
      // To the right, as it groups.
      return right.kind === "concat"
        ? { kind: "concat", line: right.line, items: [left, ...right.items] }
        : { kind: "concat", line, items: [left, right] };
    case "+":
    case "-":
    case "*":
    case "/":
    case "%":
    case "^":
      return fold(operator, left, right, line) ??
        { kind: "arithmetic", line, operator, left, right };
  }
  return { kind: "comparison", line, operator, left, right };
}

/** Whether a constant counts as true; undefined if the expression is none. */
export function truthOf({ kind }: Expression): boolean | undefined {
  if (kind === "nil" || kind === "false") return false;
  return kind === "true" || kind === "number" || kind === "string"
    ? true
    : undefined;
}

/** Of several values the first. */
function single(inner: Expression, line: number): Expression {
  return isMultiple(inner) ? { kind: "paren", line, inner } : inner;
}

export function unary(
  operator: "not" | "-" | "#",
  operand: Expression,
  line: number,
): Expression {
  if (operator === "-" && operand.kind === "number") {
    return { kind: "number", line, value: -operand.value };
  }
  const truth = operator === "not" ? truthOf(operand) : undefined;
  if (truth !== undefined) return { kind: truth ? "false" : "true", line };
  return { kind: "unary", line, operator, operand };
}

function fold(
  operator: ArithmeticOperator,
  left: Expression,
  right: Expression,
  line: number,
): Expression | undefined {
  if (left.kind !== "number" || right.kind !== "number") return undefined;
  const value = calculate(operator, left.value, right.value);
  return value === undefined || value !== value
    ? undefined
    : { kind: "number", line, value };
}

function calculate(
  operator: ArithmeticOperator,
  left: number,
  right: number,
): number | undefined {
  switch (operator) {
    case "+":
      return left + right;
    case "-":
      return left - right;
    case "*":
      return left * right;
    case "/":
      return right === 0 ? undefined : left / right;
    case "%":
      return right === 0 ? undefined : modulo(left, right);
    case "^":
      return power(left, right);
  }
}
