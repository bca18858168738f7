/** From expressions to code. */

import {
  type ArithmeticOperator,
  type CallExpression,
  type ConstantExpression,
  type Expression,
  type ExpressionOf,
  isMultiple,
} from "./ast.ts";
import type { CodeBuffer, Labels } from "./code_buffer.ts";
import { truthOf } from "./operators.ts";
import type { OperandName } from "./proto.ts";
import { Op } from "./vm.ts";

const ARITHMETIC: Readonly<Record<ArithmeticOperator, number>> = {
  ...{ "+": Op.Add, "-": Op.Sub, "*": Op.Mul, "/": Op.Div, "%": Op.Mod },
  "^": Op.Pow,
};
const UNARY = { "not": Op.Not, "-": Op.Minus, "#": Op.Length };
/** Values of a table constructor stored by one instruction. */
const LIST_BATCH = 50;

export class ExpressionGenerator {
  constructor(protected readonly code: CodeBuffer) {}

  // Expressions.

  /** Puts the values into new registers one after another; says whether the last has all that it gives. */
  protected list(values: readonly Expression[]): boolean {
    let isOpen = false;
    values.forEach((value, index) => {
      isOpen = index === values.length - 1 && isMultiple(value);
      if (isOpen) this.multiple(value, -1);
      else this.toNext(value);
    });
    return isOpen;
  }

  /** Puts `count` values (-1: all) of a call or of `...` into new registers. */
  protected multiple(expression: Expression, count: number): void {
    const code = this.code;
    const base = code.free;
    if (expression.kind === "call") this.call(expression, count);
    else code.emit(Op.Vararg, base, count + 1, 0, expression.line);
    code.release(base);
    for (let index = 0; index < count; index++) code.allocate();
    if (count < 0) code.reserve(base + 1);
  }

  protected toNext(expression: Expression): number {
    const register = this.code.allocate();
    this.toRegister(expression, register, true);
    return register;
  }

