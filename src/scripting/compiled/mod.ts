/**
 * Scripts compiled to JavaScript: see bail.ts for what they do and what they leave to
 * the interpreter, and docs/internals/decisions/0013-lua-5.1-on-fengari.md.
 *
 * @module
 */

import type {
  MachineParts,
  ScriptEnvironment,
  ScriptHost,
} from "../context.ts";
import { type LuaState, meter, type Table } from "../lua/mod.ts";
import { Bail, bail } from "./bail.ts";
import { InterpreterCalls } from "./interpreter_calls.ts";
import { Library } from "./library.ts";
import { compileProgram, type Program, type ProgramSource } from "./program.ts";
import { ProgramCache } from "./program_cache.ts";
import {
  CommandFailure,
  redisLibrary,
  ServerFailure,
} from "./redis_library.ts";
import type { Compiler } from "./translation.ts";
import { one } from "./values.ts";

export type { Program };
export { Translation } from "./translation.ts";

/** As in `redis.log`. */
const WARNING = 3;

/** End of a compiled run. `again`: the interpreter has to run the script, from its beginning. */
export type CompiledEnd =
  | { readonly kind: "done"; readonly value: unknown }
  | { readonly kind: "failed"; readonly value: Table }
  | { readonly kind: "again" };

/** Compiles scripts, and runs them. */
export class CompiledScripts implements Compiler {
  readonly cache: ProgramCache = new ProgramCache();
  readonly #library: Library;
  readonly #calls: InterpreterCalls;
  readonly #state: LuaState;
  readonly #log: ScriptEnvironment["log"];
  #host: ScriptHost | undefined = undefined;

  /**
   * @param state with the globals that scripts see, which nobody changes any more
   * @param chunkName errors of commands name it
   */
  constructor(
    state: LuaState,
    globals: Table,
    parts: MachineParts,
    chunkName = "@user_script",
  ) {
    this.#state = state;
    this.#log = parts.environment.log;
    this.#calls = new InterpreterCalls(state);
    this.#library = new Library(
      globals,
      this.#calls,
      redisLibrary(parts, chunkName, () => this.#host!),
    );
  }

  compile(source: ProgramSource): Program | undefined {
    try {
      return compileProgram(source, this.#library, this.#pause);
    } catch (error) {
      this.#report(error);
      return undefined;
    }
  }

  /** Compiled code should never fail like that. The interpreter knows the script, too. */
  #report(error: unknown): void {
    const text = error instanceof Error ? error.stack : error;
    this.#log(
      WARNING,
      `Failed to compile a script, so it will be interpreted. Please report this: ${text}`,
    );
  }

  /** Asked now and then by all that counts steps: compiled code, and functions of the library. */
  readonly #pause = (): "continue" => {
    meter.steps = this.#state.l_G.control.every;
    return this.#host!.interrupt(true) === "continue"
      ? "continue"
      : bail("it takes long");
  };

  run(
    program: Program,
    host: ScriptHost,
    keys: Table,
    args: Table,
  ): CompiledEnd {
    this.#host = host;
    this.#calls.begin();
    const { control } = this.#state.l_G;
    const { ask } = control;
    control.ask = this.#pause;
    try {
      return { kind: "done", value: one(program.run(keys, args)) };
    } catch (error) {
      if (error instanceof CommandFailure) {
        return { kind: "failed", value: error.error };
      }
      this.#calls.reset();
      if (error instanceof ServerFailure) throw error.cause;
      if (!(error instanceof Bail) && !this.#calls.isOfScript(error)) {
        this.#report(error);
      }
      return { kind: "again" };
    } finally {
      control.ask = ask;
    }
  }
}
