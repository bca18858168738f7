/** Runs Lua programs and functions compiled, and describes what they give as the interpreter's driver does. */

import assert from "node:assert/strict";
import { Bail } from "../../src/scripting/compiled/bail.ts";
import { InterpreterCalls } from "../../src/scripting/compiled/interpreter_calls.ts";
import { Library } from "../../src/scripting/compiled/library.ts";
import {
  compileProgram,
  type ProgramSource,
} from "../../src/scripting/compiled/program.ts";
import { many } from "../../src/scripting/compiled/values.ts";
import { globalsOf, meter, Table } from "../../src/scripting/lua/mod.ts";
import { Interpreter } from "./_lua_driver.ts";

export class CompiledPrograms {
  readonly interpreter = new Interpreter();
  readonly #calls = new InterpreterCalls(this.interpreter.state);
  readonly #library = new Library(
    globalsOf(this.interpreter.state),
    this.#calls,
    {},
  );

  /** Describes a program's results, which must be the same in both tiers unless compiled code bails out. */
  runBoth(program: string): string {
    const interpreted = this.interpreter.run(program);
    // The interpreter's driver leaves the program's text in ARGV.
    const compiled = this.run(program, new Table(), Table.fromItems([program]));
    assert.equal(compiled ?? interpreted, interpreted, program);
    return interpreted;
  }

  /** Undefined if the interpreter has to run it. */
  run(
    program: ProgramSource,
    keys = new Table(),
    args = new Table(),
  ): string | undefined {
    const compiled = compileProgram(program, this.#library, () => {
      throw new Bail("it takes long");
    });
    if (compiled === undefined) return undefined;
    meter.steps = 1_000_000;
    this.#calls.begin();
    let results: readonly unknown[];
    try {
      results = many(compiled.run(keys, args));
    } catch (error) {
      this.#calls.reset();
      if (error instanceof Bail || this.#calls.isOfScript(error)) {
        return undefined;
      }
      throw error;
    } finally {
      meter.steps = 2 ** 30 - 1;
    }
    // Nobody sees which sign a NaN has that a script returns.
    return results.some((value) => value !== value)
      ? undefined
      : this.interpreter.describe(results);
  }
}
