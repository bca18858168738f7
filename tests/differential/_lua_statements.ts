/** Random Lua programs of statements: variables, loops, functions, tables. All end. */

import type { SeededRandom } from "../_support/mod.ts";
import { LuaGenerator } from "./_lua_generator.ts";

/** Variables and functions that a program may use at a place. */
interface Scope {
  readonly variables: readonly string[];
  /** Those that are only read. */
  readonly constants: readonly string[];
  readonly functions: readonly string[];
  readonly isVararg: boolean;
  readonly inLoop: boolean;
}

const OUTSIDE: Scope = {
  variables: [],
  constants: [],
  functions: [],
  isVararg: false,
  inLoop: false,
};
const OPERATORS = ["+", "-", "*", "/", "%", "..", "==", "~=", "<", "<="];

export class LuaStatements {
  readonly #random: SeededRandom;
  readonly #atoms: LuaGenerator;
  #names = 0;

  constructor(random: SeededRandom) {
    this.#random = random;
    this.#atoms = new LuaGenerator(random);
  }

  program(): string {
    this.#names = 0;
    const start = "local log = {} local n1, n2, s1, t1 = 3, -0.5, 'text', " +
      "{5, 6, 7, x = 1, y = 'two'}\nlocal t2 = {}\n";
    const scope = {
      ...OUTSIDE,
      variables: ["n1", "n2", "s1", "t1", "t1.x", "t1[2]", "#t1"],
      constants: ["t2", "#t2", "t2[1]", "t2.x"],
    };
    return `${start}${
      this.#block(scope, 3)
    }return log, n1, n2, s1, t1, t2, #t2`;
  }

