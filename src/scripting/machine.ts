/**
 * A state of Lua with what Redis adds to it, and the scripts that run in it.
 * One at a time; one that takes long is suspended, to go on when the server has
 * served others.
 */

import type { MachineParts, ScriptHost } from "./context.ts";
import { DEPRECATED } from "./deprecated.ts";
import { handleError } from "./error_object.ts";
import {
  type CompiledScript,
  fill,
  globalsOf,
  type InterruptAction,
  lapi,
  LUA_OK,
  LUA_TFUNCTION,
  LUA_TLCF,
  LUA_TNIL,
  LUA_YIELD,
  type LuaState,
  newState,
  newThread,
  push,
  pushValue,
  result,
  resume,
  setInterrupt,
  Table,
  TaggedValue,
  type TValue,
} from "./lua/mod.ts";
import {
  CONSTANTS,
  DEBUGGER_FUNCTIONS,
  PROPAGATION_CONSTANTS,
  RedisApi,
} from "./redis_api.ts";

/** Steps of scripts between two looks at the clock. */
const INTERRUPT_EVERY = 100_000;
/** Threads kept for the next script. */
const THREADS_MAX = 4;

/** Result of running a script, for now. */
export type Outcome = "done" | "suspended";

/** Puts the arguments of a function on the stack; returns how many. */
type PushArguments = (state: LuaState) => number;

/** The function that a compiled text is. */
export function functionOf({ closure }: CompiledScript): TValue {
  return new TaggedValue(LUA_TFUNCTION, closure);
}

/** A Lua state with Redis's API, which runs one script at a time. */
export class Machine {
  readonly state: LuaState;
  readonly globals: Table;
  readonly api: RedisApi;
  /** The values that the script returned, or the error it ended with. */
  result: TValue = new TaggedValue(LUA_TNIL, null);
  isError = false;
  /** The script that runs is one of this host's. */
  #host: ScriptHost | undefined = undefined;
  /** Asked instead of the host while code is loaded. */
  #loading: (() => InterruptAction) | undefined = undefined;
  readonly #idle: LuaState[] = [];
  #thread: LuaState | undefined = undefined;
  #script: TValue = this.result;
  #pushArguments: PushArguments | undefined = undefined;

  constructor(parts: MachineParts, hasDebugger: boolean) {
    const state = newState();
    const { environment } = parts;
    this.state = state;
    state.l_G.control.measureBytes = () => environment.heapUsedBytes();
    this.globals = globalsOf(state);
    this.api = new RedisApi(parts, () => this.#host);
    const redis = fill(new Table(), {
      ...this.api.functions(),
      ...CONSTANTS,
      ...PROPAGATION_CONSTANTS,
      ...(hasDebugger ? DEBUGGER_FUNCTIONS : {}),
    });
    const clock = (state: LuaState) => result(state, environment.cpuSeconds());
    fill(this.globals, {
      redis,
      // The name that Valkey gives it, which has both.
      server: redis,
      // Nothing else of Lua's library: as Redis 7.4.
      os: fill(new Table(), { clock }),
      ...(hasDebugger ? { __redis__err__handler: handleError } : {}),
    });
    if (environment.hasDeprecated) fill(this.globals, DEPRECATED);
    this.#watch();
  }

  /** Has the script that runs asked from time to time; one that was killed can be followed by another. */
  #watch(): void {
    setInterrupt(
      this.state,
      INTERRUPT_EVERY,
      (isYieldable) =>
        this.#loading?.() ?? this.#host?.interrupt(isYieldable) ?? "continue",
    );
  }

  /** Runs a function as a script of a host. */
  start(
    host: ScriptHost,
    script: TValue,
    pushArguments?: PushArguments,
  ): Outcome {
    this.#host = host;
    this.#script = script;
    this.#pushArguments = pushArguments;
    const thread = this.#idle.pop() ?? this.#newThread();
    this.#thread = thread;
    push(thread, LUA_TLCF, this.#body);
    return this.resume();
  }

  /** Goes on with a suspended script. */
  resume(): Outcome {
    const thread = this.#thread!;
    const status = resume(thread, null, 0);
    if (status === LUA_YIELD) return "suspended";
    const { type, value } = thread.stack[thread.top - 1];
    this.result = new TaggedValue(type, value);
    if (status !== LUA_OK) {
      this.isError = true;
      this.#watch();
    } else if (this.#idle.length < THREADS_MAX) {
      lapi.lua_settop(thread, 0);
      this.#idle.push(thread);
    }
    this.#thread = undefined;
    this.#host = undefined;
    return "done";
  }

  /** Takes a suspended script out, so that others can run. The result continues it. */
  park(): () => Outcome {
    const [thread, host] = [this.#thread, this.#host];
    this.#thread = this.#host = undefined;
    return () => {
      this.#thread = thread;
      this.#host = host;
      return this.resume();
    };
  }

  #newThread(): LuaState {
    const thread = newThread(this.state);
    lapi.lua_pop(this.state, 1);
    return thread;
  }

  /** The bottom of a script's thread: calls it with the handler of errors below. */
  readonly #body = (thread: LuaState): number => {
    push(thread, LUA_TLCF, handleError);
    pushValue(thread, this.#script);
    const count = this.#pushArguments?.(thread) ?? 0;
    const status = lapi.lua_pcallk(thread, count, 1, 1, null, this.#end);
    return this.#end(thread, status);
  };

  readonly #end = (_thread: LuaState, status: number): number => {
    this.isError = status !== LUA_OK && status !== LUA_YIELD;
    // Whether it was killed or not, the next one is not.
    if (this.isError) this.#watch();
    return 1;
  };

  /**
   * Calls a function that takes and returns nothing, at once. `ask` may end it.
   * Returns the error it ended with.
   */
  runNow(script: TValue, ask: () => InterruptAction): TValue | undefined {
    const { state } = this;
    this.#loading = ask;
    pushValue(state, script);
    const status = lapi.lua_pcall(state, 0, 0, 0);
    this.#loading = undefined;
    const { control } = state.l_G;
    const { nativeError } = control;
    control.nativeError = undefined;
    if (nativeError !== undefined) throw nativeError;
    if (status === LUA_OK) return undefined;
    this.#watch();
    const { type, value } = state.stack[state.top - 1];
    lapi.lua_pop(state, 1);
    return new TaggedValue(type, value);
  }
}
