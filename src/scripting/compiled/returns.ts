/** Whether a function always returns exactly one value. */

import {
  type Block,
  type FunctionTree,
  isMultiple,
  type Statement,
} from "../lua/ast.ts";
import { blocksOf } from "./assignments.ts";

export function returnsOne({ body }: FunctionTree): boolean {
  return alwaysReturns(body) && returnsOneIn(body);
}

function alwaysReturns({ statements }: Block): boolean {
  const last = statements.at(-1);
  switch (last?.kind) {
    case "return":
      return true;
    case "do":
      return alwaysReturns(last.body);
    case "if":
      return last.otherwise !== undefined && alwaysReturns(last.otherwise) &&
        last.clauses.every(({ body }) => alwaysReturns(body));
  }
  return false;
}

function returnsOneIn({ statements }: Block): boolean {
  return statements.every(isOneAtMost);
}

/** No `return` in the statement gives several values, or none. */
function isOneAtMost(statement: Statement): boolean {
  if (statement.kind !== "return") {
    return blocksOf(statement).every(returnsOneIn);
  }
  const [value, ...others] = statement.values;
  return value !== undefined && others.length === 0 &&
    !isMultiple(value);
}
