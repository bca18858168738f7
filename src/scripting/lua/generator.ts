/** From the syntax tree of a function to code. */

import {
  type Block,
  type Expression,
  type FunctionTree,
  isMultiple,
  type Statement,
  type StatementOf,
  type Target,
  type Variable,
} from "./ast.ts";
import { CodeBuffer, type Labels } from "./code_buffer.ts";
import {
  ExpressionGenerator,
  isAtomic,
  nameOf,
} from "./expression_generator.ts";
import type { Proto } from "./proto.ts";
import { Op } from "./vm.ts";

/** Compiles a function. Throws a `SyntaxProblem`. */
export function generate(tree: FunctionTree): Proto {
  return new Generator(tree).run();
}

/** A loop, or a block of variables, that code being generated is in. */
interface Scope {
  readonly firstRegister: number;
  /** Jumps out of the loop; `undefined` for other blocks. */
  readonly breaks: Labels | undefined;
  readonly variables: readonly Variable[];
}

class Generator extends ExpressionGenerator {
  readonly #scopes: Scope[] = [];

  constructor(readonly tree: FunctionTree) {
    super(new CodeBuffer(tree.chunkName));
  }

  run(): Proto {
    const { tree } = this;
    const code = this.code;
    for (const variable of tree.parameters) {
      code.bind(variable, code.allocate());
    }
    const { argVariable } = tree;
    if (argVariable !== undefined) {
      const register = code.allocate();
      code.bind(argVariable, register);
      if (tree.usesVararg) {
        code.emit(Op.LoadNil, register, register, 0, tree.lineDefined);
      } else code.emit(Op.ArgTable, register, 0, 0, tree.lineDefined);
    }
    this.#statements(tree.body);
    code.emit(Op.Return, 0, 1, 0, tree.lastLine);
    return code.finish(tree);
  }

  // Statements.

