/** Expressions of Lua as expressions of JavaScript. */

import {
  type Expression,
  type ExpressionOf,
  type FunctionTree,
  isMultiple,
  type Variable,
} from "../lua/ast.ts";
import { LuaClosure, Table } from "../lua/mod.ts";
import { upvaluesOf } from "./assignments.ts";
import type { ChunkContext } from "./chunk_context.ts";
import {
  asNumber,
  type Code,
  code,
  numeral,
  quoted,
  type StaticType,
  unsupported,
} from "./code.ts";
import { Fields } from "./constructors.ts";
import type { LibraryFunction } from "./names.ts";

/** Items of a list that the interpreter puts into a table at once. */
const ITEMS_AT_ONCE = 50;

/** Records with more fields are filled one by one. */
const FIELDS_MAX = 32;

/** Steps (see meter.ts) that an expression counts for. */
const STEPS = 4;

const NIL = code("undefined", "nil", true);

/** A call, with all that it returns. */
interface CallCode {
  readonly text: string;
  readonly isSingle: boolean;
  readonly type: StaticType;
}

/** Translates expressions to code that calls the names of operations.ts and values.ts. */
export abstract class ExpressionTranslator {
  protected readonly chunk: ChunkContext;
  protected readonly tree: FunctionTree;
  protected readonly upvalues: readonly Variable[];
  /** Names of variables for values that are needed twice. */
  protected readonly temporaries: string[] = [];
  /** Of the parameter for extra arguments, once it is needed. */
  protected rest: string | undefined = undefined;
  /** It calls functions that are not known: so it may be called by them. */
  protected callsUnknown: boolean;
  /** Work that has been translated so far, in steps. */
  protected steps = 0;

  constructor(
    chunk: ChunkContext,
    tree: FunctionTree,
    outer: readonly Variable[],
  ) {
    this.chunk = chunk;
    this.tree = tree;
    this.callsUnknown = chunk.setsMetatables;
    this.upvalues = upvaluesOf(tree, outer);
  }

  /** The text of a function inside. */
  protected abstract functionText(tree: FunctionTree): string;

  protected temporary(): string {
    const name = this.chunk.newName("t");
    this.temporaries.push(name);
    return name;
  }

  // --------------------------------------------------------------------- names

  protected variableOf(expression: Expression): Variable | undefined {
    if (expression.kind === "local") return expression.variable;
    return expression.kind === "upvalue"
      ? this.upvalues[expression.index]
      : undefined;
  }

  /** The name in the library that an expression stands for. */
  protected pathOf(expression: Expression): string | undefined {
    if (expression.kind === "global") return expression.name;
    if (expression.kind === "index" && expression.key.kind === "string") {
      const path = this.pathOf(expression.object);
      return path === undefined || path === "KEYS" || path === "ARGV"
        ? undefined
        : `${path}.${expression.key.value}`;
    }
    const variable = this.variableOf(expression);
    return variable && this.chunk.factsOf(variable).path;
  }

