/** Functions and statements of Lua as functions and statements of JavaScript. */

import {
  type Block,
  type Expression,
  type ExpressionOf,
  type FunctionTree,
  isMultiple,
  type Statement,
  type StatementOf,
  type Target,
  type Variable,
} from "../lua/ast.ts";
import { upvaluesOf } from "./assignments.ts";
import { asNumber, type StaticType, unsupported } from "./code.ts";
import { ExpressionTranslator } from "./expressions.ts";
import { returnsOne } from "./returns.ts";
import { PLACES_MAX } from "./stack.ts";

/** Places on V8's stack that any function takes, besides its variables. */
const FRAME_PLACES = 100;

export class FunctionTranslator extends ExpressionTranslator {
  /** Blocks around the present statement, of this function. */
  #depth = 0;
  /** Names that are those of functions inside. */
  #innerNames = 0;

  protected functionText(tree: FunctionTree): string {
    const { chunk } = this;
    const before = chunk.nameCount;
    const text = new FunctionTranslator(chunk, tree, this.upvalues).translate();
    this.#innerNames += chunk.nameCount - before;
    return text;
  }

  /** The function, as an expression. */
  translate(): string {
    const { parameters, argVariable, body } = this.tree;
    const before = this.chunk.nameCount;
    // V8 knows the values of the names around a function that is made but once.
    const names = this.tree === this.chunk.trees.main
      ? ["KEYS", "ARGV"]
      : parameters.map((each) => this.#declare(each));
    const arg = argVariable && this.#declare(argVariable);
    const content = this.#block(body);
    const argDeclaration = arg === undefined ? "" : this.#arg(arg, content);
    if (this.rest !== undefined) names.push(`...${this.rest}`);
    let start = "";
    const variables = this.chunk.nameCount - before - this.#innerNames;
    if (variables > PLACES_MAX / 2) unsupported("many variables");
    if (this.callsUnknown || variables > FRAME_PLACES) {
      start += `const places = enter(${FRAME_PLACES + variables});\n` +
        this.#tick(this.steps);
    }
    if (this.temporaries.length > 0) {
      start += `let ${this.temporaries.join(", ")};\n`;
    }
    const end = body.statements.at(-1)?.kind === "return"
      ? ""
      : "return NO_VALUES;\n";
    return `(${
      names.join(", ")
    }) => {\n${start}${argDeclaration}${content}${end}}`;
  }

  /** Declares `arg` if the function's text uses it. It is nil where `...` is used too. */
  #arg(name: string, content: string): string {
    if (!new RegExp(`\\b${name}\\b`).test(content)) return "";
    return this.tree.usesVararg
      ? `let ${name};\n`
      : `let ${name} = argTable(${this.restName()});\n`;
  }