  /**
   * The code of a library, which returns its functions. Most of them only read the
   * variables around them.
   */
  library(): string {
    const random = this.#random;
    this.#names = 0;
    const shared = ["n2", "s1", "t1.x", "t1.t.z", "t1[2]", "#t1"];
    const functions: string[] = [];
    const bodyOf = (parameters: readonly string[]) => {
      const outer = random.chance(0.1) ? [...shared, "t1"] : [];
      const block = this.#block({
        ...OUTSIDE,
        variables: [...parameters, ...outer],
        // Loops begin with `n1`, so it stays small.
        constants: ["n1", ...shared, ...random.chance(0.05) ? ["t1"] : []],
        functions: [...functions],
      }, 2);
      const results = random.pick(["log", `log, ${parameters[1]}`]);
      return `(${
        parameters.join(", ")
      })\nlocal log = {}\n${block}return ${results}\nend\n`;
    };
    let text = `local n1, n2, s1, t1 = 1, ${this.#atoms.atom()}, ` +
      `${this.#atoms.text()}, {5, 6, ${this.#atoms.atom()}, x = 1, t = {z = 2}}\n`;
    for (let count = random.integer(0, 3); count > 0; count--) {
      const isField = random.chance(0.2);
      const name = `${isField ? "t1." : ""}${this.#name()}`;
      const body = bodyOf([this.#name(), this.#name()]);
      text += `${isField ? "" : "local "}function ${name}${body}`;
      functions.push(name);
    }
    const made = Array.from(
      { length: 3 },
      () => `function${bodyOf(["keys", "args"])}`,
    );
    return `${text}n1 = 2\nreturn ${made.join(", ")}`;
  }

  #name(): string {
    return `v${++this.#names}`;
  }

  #block(outer: Scope, depth: number): string {
    const count = this.#random.integer(1, 5);
    let scope = outer;
    let text = "";
    for (let i = 0; i < count; i++) {
      const statement = this.#statement(scope, depth);
      text += statement.text;
      scope = statement.scope;
    }
    return text;
  }

  #statement(
    scope: Scope,
    depth: number,
  ): { readonly text: string; readonly scope: Scope } {
    const random = this.#random;
    const value = () => this.#value(scope, 2);
    const same = (text: string) => ({ text: `${text}\n`, scope });
    const block = (more: Partial<Scope> = {}) =>
      this.#block({ ...scope, ...more }, depth - 1);
    const inner = depth === 0 ? 0 : 1;
    return random.pickWeighted([
      [4, () => same(`log[#log + 1] = ${value()}`)],
      [3, () => {
        const name = this.#name();
        return {
          text: `local ${name} = ${value()}\n`,
          scope: { ...scope, variables: [...scope.variables, name] },
        };
      }],
      [2, () => {
        const names = [this.#name(), this.#name()];
        return {
          text: `local ${names.join(", ")} = ${this.#list(scope)}\n`,
          scope: { ...scope, variables: [...scope.variables, ...names] },
        };
      }],
      [3, () => same(`${this.#target(scope)} = ${value()}`)],
      [2, () =>
        same(
          `${this.#target(scope)}, ${this.#target(scope)} = ${
            this.#list(scope)
          }`,
        )],
      [2 * inner, () =>
        same(
          `if ${value()} then\n${block()}${
            random.chance(0.5) ? `else\n${block()}` : ""
          }end`,
        )],
      [2 * inner, () => {
        const name = this.#name();
        const step = random.pick(["", ", 2", ", -1", ", 0.5"]);
        const variables = [...scope.variables, name];
        return same(
          `for ${name} = ${random.pick(["1", "3", "n1"])}, ${
            random.pick(["4", "1", "#t1"])
          }${step} do\n${block({ variables, inLoop: true })}end`,
        );
      }],
      [2 * inner, () => {
        const names = [this.#name(), this.#name()];
        const variables = [...scope.variables, ...names];
        return same(
          `for ${names.join(", ")} in ${random.pick(["pairs", "ipairs"])}(${
            random.pick(["t1", "{1, 2, nil, 4}", "{a = 1, b = 2, 3}"])
          }) do\n${block({ variables, inLoop: true })}end`,
        );
      }],
      [inner, () => {
        const name = this.#name();
        const variables = [...scope.variables, name];
        const body = block({ variables, inLoop: true });
        return same(
          random.chance(0.5)
            ? `local ${name} = 0 while ${name} < 3 do ${name} = ${name} + 1\n${body}end`
            : `local ${name} = 0 repeat ${name} = ${name} + 1\n${body}until ${name} >= 3`,
        );
      }],
      [2 * inner, () => {
        const name = this.#name();
        const [first, second] = [this.#name(), this.#name()];
        const isVararg = random.chance(0.3);
        const body = this.#block({
          variables: [...scope.variables, first, second],
          constants: scope.constants,
          functions: scope.functions,
          isVararg,
          inLoop: false,
        }, depth - 1);
        const end = random.pick([
          ...["", `return ${first}\n`, `return ${first}, ${second}\n`],
          isVararg ? "return ...\n" : "return\n",
        ]);
        const parameters = `${first}, ${second}${isVararg ? ", ..." : ""}`;
        return {
          text: `local function ${name}(${parameters})\n${body}${end}end\n`,
          scope: { ...scope, functions: [...scope.functions, name] },
        };
      }],
      [
        scope.constants.includes("t2") ? 3 : 0,
        () => same(this.#tableWork(value())),
      ],
      [scope.inLoop ? 1 : 0, () => same(`if ${value()} then break end`)],
    ])();
  }

  /** A change of `t2`, whose parts tell afterwards how it was laid out. */
  #tableWork(value: string): string {
    const random = this.#random;
    const place = random.integer(0, 6);
    const name = random.pick([..."abcxy"]);
    return random.pick([
      ...[`t2.${name} = ${value}`, `t2.${name} = nil`, `t2["${name}"] = 1`],
      ...[`t2[${place}] = ${value}`, `t2[${place}] = nil`],
      ...[`table.insert(t2, ${value})`, `table.insert(t2, ${place}, 7)`],
      ...[`log[#log + 1] = table.remove(t2)`, `table.remove(t2, ${place})`],
      "table.sort(t2, function(a, b) return (tonumber(a) or 0) < (tonumber(b) or 0) end)",
      "for k, v in pairs(t2) do if v == 7 then t2[k] = nil end end",
      `t2 = {${name} = 1, b = ${value}, ${place}}`,
      `t2 = {${value}, nil, 7, ${value}}`,
    ]);
  }

  #target(scope: Scope): string {
    const { variables } = scope;
    const found = this.#random.pick(variables);
    return found.startsWith("#") ? "t1[#t1 + 1]" : found;
  }

  /** Expressions of which the last may give several values. */
  #list(scope: Scope): string {
    return this.#random.pick([
      `${this.#value(scope, 1)}, ${this.#value(scope, 1)}`,
      this.#call(scope),
      `${this.#value(scope, 1)}, ${this.#call(scope)}`,
      scope.isVararg ? "..." : this.#value(scope, 1),
    ]);
  }

  #call(scope: Scope): string {
    const { functions } = scope;
    const values = () => `${this.#value(scope, 1)}, ${this.#value(scope, 0)}`;
    return functions.length === 0
      ? `unpack({${values()}})`
      : `${this.#random.pick(functions)}(${values()}, 7, nil, 9)`;
  }

  #value(scope: Scope, depth: number): string {
    const random = this.#random;
    const inner = () => this.#value(scope, depth - 1);
    const isDeep = depth === 0 ? 0 : 1;
    return random.pickWeighted([
      [6, () => random.pick([...scope.variables, ...scope.constants])],
      [3, () => this.#atoms.atom()],
      [4 * isDeep, () => `(${inner()} ${random.pick(OPERATORS)} ${inner()})`],
      [isDeep, () => `(${inner()} and ${inner()})`],
      [isDeep, () => `(${inner()} or ${inner()})`],
      [isDeep, () => `not ${inner()}`],
      [isDeep, () => `{${inner()}, k = ${inner()}, ${inner()}}`],
      [isDeep, () => `{${this.#list(scope)}}`],
      [isDeep, () => `(${this.#call(scope)})`],
      [isDeep, () => `tostring(${inner()})`],
      [isDeep, () => `select('#', ${this.#list(scope)})`],
      [isDeep, () => `(function(a) return a end)(${inner()})`],
      [isDeep, () => `type(${inner()})`],
    ])();
  }
}