  /** A block whose variables, from register `first` on, go when it ends. */
  #block(block: Block, breaks?: Labels, first = this.code.free): void {
    const { variables, endLine } = block;
    this.#scopes.push({ firstRegister: first, breaks, variables });
    this.#statements(block);
    this.#closeVariables(variables, first, endLine);
    this.code.release(first);
    this.#scopes.pop();
  }

  #statements({ statements }: Block): void {
    for (const statement of statements) this.#statement(statement);
  }

  /** Gives variables that functions have captured new slots. */
  #closeVariables(
    variables: readonly Variable[],
    first: number,
    line: number,
  ): void {
    if (!variables.some((variable) => variable.isCaptured)) return;
    this.code.emit(Op.Close, first, this.code.free, 0, line);
  }

  #statement(statement: Statement): void {
    const code = this.code;
    switch (statement.kind) {
      case "local":
        return this.#local(statement);
      case "assign":
        return this.#assign(statement);
      case "localFunction": {
        const register = code.allocate();
        code.bind(statement.variable, register);
        return this.toRegister(statement.value, register);
      }
      case "call":
        return this.call(statement.call, 0);
      case "do":
        return this.#block(statement.body);
      case "while":
        return this.#while(statement.condition, statement.body, statement.line);
      case "repeat":
        return this.#repeat(statement.condition, statement.body);
      case "if":
        return this.#if(statement);
      case "numericFor":
        return this.#numericFor(statement);
      case "genericFor":
        return this.#genericFor(statement);
      case "return":
        return this.#return(statement.values, statement.line);
      case "break":
        return this.#break(statement.line);
    }
  }

  #local({ variables, values, line }: StatementOf<"local">): void {
    const first = this.code.free;
    this.#values(values, variables.length, line);
    variables.forEach((variable, index) =>
      this.code.bind(variable, first + index)
    );
    this.code.release(first + variables.length);
  }

  /** Puts exactly `count` values into new registers. */
  #values(values: readonly Expression[], count: number, line: number): void {
    const code = this.code;
    values.forEach((value, index) => {
      const isLast = index === values.length - 1;
      if (isLast && isMultiple(value) && count > index) {
        this.multiple(value, count - index);
      } else if (index < count) this.toNext(value);
      else {
        const { free } = code;
        this.toNext(value);
        code.release(free);
      }
    });
    const last = values.at(-1);
    const missing = count - values.length;
    if (missing > 0 && (last === undefined || !isMultiple(last))) {
      const first = code.free;
      for (let index = 0; index < missing; index++) code.allocate();
      code.emit(Op.LoadNil, first, first + missing - 1, 0, line);
    }
  }

  #assign(statement: StatementOf<"assign">): void {
    const { targets, values, line } = statement;
    const code = this.code;
    const { free } = code;
    if (targets.length === 1 && values.length === 1) {
      this.#assignOne(targets[0], values[0], line);
    } else {
      const assigned = targets.filter((target) => target.kind === "local");
      const places = targets.map((target) =>
        this.#place(target, assigned.map(({ variable }) => variable.register))
      );
      const first = code.free;
      this.#values(values, targets.length, line);
      for (let index = targets.length - 1; index >= 0; index--) {
        this.#store(places[index], first + index, line);
      }
    }
    code.release(free);
  }

  #assignOne(target: Target, value: Expression, line: number): void {
    const code = this.code;
    if (target.kind === "local") {
      const { register } = target.variable;
      if (isAtomic(value)) this.toRegister(value, register);
      else code.emit(Op.Move, register, this.toAny(value), 0, line);
      return;
    }
    const place = this.#place(target, []);
    this.#store(place, this.toOperand(value), line);
  }

  /** Evaluates what a target needs; registers in `changing` are copied first. */
  #place(target: Target, changing: readonly number[]): Place {
    if (target.kind !== "index") return { target, object: 0, key: 0 };
    const keep = (register: number) => {
      if (!changing.includes(register)) return register;
      const copy = this.code.allocate();
      this.code.emit(Op.Move, copy, register, 0, target.line);
      return copy;
    };
    const object = keep(this.toAny(target.object));
    const key = keep(this.toOperand(target.key));
    return { target, object, key };
  }

  #store(place: Place, value: number, line: number): void {
    const code = this.code;
    const { target } = place;
    switch (target.kind) {
      case "local":
        code.emit(Op.Move, target.variable.register, value, 0, line);
        return;
      case "upvalue":
        code.emit(Op.SetUpvalue, value, target.index, 0, line);
        return;
      case "global":
        code.emit(Op.SetGlobal, value, code.indexOf(target.name), 0, line);
        return;
      case "index": {
        const op = target.key.kind === "string" ? Op.SetField : Op.SetTable;
        const key = op === Op.SetField ? ~place.key : place.key;
        code.emit(op, place.object, key, value, line);
        code.name(1, nameOf(target.object));
      }
    }
  }

  #while(condition: Expression, body: Block, line: number): void {
    const code = this.code;
    const start = code.here();
    const exits: Labels = [];
    this.jump(condition, false, exits);
    const breaks: Labels = [];
    this.#block(body, breaks);
    code.emit(Op.Loop, 0, 0, start, line);
    code.land(exits);
    code.land(breaks);
  }

  #repeat(condition: Expression, body: Block): void {
    const code = this.code;
    const start = code.here();
    const breaks: Labels = [];
    const first = code.free;
    const { variables } = body;
    this.#scopes.push({ firstRegister: first, breaks, variables });
    this.#statements(body);
    const exits: Labels = [];
    this.jump(condition, true, exits);
    this.#closeVariables(variables, first, condition.line);
    code.emit(Op.Loop, 0, 0, start, condition.line);
    code.land(exits);
    this.#closeVariables(variables, first, condition.line);
    code.release(first);
    this.#scopes.pop();
    code.land(breaks);
  }

  #if(statement: StatementOf<"if">): void {
    const code = this.code;
    const ends: Labels = [];
    statement.clauses.forEach(({ condition, body }, index) => {
      const next: Labels = [];
      this.jump(condition, false, next);
      this.#block(body);
      const isLast = index === statement.clauses.length - 1 &&
        statement.otherwise === undefined;
      if (!isLast) ends.push(code.emit(Op.Jump, 0, 0, 0, body.endLine));
      code.land(next);
    });
    if (statement.otherwise !== undefined) this.#block(statement.otherwise);
    code.land(ends);
  }

  #numericFor(statement: StatementOf<"numericFor">): void {
    const code = this.code;
    const { start, limit, step, body, line } = statement;
    const base = code.free;
    this.toNext(start);
    this.toNext(limit);
    this.toNext(step ?? { kind: "number", line, value: 1 });
    const prepare = code.emit(Op.ForPrepare, base, 0, 0, line);
    const inside = code.here();
    const variable = code.allocate();
    code.bind(statement.variable, variable);
    const breaks: Labels = [];
    this.#block(body, breaks, variable);
    code.land([prepare]);
    code.emit(Op.ForLoop, base, 0, inside, line);
    code.land(breaks);
    code.release(base);
  }

  #genericFor(statement: StatementOf<"genericFor">): void {
    const code = this.code;
    const { variables, values, body, line } = statement;
    const base = code.free;
    this.#values(values, 3, line);
    code.release(base + 3);
    const prepare = code.emit(Op.Jump, 0, 0, 0, line);
    const inside = code.here();
    for (const variable of variables) code.bind(variable, code.allocate());
    // Room for the function and its two arguments.
    code.reserve(base + 6);
    const breaks: Labels = [];
    this.#block(body, breaks, base + 3);
    code.land([prepare]);
    code.emit(Op.ForCall, base, 0, variables.length, line);
    code.name(0, ["local", "(for generator)"]);
    code.emit(Op.ForTest, base, 0, inside, line);
    code.land(breaks);
    code.release(base);
  }

  #return(values: readonly Expression[], line: number): void {
    const code = this.code;
    const { free } = code;
    const only = values.length === 1 ? values[0] : undefined;
    if (only?.kind === "call") {
      this.call(only, -1, Op.TailCall);
      code.emit(Op.Return, free, 0, 0, line);
    } else if (only !== undefined && !isMultiple(only)) {
      code.emit(Op.Return, this.toAny(only), 2, 0, line);
    } else {
      const isOpen = this.list(values);
      code.emit(Op.Return, free, isOpen ? 0 : values.length + 1, 0, line);
    }
    code.release(free);
  }

  #break(line: number): void {
    const loop = this.#scopes.findLastIndex(({ breaks }) =>
      breaks !== undefined
    );
    const inside = this.#scopes.slice(loop);
    this.#closeVariables(
      // Only those that have registers by now: later ones are not in use.
      inside.flatMap(({ variables }) =>
        variables.filter(({ register }) => register >= 0)
      ),
      this.#scopes[loop].firstRegister,
      line,
    );
    this.#scopes[loop].breaks!.push(this.code.emit(Op.Jump, 0, 0, 0, line));
  }
}

interface Place {
  readonly target: Target;
  readonly object: number;
  readonly key: number;
}