  #declare(variable: Variable): string {
    return this.chunk.factsOf(variable).name;
  }

  /** Work is counted where a script may go on for long. */
  #tick(steps: number): string {
    return `if ((meter.steps -= ${steps + 1}) <= 0) pause();\n`;
  }

  // ---------------------------------------------------------------- statements

  #block({ statements }: Block): string {
    this.#depth++;
    const text = statements.map((each) => this.#statement(each)).join("");
    this.#depth--;
    return text;
  }

  #statement(statement: Statement): string {
    switch (statement.kind) {
      case "local":
        return this.#local(statement);
      case "assign":
        return this.#assign(statement);
      case "localFunction":
        return this.#localFunction(statement);
      case "call":
        return `${this.call(statement.call).text};\n`;
      case "do":
        return `{\n${this.#block(statement.body)}}\n`;
      case "while": {
        const { condition, body } = statement;
        return this.#loop(
          "for (;;)",
          () =>
            `if (!${this.condition(condition)}) break;\n${this.#block(body)}`,
        );
      }
      case "repeat": {
        const { condition, body } = statement;
        return this.#loop(
          "for (;;)",
          () => {
            const content = this.#block(body);
            const last = body.statements.at(-1)?.kind;
            return last === "break" || last === "return"
              ? content
              : `${content}if (${this.condition(condition)}) break;\n`;
          },
        );
      }
      case "if":
        return this.#if(statement);
      case "numericFor":
        return this.#numericFor(statement);
      case "genericFor":
        return this.#genericFor(statement);
      case "return":
        return `return ${this.#returned(statement)};\n`;
      case "break":
        return "break;\n";
    }
  }

  /** A loop whose body counts what it costs. */
  #loop(head: string, body: () => string): string {
    const before = this.steps;
    const content = body();
    return `${head} {\n${this.#tick(this.steps - before)}${content}}\n`;
  }

  #local({ variables, values }: StatementOf<"local">): string {
    if (variables.length === 1 && values.length === 1) {
      return this.#single(variables[0], values[0]);
    }
    if (values.length === 0) {
      return `let ${
        variables.map((each) => this.#declare(each)).join(", ")
      };\n`;
    }
    const { before, texts, types } = this.#adjusted(values, variables.length);
    const declared = variables.map((each, index) => {
      if (!this.chunk.isAssigned(each)) {
        this.chunk.factsOf(each).type = types[index] ?? "any";
      }
      return `${this.#declare(each)} = ${texts[index]}`;
    });
    return `${before}let ${declared.join(", ")};\n`;
  }

  /** So many values of what a list gives: what to do first, and where they are then. */
  #adjusted(
    values: readonly Expression[],
    count: number,
  ): {
    readonly before: string;
    readonly texts: readonly string[];
    /** As far as they are known. */
    readonly types: readonly StaticType[];
  } {
    if (!isMultiple(values.at(-1)!) || values.length > count) {
      const names = values.map(() => this.chunk.newName("a"));
      const codes = values.map((each) => this.expression(each));
      const held = codes.map(({ text }, index) => `${names[index]} = ${text}`);
      while (names.length < count) names.push("undefined");
      return {
        before: `const ${held.join(", ")};\n`,
        texts: names,
        types: codes.map(({ type }) => type),
      };
    }
    const name = this.chunk.newName("a");
    return {
      before: `const ${name} = [${this.list(values)}];\n`,
      texts: Array.from({ length: count }, (_, index) => `${name}[${index}]`),
      types: [],
    };
  }

  #single(variable: Variable, value: Expression): string {
    const facts = this.chunk.factsOf(variable);
    const isLasting = !this.chunk.isAssigned(variable);
    if (isLasting) {
      const path = this.pathOf(value);
      if (path !== undefined) {
        if (this.chunk.find(path) === undefined) unsupported(path);
        facts.path = path;
        return "";
      }
      if (value.kind === "function") {
        return this.#lastingFunction(variable, value);
      }
    }
    const { text, type } = this.expression(value);
    if (isLasting) facts.type = type;
    return `let ${facts.name} = ${text};\n`;
  }

  #localFunction({ variable, value }: StatementOf<"localFunction">): string {
    if (value.kind === "function" && !this.chunk.isAssigned(variable)) {
      return this.#lastingFunction(variable, value);
    }
    return `let ${this.#declare(variable)} = ${this.text(value)};\n`;
  }

  /**
   * A variable that is a function for all of its life. One that needs nothing of a run
   * is made once, for all runs.
   */
  #lastingFunction(
    variable: Variable,
    { proto }: ExpressionOf<"function">,
  ): string {
    const { chunk } = this;
    const tree = chunk.trees.inner.get(proto)!;
    const facts = chunk.factsOf(variable);
    facts.type = "function";
    facts.isSingle = returnsOne(tree);
    const usesBefore = chunk.argumentUses;
    const text = this.functionText(tree);
    const needsRun = this.tree !== chunk.trees.main || this.#depth > 1 ||
      chunk.argumentUses > usesBefore ||
      upvaluesOf(tree, this.upvalues).some((each) =>
        each !== variable && !chunk.factsOf(each).isOfAllRuns &&
        chunk.factsOf(each).path === undefined
      );
    if (needsRun) return `let ${facts.name} = ${text};\n`;
    facts.isOfAllRuns = true;
    chunk.functionsOfAllRuns.push(`const ${facts.name} = ${text};\n`);
    return "";
  }

  #assign({ targets, values }: StatementOf<"assign">): string {
    if (targets.length === 1 && values.length === 1) {
      const [target] = targets;
      const [value] = values;
      if (target.kind !== "index") {
        return `${this.#nameOf(target)} = ${this.text(value)};\n`;
      }
      if (this.pathOf(target) !== undefined) return unsupported("the library");
      const [object, key, set] = this.inOrder([
        target.object,
        target.key,
        value,
      ]);
      return `${this.setting(object, target.key, key, set.text)};\n`;
    }
    // Everything is evaluated first; then the last is assigned first.
    let before = "";
    const sets = targets.map((target) => {
      if (target.kind !== "index") {
        const name = this.#nameOf(target);
        return (value: string) => `${name} = ${value};\n`;
      }
      this.refuseVolatile([target.object, target.key]);
      const object = this.temporary();
      const key = this.temporary();
      const [{ text }, { text: keyText, type }] = this.inOrder([
        target.object,
        target.key,
      ]);
      before += `${object} = ${text};\n${key} = ${keyText};\n`;
      const held = { text: key, type };
      return (value: string) =>
        `${
          this.setting({ text: object, type: "any" }, target.key, held, value)
        };\n`;
    });
    const { before: held, texts } = this.#adjusted(values, targets.length);
    const assigned = sets.map((set, index) => set(texts[index])).reverse();
    return `{\n${before}${held}${assigned.join("")}}\n`;
  }

  #nameOf(target: Target): string {
    const variable = this.variableOf(target);
    if (variable === undefined) return unsupported("a global variable");
    return this.chunk.factsOf(variable).name;
  }

  #if({ clauses, otherwise }: StatementOf<"if">): string {
    const texts = clauses.map(({ condition, body }) =>
      `if (${this.condition(condition)}) {\n${this.#block(body)}}`
    );
    const last = otherwise === undefined
      ? ""
      : ` else {\n${this.#block(otherwise)}}`;
    return `${texts.join(" else ")}${last}\n`;
  }

  #returned({ values }: StatementOf<"return">): string {
    if (values.length === 0) return "NO_VALUES";
    const [value] = values;
    if (values.length > 1 || value.kind === "vararg") {
      return `new Values([${this.list(values)}])`;
    }
    return value.kind === "call" ? this.call(value).text : this.text(value);
  }

  // --------------------------------------------------------------------- loops

  #numericFor(
    { variable, start, limit, step, body }: StatementOf<"numericFor">,
  ): string {
    const bounds = [start, limit].map((each) =>
      asNumber(this.expression(each))
    );
    const facts = this.chunk.factsOf(variable);
    const counter = this.chunk.newName("i");
    const end = this.chunk.newName("e");
    let head = `let ${counter} = ${bounds[0]}, ${end} = ${bounds[1]}`;
    let test = `${counter} <= ${end}`;
    let next = `${counter}++`;
    if (step !== undefined) {
      const text = asNumber(this.expression(step));
      const by = this.chunk.newName("b");
      head += `, ${by} = ${text}`;
      test = `(${by} > 0 ? ${test} : ${counter} >= ${end})`;
      next = `${counter} += ${by}`;
    }
    if (!this.chunk.isAssigned(variable)) facts.type = "number";
    return this.#loop(
      `for (${head}; ${test}; ${next})`,
      () => `let ${facts.name} = ${counter};\n${this.#block(body)}`,
    );
  }

  #genericFor({ variables, values, body }: StatementOf<"genericFor">): string {
    const names = variables.map((each) => this.#declare(each));
    const [value] = values;
    const path = value.kind === "call" && value.method === undefined &&
        values.length === 1 && value.arguments.length === 1
      ? this.pathOf(value.callee)
      : undefined;
    if (path === "pairs" || path === "ipairs") {
      const [table] = (value as ExpressionOf<"call">).arguments;
      const shared = this.sharedText(table);
      const text = shared ?? this.text(table);
      const entry = shared === undefined
        ? (value: string) => value
        : (value: string) => `plain(${value})`;
      return path === "pairs"
        ? this.#pairs(names, text, entry, body)
        : this.#ipairs(names, variables[0], text, entry, body);
    }
    const [iterator, state, control] = ["g", "g", "g"].map((letter) =>
      this.chunk.newName(letter)
    );
    const list = this.list(values);
    this.callsUnknown = true;
    const call =
      `many(back(callee(${iterator})(${state}, ${control}), places))`;
    const loop = this.#loop(
      "for (;;)",
      () =>
        `let [${names.join(", ")}] = ${call};\n` +
        `if (${names[0]} === undefined) break;\n${control} = ${names[0]};\n` +
        this.#block(body),
    );
    return `{\nlet [${iterator}, ${state}, ${control}] = [${list}];\n${loop}}\n`;
  }

  #pairs(
    names: readonly string[],
    table: string,
    entry: (text: string) => string,
    body: Block,
  ): string {
    const traversal = this.chunk.newName("p");
    const [key, value, ...others] = names;
    let start = `let ${key} = ${entry(`${traversal}.key`)};\n`;
    if (value !== undefined) {
      start += `let ${value} = ${entry(`${traversal}.value`)};\n`;
    }
    if (others.length > 0) start += `let ${others.join(", ")};\n`;
    return this.#loop(
      `for (const ${traversal} = new Traversal(${table}); ${traversal}.next();)`,
      () => start + this.#block(body),
    );
  }

  #ipairs(
    names: readonly string[],
    variable: Variable,
    table: string,
    entry: (text: string) => string,
    body: Block,
  ): string {
    const counter = this.chunk.newName("i");
    const list = this.chunk.newName("l");
    const [index, value = this.chunk.newName("x"), ...others] = names;
    if (!this.chunk.isAssigned(variable)) {
      this.chunk.factsOf(variable).type = "number";
    }
    let start = `let ${value} = ${entry(`rawItem(${list}, ${counter})`)};\n` +
      `if (${value} === undefined) break;\nlet ${index} = ${counter};\n`;
    if (others.length > 0) start += `let ${others.join(", ")};\n`;
    return this.#loop(
      `for (let ${counter} = 1, ${list} = ${table};; ${counter}++)`,
      () => start + this.#block(body),
    );
  }
}
