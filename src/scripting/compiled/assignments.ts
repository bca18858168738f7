/** Local variables of a chunk: which of them change, and where functions find theirs. */

import type {
  Block,
  Expression,
  FunctionTree,
  Statement,
  Variable,
} from "../lua/ast.ts";
import type { ChunkTrees } from "../lua/mod.ts";

/** Variables that a function takes from those around it, in the order of its upvalues. */
export function upvaluesOf(
  tree: FunctionTree,
  outer: readonly Variable[],
): Variable[] {
  return tree.upvalues.map(({ from }) =>
    typeof from === "number" ? outer[from] : from
  );
}

/** A function of a chunk, with the variables that it takes from the functions around it. */
export interface FunctionScope {
  readonly tree: FunctionTree;
  /** The upvalues of the enclosing function. */
  readonly outer: readonly Variable[];
  readonly upvalues: readonly Variable[];
  /** Its statements at any depth, without those of the functions in it. */
  readonly statements: readonly Statement[];
  /** The global variables that these statements name. */
  readonly globals: ReadonlySet<string>;
}

/** Lists all functions of a chunk. The main function comes first. */
export function scopesOf({ main, inner }: ChunkTrees): FunctionScope[] {
  const scopes: FunctionScope[] = [];

  function visitFunction(
    tree: FunctionTree,
    outer: readonly Variable[],
  ): void {
    const upvalues = upvaluesOf(tree, outer);
    const statements: Statement[] = [];
    const globals = new Set<string>();
    scopes.push({ tree, outer, upvalues, statements, globals });
    visitBlock(tree.body);

    function visitBlock(block: Block): void {
      for (const statement of block.statements) {
        statements.push(statement);
        for (const each of blocksOf(statement)) visitBlock(each);
        for (const each of expressionsOf(statement)) visitExpression(each);
      }
    }

    function visitExpression(expression: Expression): void {
      if (expression.kind === "global") globals.add(expression.name);
      if (expression.kind === "function") {
        visitFunction(inner.get(expression.proto)!, upvalues);
      }
      for (const each of operandsOf(expression)) visitExpression(each);
    }
  }

  visitFunction(main, []);
  return scopes;
}

/** The variables that these functions assign after their declaration. */
export function assignedIn(scopes: readonly FunctionScope[]): Set<Variable> {
  const assigned = new Set<Variable>();
  for (const { statements, upvalues } of scopes) {
    for (const statement of statements) {
      if (statement.kind !== "assign") continue;
      for (const target of statement.targets) {
        if (target.kind === "local") assigned.add(target.variable);
        if (target.kind === "upvalue") assigned.add(upvalues[target.index]);
      }
    }
  }
  return assigned;
}

/** Blocks that a statement consists of. */
export function blocksOf(statement: Statement): readonly Block[] {
  switch (statement.kind) {
    case "do":
    case "while":
    case "repeat":
    case "numericFor":
    case "genericFor":
      return [statement.body];
    case "if": {
      const blocks = statement.clauses.map(({ body }) => body);
      const { otherwise } = statement;
      return otherwise === undefined ? blocks : [...blocks, otherwise];
    }
  }
  return [];
}

/** Expressions in a statement itself. */
function expressionsOf(statement: Statement): readonly Expression[] {
  switch (statement.kind) {
    case "local":
    case "return":
    case "genericFor":
      return statement.values;
    case "assign":
      return [...statement.targets, ...statement.values];
    case "localFunction":
      return [statement.value];
    case "call":
      return [statement.call];
    case "while":
    case "repeat":
      return [statement.condition];
    case "if":
      return statement.clauses.map(({ condition }) => condition);
    case "numericFor": {
      const { start, limit, step } = statement;
      return step === undefined ? [start, limit] : [start, limit, step];
    }
  }
  return [];
}

/** Expressions that an expression is made of. */
function operandsOf(expression: Expression): readonly Expression[] {
  switch (expression.kind) {
    case "index":
      return [expression.object, expression.key];
    case "call":
      return [expression.callee, ...expression.arguments];
    case "and":
    case "or":
    case "arithmetic":
    case "comparison":
      return [expression.left, expression.right];
    case "unary":
      return [expression.operand];
    case "concat":
      return expression.items;
    case "paren":
      return [expression.inner];
    case "table":
      return expression.fields.flatMap(({ key, value }) =>
        key === undefined ? [value] : [key, value]
      );
  }
  return [];
}
