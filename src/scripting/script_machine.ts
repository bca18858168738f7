/** The machines of EVAL and FCALL, which run what they have seen before as JavaScript. */

import { CompiledScripts, type Program } from "./compiled/mod.ts";
import type { MachineParts, ScriptHost } from "./context.ts";
import { LUA_TTABLE, push, type Table, tagged } from "./lua/mod.ts";
import { Machine, type Outcome } from "./machine.ts";
import type { Runnable } from "./runnable.ts";
import { forbidMissing, protect, protectTypes } from "./sandbox.ts";

/** Name of the code of libraries, in errors. */
export const LIBRARY_CHUNK = "@user_function";

/** Keys and arguments of a script. */
export interface ScriptArguments {
  readonly keys: Table;
  readonly args: Table;
}

/** A machine that compiles a script to JavaScript from its second run. */
export abstract class CompilingMachine extends Machine {
  readonly #compiled: CompiledScripts;

  constructor(parts: MachineParts, isEval: boolean, chunkName: string) {
    super(parts, isEval);
    const { state, globals } = this;
    forbidMissing(globals);
    protect(globals);
    protectTypes(state);
    this.#compiled = new CompiledScripts(state, globals, parts, chunkName);
  }

  /** Runs a script in the interpreter. */
  abstract interpret(
    host: ScriptHost,
    script: Runnable,
    given: ScriptArguments,
  ): Outcome;

  /** The script as JavaScript, if there is that. */
  programOf(
    { translation }: Runnable,
    isAtOnce: boolean,
  ): Program | undefined {
    return translation?.programFor(this.#compiled, isAtOnce);
  }

  /**
   * Runs a script as JavaScript. False: the interpreter has to run it from its
   * beginning, and what it has done until then has to be undone.
   */
  runProgram(
    host: ScriptHost,
    program: Program,
    { keys, args }: ScriptArguments,
  ): boolean {
    const end = this.#compiled.run(program, host, keys, args);
    if (end.kind === "again") return false;
    this.isError = end.kind === "failed";
    this.result = tagged(end.value);
    return true;
  }
}

/** The machine of EVAL: its scripts find their keys and arguments in globals. */
export class ScriptMachine extends CompilingMachine {
  constructor(parts: MachineParts) {
    super(parts, true, "@user_script");
  }

  override interpret(
    host: ScriptHost,
    script: Runnable,
    { keys, args }: ScriptArguments,
  ): Outcome {
    // Redis lifts the protection of the globals for this.
    this.globals.setNode("KEYS", keys);
    this.globals.setNode("ARGV", args);
    return this.start(host, script.value);
  }

  override park(): () => Outcome {
    const { globals } = this;
    const [keys, args] = [globals.getString("KEYS"), globals.getString("ARGV")];
    const proceed = super.park();
    return () => {
      globals.setNode("KEYS", keys);
      globals.setNode("ARGV", args);
      return proceed();
    };
  }
}

/** The machine of FCALL: its functions are given their keys and arguments. */
export class FunctionMachine extends CompilingMachine {
  constructor(parts: MachineParts) {
    super(parts, false, LIBRARY_CHUNK);
  }

  override interpret(
    host: ScriptHost,
    { value }: Runnable,
    { keys, args }: ScriptArguments,
  ): Outcome {
    return this.start(host, value, (state) => {
      push(state, LUA_TTABLE, keys);
      push(state, LUA_TTABLE, args);
      return 2;
    });
  }
}