  /** The same as {@linkcode toOperand}, in a register that is free for it. */
  #operandIn(expression: Expression, target: number, isFree: boolean): number {
    switch (expression.kind) {
      case "index":
      case "arithmetic":
      case "unary":
        if (!isFree) break;
        this.toRegister(expression, target, true);
        return target;
      case "paren":
        return this.#operandIn(expression.inner, target, isFree);
    }
    return this.toOperand(expression);
  }

  /** A register that holds the value: a variable's own, or a new one. */
  protected toAny(expression: Expression): number {
    return expression.kind === "local"
      ? expression.variable.register
      : expression.kind === "paren"
      ? this.toAny(expression.inner)
      : this.toNext(expression);
  }

  /** The same, or a constant. */
  protected toOperand(expression: Expression): number {
    return truthOf(expression) === undefined
      ? this.toAny(expression)
      : ~this.code.constant(expression as ConstantExpression);
  }

  /** `isFree`: the register is no variable's, so it may hold something else in between. */
  protected toRegister(
    expression: Expression,
    target: number,
    isFree = false,
  ): void {
    const code = this.code;
    const { free } = code;
    const { line } = expression;
    switch (expression.kind) {
      case "nil":
        code.emit(Op.LoadNil, target, target, 0, line);
        break;
      case "true":
        code.emit(Op.LoadBool, target, 1, 0, line);
        break;
      case "false":
        code.emit(Op.LoadBool, target, 0, 0, line);
        break;
      case "number":
      case "string":
        code.emit(Op.LoadK, target, code.constant(expression), 0, line);
        break;
      case "vararg":
        code.emit(Op.Vararg, target, 2, 0, line);
        break;
      case "function":
        this.#closure(expression, target);
        break;
      case "local": {
        const { register } = expression.variable;
        if (register !== target) code.emit(Op.Move, target, register, 0, line);
        break;
      }
      case "upvalue":
        code.emit(Op.GetUpvalue, target, expression.index, 0, line);
        break;
      case "global":
        code.emit(Op.GetGlobal, target, code.indexOf(expression.name), 0, line);
        break;
      case "paren":
        this.toRegister(expression.inner, target, isFree);
        break;
      case "index":
        this.#index(expression, target, isFree);
        break;
      case "call":
        this.call(expression, 1);
        if (free !== target) code.emit(Op.Move, target, free, 0, line);
        break;
      case "and":
      case "or":
        this.#choice(expression, target);
        break;
      case "comparison":
        this.#truth(expression, target);
        break;
      case "unary":
        this.#unary(expression, target);
        break;
      case "arithmetic": {
        const left = this.#operandIn(expression.left, target, isFree);
        const right = this.toOperand(expression.right);
        const op = ARITHMETIC[expression.operator];
        code.emit(op, target, left, right, line);
        code.name(2, nameOf(expression.left));
        code.name(3, nameOf(expression.right));
        break;
      }
      case "concat":
        this.#concat(expression, target);
        break;
      case "table":
        this.#table(expression, target);
    }
    code.release(free);
  }

  #index(
    expression: ExpressionOf<"index">,
    target: number,
    isFree: boolean,
  ): void {
    const code = this.code;
    const { object: of } = expression;
    const object = of.kind === "index" && isFree
      ? this.#operandIn(of, target, true)
      : this.toAny(of);
    const { key, line } = expression;
    if (key.kind === "string") {
      code.emit(Op.GetField, target, object, code.constant(key), line);
    } else {
      code.emit(Op.GetTable, target, object, this.toOperand(key), line);
    }
    code.name(2, nameOf(expression.object));
  }

  #choice(expression: ExpressionOf<"and" | "or">, target: number): void {
    const code = this.code;
    const { left, right, kind, line } = expression;
    this.toRegister(left, target);
    const op = kind === "and" ? Op.JumpFalse : Op.JumpTrue;
    const end = code.emit(op, target, 0, 0, line);
    this.toRegister(right, target);
    code.land([end]);
  }

  /** A comparison as a value. */
  #truth(expression: Expression, target: number): void {
    const code = this.code;
    const { line } = expression;
    const whenFalse: Labels = [];
    this.jump(expression, false, whenFalse);
    code.emit(Op.LoadBool, target, 1, 0, line);
    const end = code.emit(Op.Jump, 0, 0, 0, line);
    code.land(whenFalse);
    code.emit(Op.LoadBool, target, 0, 0, line);
    code.land([end]);
  }

  #unary(expression: ExpressionOf<"unary">, target: number): void {
    const code = this.code;
    const { operator, operand, line } = expression;
    code.emit(UNARY[operator], target, this.toAny(operand), 0, line);
    code.name(2, nameOf(operand));
  }

  #concat(expression: ExpressionOf<"concat">, target: number): void {
    const code = this.code;
    const first = code.free;
    const { items, line } = expression;
    for (const item of items) this.toNext(item);
    const index = code.emit(Op.Concat, target, first, code.free - 1, line);
    code.nameItems(index, items.map(nameOf));
  }

  #table(expression: ExpressionOf<"table">, target: number): void {
    const code = this.code;
    const { fields, line } = expression;
    const isWorking = target === code.free - 1;
    const table = isWorking ? target : code.allocate();
    const listed = fields.filter(({ key }) => key === undefined).length;
    const last = fields.at(-1);
    const isOpen = last !== undefined && last.key === undefined &&
      isMultiple(last.value);
    const listSize = isOpen ? listed - 1 : listed;
    code.emit(Op.NewTable, table, listSize, fields.length - listed, line);
    let stored = 0;
    let pending = 0;
    for (const field of fields) {
      if (field.key === undefined) {
        if (pending === LIST_BATCH) {
          code.emit(Op.SetList, table, pending, stored + 1, field.line);
          stored += pending;
          pending = 0;
          code.release(table + 1);
        }
        if (field === last && isOpen) {
          this.multiple(field.value, -1);
          code.emit(Op.SetList, table, 0, stored + 1, field.line);
          pending = 0;
        } else {
          this.toNext(field.value);
          pending++;
        }
        continue;
      }
      const { free } = code;
      const key = this.toOperand(field.key);
      const value = this.toOperand(field.value);
      if (field.key.kind === "string") {
        code.emit(Op.SetField, table, ~key, value, field.line);
      } else code.emit(Op.SetTable, table, key, value, field.line);
      code.release(free);
    }
    if (pending > 0) {
      code.emit(Op.SetList, table, pending, stored + 1, code.lastLine);
    }
    if (!isWorking) code.emit(Op.Move, target, table, 0, line);
  }

  #closure(expression: ExpressionOf<"function">, target: number): void {
    const { proto, upvalues, line } = expression;
    proto.upvalueSources = Int32Array.from(
      upvalues,
      ({ from }) => typeof from === "number" ? ~from : from.register,
    );
    this.code.emit(Op.Closure, target, this.code.proto(proto), 0, line);
  }

  /** Calls, with the results from the first free register on. */
  protected call(
    call: CallExpression,
    resultCount: number,
    op: number = Op.Call,
  ): void {
    const code = this.code;
    const base = code.allocate();
    let implicit = 0;
    let name: OperandName | undefined;
    if (call.method === undefined) {
      this.toRegister(call.callee, base);
      name = nameOf(call.callee);
    } else {
      const object = call.callee.kind === "local"
        ? call.callee.variable.register
        : (this.toRegister(call.callee, base), base);
      code.allocate();
      const key = code.indexOf(call.method);
      code.emit(Op.Self, base, object, key, call.methodLine);
      code.name(2, nameOf(call.callee));
      implicit = 1;
      name = ["method", call.method];
    }
    const isOpen = this.list(call.arguments);
    const count = isOpen ? 0 : call.arguments.length + implicit + 1;
    code.emit(op, base, count, resultCount + 1, call.line);
    code.name(0, name);
    code.release(base);
  }

  // Conditions.

  /** Jumps when the condition is as `when` says. */
  protected jump(condition: Expression, when: boolean, labels: Labels): void {
    const code = this.code;
    const { line } = condition;
    const truth = truthOf(condition);
    if (truth === when) labels.push(code.emit(Op.Jump, 0, 0, 0, line));
    if (truth !== undefined) return;
    switch (condition.kind) {
      case "paren":
        return this.jump(condition.inner, when, labels);
      case "and":
      case "or": {
        const isShort = (condition.kind === "or") === when;
        if (isShort) {
          this.jump(condition.left, when, labels);
          this.jump(condition.right, when, labels);
        } else {
          const past: Labels = [];
          this.jump(condition.left, !when, past);
          this.jump(condition.right, when, labels);
          code.land(past);
        }
        return;
      }
      case "unary":
        if (condition.operator === "not") {
          return this.jump(condition.operand, !when, labels);
        }
        break;
      case "comparison":
        return this.#compare(condition, when, labels);
    }
    const { free } = code;
    const register = this.toAny(condition);
    const op = when ? Op.JumpTrue : Op.JumpFalse;
    labels.push(code.emit(op, register, 0, 0, line));
    code.release(free);
  }

  #compare(
    condition: ExpressionOf<"comparison">,
    when: boolean,
    labels: Labels,
  ): void {
    const code = this.code;
    const { free } = code;
    let left = this.toOperand(condition.left);
    let right = this.toOperand(condition.right);
    const { operator } = condition;
    if (operator === ">" || operator === ">=") [left, right] = [right, left];
    let op: number;
    if (operator === "==" || operator === "~=") {
      op = (operator === "==") === when ? Op.JumpEqual : Op.JumpNotEqual;
    } else if (operator === "<" || operator === ">") {
      op = when ? Op.JumpLess : Op.JumpNotLess;
    } else op = when ? Op.JumpLessOrEqual : Op.JumpNotLessOrEqual;
    labels.push(code.emit(op, left, right, 0, condition.line));
    code.release(free);
  }
}

/** Whether its code writes its target only at its end, so that it may be a variable it reads. */
export function isAtomic(expression: Expression): boolean {
  switch (expression.kind) {
    case "and":
    case "or":
    case "table":
      return false;
    case "paren":
      return isAtomic(expression.inner);
  }
  return true;
}

/** The name of a value in error messages. */
export function nameOf(expression: Expression): OperandName | undefined {
  switch (expression.kind) {
    case "global":
    case "upvalue":
      return [expression.kind, expression.name];
    case "local":
      return ["local", expression.variable.name];
    case "index":
      return [
        "field",
        expression.key.kind === "string" ? expression.key.value : "?",
      ];
    case "paren":
      return nameOf(expression.inner);
  }
  return undefined;
}
