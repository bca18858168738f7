/**
 * Local variables that hold numbers for all of their lives, such as sums and counters:
 * code that uses them has nothing to look at, and V8 keeps them in registers.
 */

import type { Expression, Variable } from "../lua/ast.ts";
import type { FunctionScope } from "./assignments.ts";
import type { FindName } from "./names.ts";

/** A value that a variable is given, and the upvalues of the function where that is. */
interface Given {
  readonly value: Expression;
  readonly upvalues: readonly Variable[];
}

/** Finds the variables that are given nothing but numbers. */
export function numberVariables(
  scopes: readonly FunctionScope[],
  find: FindName,
): ReadonlySet<Variable> {
  const given = givenValues(scopes);
  const numbers = new Set(given.keys());
  for (let before = -1; before !== numbers.size;) {
    before = numbers.size;
    for (const variable of numbers) {
      const areNumbers = given.get(variable)!.every((each) =>
        each !== undefined && isNumber(each, numbers, find)
      );
      if (!areNumbers) numbers.delete(variable);
    }
  }
  return numbers;
}

function isNumber(
  { value, upvalues }: Given,
  numbers: ReadonlySet<Variable>,
  find: FindName,
): boolean {
  switch (value.kind) {
    case "number":
    case "arithmetic":
      return true;
    case "unary":
      return value.operator !== "not";
    case "local":
      return numbers.has(value.variable);
    case "upvalue":
      return numbers.has(upvalues[value.index]);
    case "paren":
      return isNumber({ value: value.inner, upvalues }, numbers, find);
    case "call": {
      const { callee, method } = value;
      const path = method === undefined ? pathOf(callee) : undefined;
      const found = path === undefined ? undefined : find(path);
      return found?.kind === "function" && found.type === "number";
    }
  }
  return false;
}

function pathOf(expression: Expression): string | undefined {
  if (expression.kind === "global") return expression.name;
  if (expression.kind !== "index" || expression.key.kind !== "string") {
    return undefined;
  }
  const path = pathOf(expression.object);
  return path && `${path}.${expression.key.value}`;
}

/** The values that each variable is given. Undefined stands for one that is not known. */
function givenValues(
  scopes: readonly FunctionScope[],
): ReadonlyMap<Variable, readonly (Given | undefined)[]> {
  const given = new Map<Variable, (Given | undefined)[]>();
  for (const { tree, statements, upvalues } of scopes) {
    const give = (variable: Variable, value: Expression | undefined): void => {
      given.getOrInsert(variable, []).push(value && { value, upvalues });
    };
    for (const each of tree.parameters) give(each, undefined);
    if (tree.argVariable !== undefined) give(tree.argVariable, undefined);
    for (const statement of statements) {
      switch (statement.kind) {
        case "local":
        case "genericFor":
          for (const [index, each] of statement.variables.entries()) {
            const isLocal = statement.kind === "local";
            give(each, isLocal ? statement.values[index] : undefined);
          }
          break;
        case "localFunction":
          give(statement.variable, undefined);
          break;
        case "assign":
          for (const [index, target] of statement.targets.entries()) {
            const value = statement.values[index];
            if (target.kind === "local") give(target.variable, value);
            if (target.kind === "upvalue") give(upvalues[target.index], value);
          }
      }
    }
  }
  return given;
}