  #variable(variable: Variable): Code {
    const { name, type, path, shared } = this.chunk.factsOf(variable);
    if (shared !== undefined) return unsupported("a table that others have");
    return path === undefined
      ? code(name, type, !this.chunk.isVolatile(variable))
      : this.#known(path);
  }

  #known(path: string): Code {
    if (path === "KEYS" || path === "ARGV") {
      this.chunk.argumentUses++;
      return code(path, "table", true);
    }
    const found = this.chunk.find(path);
    switch (found?.kind) {
      case "constant": {
        const { value } = found;
        if (value === null) return code("null", "any", true);
        return typeof value === "string"
          ? code(quoted(value), "string", true)
          : code(numeral(value), "number", true);
      }
      case "function":
        if (found.takesLine) break;
        return code(this.chunk.nameOfFunction(found), "function", true);
    }
    return unsupported(path);
  }

  // --------------------------------------------------------------- expressions

  /** An expression of which one value is wanted. */
  protected expression(expression: Expression): Code {
    this.steps += STEPS;
    switch (expression.kind) {
      case "nil":
        return NIL;
      case "true":
      case "false":
        return code(expression.kind, "boolean", true);
      case "number":
        // To Lua 0 and -0 are one constant: the first of a function is what all are.
        if (Object.is(expression.value, -0)) return unsupported("-0");
        return code(numeral(expression.value), "number", true);
      case "string":
        return code(quoted(expression.value), "string", true);
      case "vararg":
        return code(`${this.restName()}[0]`, "any", true);
      case "function": {
        const tree = this.chunk.trees.inner.get(expression.proto)!;
        return code(`(${this.functionText(tree)})`, "function");
      }
      case "local":
      case "upvalue":
        return this.#variable(this.variableOf(expression)!);
      case "global":
        return this.#known(expression.name);
      case "index":
        return this.#index(expression);
      case "call":
        return this.#oneOf(expression);
      case "and":
      case "or":
        return this.#choice(expression);
      case "unary":
        return this.#unary(expression);
      case "arithmetic":
        return this.#arithmetic(expression);
      case "comparison":
        return this.#comparison(expression);
      case "concat":
        return this.#concat(expression);
      case "table":
        return this.#table(expression);
      case "paren":
        return this.expression(expression.inner);
    }
  }

  protected text(expression: Expression): string {
    return this.expression(expression).text;
  }

  protected restName(): string {
    return this.rest ??= this.chunk.newName("r");
  }

  /**
   * Operands of an instruction. Lua reads local variables among them when all others
   * have been evaluated, JavaScript before: so none may change in between.
   */
  protected inOrder(expressions: readonly Expression[]): readonly Code[] {
    const codes = expressions.map((each) => this.expression(each));
    const lastCall = codes.findLastIndex(({ isSimple }) => !isSimple);
    this.refuseVolatile(expressions.slice(0, Math.max(0, lastCall)));
    return codes;
  }

  /** Refuses operands that Lua reads later than JavaScript, if they may change until then. */
  protected refuseVolatile(expressions: readonly Expression[]): void {
    for (let each of expressions) {
      while (each.kind === "paren") each = each.inner;
      if (each.kind === "local" && this.chunk.isVolatile(each.variable)) {
        unsupported("a variable that changes meanwhile");
      }
    }
  }

  /**
   * Operands, each of which can be named more than once. `before` is evaluated first.
   */
  #operands(
    expressions: readonly Expression[],
  ): { readonly before: string; readonly operands: readonly Code[] } {
    const codes = this.inOrder(expressions);
    let before = "";
    const operands = codes.map((each) => {
      if (each.isSimple) return each;
      const name = this.temporary();
      before += `${name} = ${each.text}, `;
      return code(name, each.type, true);
    });
    return { before, operands };
  }

  #index(expression: ExpressionOf<"index">): Code {
    const path = this.pathOf(expression);
    if (path !== undefined) return this.#known(path);
    const shared = this.sharedText(expression);
    if (shared !== undefined) return code(`plain(${shared})`, "any");
    const [object, key] = this.inOrder([expression.object, expression.key]);
    return code(this.#reading(object, expression.key, key), "any");
  }

  /**
   * A table that others have, too, or something that is in one. Nothing may be done
   * with it but reading what is no table.
   */
  protected sharedText(expression: Expression): string | undefined {
    const variable = this.variableOf(expression);
    if (variable !== undefined) {
      const { name, shared } = this.chunk.factsOf(variable);
      return shared === undefined ? undefined : name;
    }
    if (expression.kind !== "index") return undefined;
    const object = this.sharedText(expression.object);
    if (object === undefined) return undefined;
    const { key } = expression;
    const { text } = this.expression(key);
    return key.kind === "string"
      ? `sharedField(${object}, ${this.chunk.nameOfSite(object, key.value)})`
      : `sharedIndex(${object}, ${text})`;
  }

  /** Value that such an expression has now, if its keys are names. */
  #sharedValue(expression: Expression): unknown {
    const variable = this.variableOf(expression);
    if (variable !== undefined) return this.chunk.factsOf(variable).shared;
    if (expression.kind !== "index" || expression.key.kind !== "string") {
      return undefined;
    }
    const object = this.#sharedValue(expression.object);
    return object instanceof Table
      ? object.getString(expression.key.value)
      : undefined;
  }

  /** `object[key]`, with the key as it is and as code. */
  #reading(
    { text: object, type }: Code,
    expression: Expression,
    key: Code,
  ): string {
    const isTable = type === "table";
    switch (key.type) {
      case "number":
        return `${isTable ? "itemOf" : "item"}(${object}, ${key.text})`;
      case "string":
        if (expression.kind !== "string") break;
        return `${isTable ? "fieldOf" : "field"}(${object}, ${
          this.chunk.nameOfSite(object, expression.value)
        })`;
    }
    return `index(${object}, ${key.text})`;
  }

  #choice(expression: ExpressionOf<"and" | "or">): Code {
    const left = this.expression(expression.left);
    const right = this.expression(expression.right);
    const type = left.type === right.type ? left.type : "any";
    const isAnd = expression.kind === "and";
    if (left.type === "boolean" && left.isSimple) {
      return isAnd
        ? code(`(${left.text} ? ${right.text} : false)`, type)
        : code(`(${left.text} ? true : ${right.text})`, type);
    }
    let before = "";
    let name = left.text;
    if (!left.isSimple) {
      name = this.temporary();
      before = `${name} = ${left.text}, `;
    }
    const test = truth(code(name, left.type, true));
    return isAnd
      ? code(`(${before}${test} ? ${right.text} : ${name})`, type)
      : code(`(${before}${test} ? ${name} : ${right.text})`, type);
  }

  /** An expression as a condition of JavaScript's. */
  protected condition(expression: Expression): string {
    if (expression.kind === "and" || expression.kind === "or") {
      const operator = expression.kind === "and" ? "&&" : "||";
      return `(${this.condition(expression.left)} ${operator} ${
        this.condition(expression.right)
      })`;
    }
    return truth(this.expression(expression));
  }

  #unary({ operator, operand }: ExpressionOf<"unary">): Code {
    if (operator === "not") {
      return code(`!${this.condition(operand)}`, "boolean");
    }
    if (operator === "#") {
      const text = this.sharedText(operand) ?? this.text(operand);
      return code(`lengthOf(${text})`, "number");
    }
    return code(`(-${asNumber(this.expression(operand))})`, "number");
  }

  #arithmetic({ operator, left, right }: ExpressionOf<"arithmetic">): Code {
    const apply = (a: string, b: string) => {
      if (operator === "%") return `modulo(${a}, ${b})`;
      return operator === "^" ? `power(${a}, ${b})` : `${a} ${operator} ${b}`;
    };
    const { before, operands } = this.#operands([left, right]);
    const [a, b] = operands;
    const unknown = operands.filter(({ type }) => type !== "number");
    const fast = apply(a.text, b.text);
    if (unknown.length === 0) return code(`(${before}${fast})`, "number");
    const tests = unknown.map(({ text }) => `typeof ${text} === "number"`);
    const slow = apply(asNumber(a), asNumber(b));
    return code(
      `(${before}${tests.join(" && ")} ? ${fast} : ${slow})`,
      "number",
    );
  }

  #comparison({ operator, left, right }: ExpressionOf<"comparison">): Code {
    if (operator === "==" || operator === "~=") {
      const [a, b] = this.inOrder([left, right]);
      const isPlain = [a, b].some(({ type }) => PLAIN.has(type)) ||
        [left, right].some(({ kind }) => kind === "string");
      const sign = operator === "==" ? "" : "!";
      const mayBeTables = [a, b].every(({ type }) =>
        type === "table" || type === "any"
      );
      if (mayBeTables && this.chunk.setsMetatables) {
        return code(
          `${sign}isEqualByMetatable(${a.text}, ${b.text})`,
          "boolean",
        );
      }
      return isPlain
        ? code(`(${a.text} ${sign || "="}== ${b.text})`, "boolean")
        : code(`${sign}isEqual(${a.text}, ${b.text})`, "boolean");
    }
    const { before, operands } = this.#operands([left, right]);
    // `a > b` is `b < a`, of operands that have been evaluated in their order.
    const isTurned = operator === ">" || operator === ">=";
    const [a, b] = isTurned ? operands.toReversed() : operands;
    const isStrict = operator === "<" || operator === ">";
    if (a.type === "number" && b.type === "number") {
      const sign = isStrict ? "<" : "<=";
      return code(`(${before}${a.text} ${sign} ${b.text})`, "boolean");
    }
    const name = isStrict ? "isLess" : "isLessOrEqual";
    return code(`(${before}${name}(${a.text}, ${b.text}))`, "boolean");
  }

  #concat({ items }: ExpressionOf<"concat">): Code {
    const texts = items.map((each) => {
      const { text, type } = this.expression(each);
      return type === "string" ? text : `text(${text})`;
    });
    return code(`(${texts.join(" + ")})`, "string");
  }

  #table({ fields }: ExpressionOf<"table">): Code {
    const items = fields.filter(({ key }) => key === undefined);
    const last = fields.at(-1);
    const isOpen = last !== undefined && last.key === undefined &&
      isMultiple(last.value);
    const listSize = isOpen ? items.length - 1 : items.length;
    if (items.length === fields.length) {
      const list = this.list(items.map(({ value }) => value));
      return code(`listOf(${listSize}, [${list}])`, "table");
    }
    const names = fields.map(({ key }) =>
      key?.kind === "string" ? key.value : undefined
    );
    if (names.length <= FIELDS_MAX && areDifferentNames(names)) {
      const record = this.chunk.nameOfValue(new Fields(names), "c");
      const list = fields.map(({ value }) => this.text(value)).join(", ");
      return code(`recordOf(${record}, [${list}])`, "table");
    }
    if (items.length > ITEMS_AT_ONCE) {
      return unsupported("many items and fields");
    }
    const table = this.temporary();
    const held: string[] = [];
    let steps = "";
    for (const { key, value } of fields) {
      if (key !== undefined) steps += `${this.#setting(table, key, value)}, `;
      else if (value === last?.value) held.push(this.list([value]));
      else {
        const name = this.temporary();
        held.push(name);
        steps += `${name} = ${this.text(value)}, `;
      }
    }
    if (items.length > 0) {
      steps += `addItems(${table}, [${held.join(", ")}]), `;
    }
    const recordSize = fields.length - items.length;
    const made = `${table} = emptyTable(${listSize}, ${recordSize})`;
    return code(`(${made}, ${steps}${table})`, "table");
  }

  /** `table[key] = value`, of which the operands may change nothing that the others read. */
  #setting(table: string, key: Expression, value: Expression): string {
    const [{ text, type }, { text: set }] = this.inOrder([key, value]);
    const object = { text: table, type: "table" } as const;
    return this.setting(object, key, { text, type }, set);
  }

  /** `object[key] = value`, with the key as it is and as code. */
  protected setting(
    object: Pick<Code, "text" | "type">,
    key: Expression,
    { text, type }: Pick<Code, "text" | "type">,
    value: string,
  ): string {
    const isTable = object.type === "table";
    if (key.kind === "string") {
      const site = this.chunk.nameOfSite(object.text, key.value);
      const name = isTable ? "setFieldOf" : "setField";
      return `${name}(${object.text}, ${site}, ${value})`;
    }
    if (type !== "number") return `setIndex(${object.text}, ${text}, ${value})`;
    const name = isTable ? "setItemOf" : "setItem";
    return `${name}(${object.text}, ${text}, ${value})`;
  }

  // --------------------------------------------------------------------- calls

  /** Values separated by commas; of the last one all that it gives. */
  protected list(
    expressions: readonly Expression[],
    spread = (values: string) => `...${values}`,
  ): string {
    return expressions.map((each, index) => {
      const isLast = index === expressions.length - 1;
      if (!isLast || !isMultiple(each)) return this.text(each);
      if (each.kind === "vararg") return spread(this.restName());
      const { text, isSingle } = this.call(each as ExpressionOf<"call">);
      return isSingle ? text : spread(`many(${text})`);
    }).join(", ");
  }

  /** Arguments for a function that may be a compiled one. */
  #passed(expression: ExpressionOf<"call">): string {
    return this.list(
      expression.arguments,
      (values) => `...passed(${values})`,
    );
  }

  #oneOf(expression: ExpressionOf<"call">): Code {
    const { text, isSingle, type } = this.call(expression);
    return code(isSingle ? text : `one(${text})`, type);
  }

  protected call(expression: ExpressionOf<"call">): CallCode {
    this.steps += STEPS;
    const { callee, method } = expression;
    if (method !== undefined) return this.#methodCall(expression, method);
    const path = this.pathOf(callee);
    if (path !== undefined) {
      const found = this.chunk.find(path);
      if (found?.kind !== "function") return unsupported(path);
      return this.#libraryCall(found, expression);
    }
    const loaded = this.#sharedValue(callee);
    if (loaded instanceof LuaClosure) {
      return this.#loadedCall(expression, loaded);
    }
    const { text, type } = this.expression(callee);
    const called = type === "function" ? text : `callee(${text})`;
    const variable = this.variableOf(callee);
    const isSingle = variable !== undefined &&
      this.chunk.factsOf(variable).isSingle;
    return this.#back(`${called}(${this.#passed(expression)})`, isSingle);
  }

  /** Calls a function in a table that others have, where it has to be still. */
  #loadedCall(expression: ExpressionOf<"call">, loaded: LuaClosure) {
    const { chunk } = this;
    const found = this.sharedText(expression.callee);
    const called = `(expect(${found}, ${chunk.nameOfValue(loaded)}), ${
      chunk.nameOfLoaded(loaded)
    })`;
    return this.#back(`${called}(${this.#passed(expression)})`);
  }

  #libraryCall(found: LibraryFunction, call: ExpressionOf<"call">): CallCode {
    if (found.callsBack) this.callsUnknown = true;
    const name = this.chunk.nameOfFunction(found);
    const list = this.list(call.arguments);
    const text = found.takesLine
      ? `${name}(${call.line}, [${list}])`
      : `${name}(${list})`;
    return { text, isSingle: found.isSingle, type: found.type ?? "any" };
  }

  #methodCall(expression: ExpressionOf<"call">, method: string) {
    const object = this.temporary();
    const list = this.#passed(expression);
    const found = `method(${object}, ${quoted(method)})`;
    const call = `${found}(${object}${list === "" ? "" : `, ${list}`})`;
    const text = `(${object} = ${this.text(expression.callee)}, ${call})`;
    return this.#back(text);
  }

  /** Tells again how many places are taken, after a call. */
  #back(call: string, isSingle = false): CallCode {
    this.callsUnknown = true;
    return { text: `back(${call}, places)`, isSingle, type: "any" };
  }
}

function areDifferentNames(
  names: readonly (string | undefined)[],
): names is readonly string[] {
  return !names.includes(undefined) && new Set(names).size === names.length;
}

/** Types whose values are compared without reading texts. */
const PLAIN: ReadonlySet<StaticType> = new Set([
  ...["nil", "boolean", "number", "table", "function"] as const,
]);

/** Whether a value counts as true, as a condition of JavaScript's. */
function truth({ text, type, isSimple }: Code): string {
  switch (type) {
    case "boolean":
      return text;
    case "nil":
      return isSimple ? "false" : `(${text}, false)`;
    case "any":
      return isSimple
        ? `(${text} !== undefined && ${text} !== false)`
        : `isTrue(${text})`;
  }
  return isSimple ? "true" : `(${text}, true)`;
}
