/** The syntax tree of a function of Lua 5.1, with its names resolved. */

import type { Proto } from "./proto.ts";

/** A local variable. */
export class Variable {
  /** Where the code generator put it. */
  register = -1;
  /** Whether a function inside uses it. */
  isCaptured = false;

  constructor(readonly name: string) {}
}

/** A variable that a function takes from the one around it when it is created. */
export interface UpvalueSource {
  readonly name: string;
  /** A variable of the function around, or the index of an upvalue of it. */
  readonly from: Variable | number;
}

export type Expression = ExpressionParts & { readonly line: number };

type ExpressionParts =
  | { readonly kind: "nil" | "true" | "false" }
  | { readonly kind: "number"; readonly value: number }
  | { readonly kind: "string"; readonly value: string }
  | { readonly kind: "vararg" }
  | {
    readonly kind: "function";
    readonly proto: Proto;
    readonly upvalues: readonly UpvalueSource[];
  }
  | { readonly kind: "local"; readonly variable: Variable }
  | { readonly kind: "upvalue"; readonly index: number; readonly name: string }
  | { readonly kind: "global"; readonly name: string }
  | {
    readonly kind: "index";
    readonly object: Expression;
    readonly key: Expression;
  }
  | CallExpression
  | {
    readonly kind: "and" | "or";
    readonly left: Expression;
    readonly right: Expression;
  }
  | {
    readonly kind: "unary";
    readonly operator: "not" | "-" | "#";
    readonly operand: Expression;
  }
  | {
    readonly kind: "arithmetic";
    readonly operator: ArithmeticOperator;
    readonly left: Expression;
    readonly right: Expression;
  }
  | {
    readonly kind: "comparison";
    readonly operator: ComparisonOperator;
    readonly left: Expression;
    readonly right: Expression;
  }
  | { readonly kind: "concat"; readonly items: readonly Expression[] }
  | { readonly kind: "table"; readonly fields: readonly TableField[] }
  /** In parentheses: of several values the first. */
  | { readonly kind: "paren"; readonly inner: Expression };

/** An expression of a certain kind. */
export type ExpressionOf<Kind> = Extract<Expression, { kind: Kind }>;

export type ConstantExpression = ExpressionOf<
  "nil" | "true" | "false" | "number" | "string"
>;

/** Whether an expression may give several values, or none. */
export function isMultiple({ kind }: Expression): boolean {
  return kind === "call" || kind === "vararg";
}

export type ArithmeticOperator = "+" | "-" | "*" | "/" | "%" | "^";
export type ComparisonOperator = "==" | "~=" | "<" | "<=" | ">" | ">=";

export interface CallExpression {
  readonly kind: "call";
  /** Of the opening of the arguments. */
  readonly line: number;
  readonly callee: Expression;
  /** In `callee:method(…)`. */
  readonly method: string | undefined;
  readonly methodLine: number;
  readonly arguments: readonly Expression[];
}

export interface TableField {
  /** `undefined`: the next of the list. */
  readonly key: Expression | undefined;
  readonly value: Expression;
  readonly line: number;
}

export type Target = ExpressionOf<"local" | "upvalue" | "global" | "index">;

export interface Block {
  readonly statements: readonly Statement[];
  /** Those declared in it, in order. */
  readonly variables: readonly Variable[];
  /** Of the token that ends it. */
  readonly endLine: number;
}

export type Statement = StatementParts & { readonly line: number };

/** A statement of a certain kind. */
export type StatementOf<Kind> = Extract<Statement, { kind: Kind }>;

type StatementParts =
  | {
    readonly kind: "local";
    readonly variables: readonly Variable[];
    readonly values: readonly Expression[];
  }
  | {
    readonly kind: "assign";
    readonly targets: readonly Target[];
    readonly values: readonly Expression[];
  }
  | {
    readonly kind: "localFunction";
    readonly variable: Variable;
    readonly value: Expression;
  }
  | { readonly kind: "call"; readonly call: CallExpression }
  | { readonly kind: "do"; readonly body: Block }
  | {
    readonly kind: "while";
    readonly condition: Expression;
    readonly body: Block;
  }
  | {
    readonly kind: "repeat";
    readonly condition: Expression;
    readonly body: Block;
  }
  | {
    readonly kind: "if";
    readonly clauses: readonly {
      readonly condition: Expression;
      readonly body: Block;
    }[];
    readonly otherwise: Block | undefined;
  }
  | {
    readonly kind: "numericFor";
    readonly variable: Variable;
    readonly start: Expression;
    readonly limit: Expression;
    readonly step: Expression | undefined;
    readonly body: Block;
  }
  | {
    readonly kind: "genericFor";
    readonly variables: readonly Variable[];
    readonly values: readonly Expression[];
    readonly body: Block;
  }
  | { readonly kind: "return"; readonly values: readonly Expression[] }
  | { readonly kind: "break" };

/** A whole function, for the code generator. */
export interface FunctionTree {
  readonly parameters: readonly Variable[];
  /** The table of the extra arguments, if the function has one and may use it. */
  readonly argVariable: Variable | undefined;
  readonly isVararg: boolean;
  /** Whether `...` occurs in it: then it has no use for `argVariable`. */
  readonly usesVararg: boolean;
  readonly body: Block;
  readonly upvalues: readonly UpvalueSource[];
  readonly lineDefined: number;
  readonly lastLine: number;
  readonly chunkName: string;
}
