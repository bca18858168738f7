/** Functions of the interpreter's library, called from compiled code. */

import { isEngineLimit } from "../../base/engine_limits.ts";
import {
  callFunction,
  HeapFull,
  lapi,
  LUA_MULTRET,
  LUA_TCCL,
  LUA_TLCF,
  type LuaFunction,
  type LuaState,
  newThread,
  tagged,
  TaggedValue,
  type TValue,
  untagged,
} from "../lua/mod.ts";
import { bail } from "./bail.ts";
import { begin, runInside } from "./stack.ts";
import { type Callable, many, Values } from "./values.ts";

/** Thrown by the interpreter for an error of Lua's. */
const ERROR = { status: 0, previous: null };

/** Calls library functions on a Lua thread of its own, which is useless after an error. */
export class InterpreterCalls {
  readonly #main: LuaState;
  /** The generator of random numbers when the run began. */
  readonly #random: Uint16Array;
  #thread: LuaState | undefined = undefined;
  /** Functions of compiled code as the interpreter knows them. */
  readonly #wrapped = new WeakMap<Callable, LuaFunction>();

  constructor(main: LuaState) {
    this.#main = main;
    this.#random = main.l_G.control.random.slice();
  }

  /** A run begins. */
  begin(): void {
    begin();
    copyWords(this.#main.l_G.control.random, this.#random);
  }

  /** A run has ended somewhere in the midst, and is to leave no trace. */
  reset(): void {
    const { control } = this.#main.l_G;
    copyWords(this.#random, control.random);
    control.isKilled = false;
    this.#thread = undefined;
  }

  /** Whether something was thrown because of what the script did. */
  isOfScript(thrown: unknown): boolean {
    return thrown === ERROR || thrown instanceof HeapFull ||
      // Too many calls within each other, or too long a string.
      isEngineLimit(thrown);
  }

  /** Where functions of the library run that compiled code calls. */
  get thread(): LuaState {
    return this.#thread ??= this.#newThread();
  }

  #newThread(): LuaState {
    const thread = newThread(this.#main);
    lapi.lua_pop(this.#main, 1);
    thread.errorJmp = ERROR;
    return thread;
  }

  /**
   * A function that can be called from compiled code. It must not be given a table whose
   * metamethods it would call, because the interpreter cannot call compiled functions.
   *
   * @param callsBack it calls functions that it is given. Others might put them into a
   * table, where compiled code would find the interpreter's form of them.
   */
  direct(called: TValue, callsBack = false): Callable {
    return (...args) => {
      const state = this.thread;
      const slot = state.top;
      lapi.lua_checkstack(state, args.length + 1);
      state.stack[state.top++] = new TaggedValue(called.type, called.value);
      for (const arg of args) {
        state.stack[state.top++] = callsBack && typeof arg === "function"
          ? new TaggedValue(LUA_TLCF, this.#wrap(arg as Callable))
          : this.#toTagged(arg);
      }
      callFunction(state, slot, LUA_MULTRET);
      const count = state.top - slot;
      const results: unknown[] = [];
      for (let i = 0; i < count; i++) {
        results.push(this.#fromTagged(state.stack[slot + i]));
      }
      state.top = slot;
      return count === 1 ? results[0] : new Values(results);
    };
  }

  #toTagged(value: unknown): TValue {
    // Which sign it has, the interpreter knows.
    if (value !== value) return bail("not a number");
    return typeof value === "function"
      ? bail("a function for the interpreter")
      : tagged(value);
  }

  /** A function of compiled code that the interpreter's library can call. */
  #wrap(run: Callable): LuaFunction {
    return this.#wrapped.getOrInsertComputed(run, () => (state) => {
      const first = state.ci.funcOff + 1;
      const args = state.stack.slice(first, state.top);
      const results = many(
        runInside(run, args.map((each) => this.#fromTagged(each))),
      );
      lapi.lua_checkstack(state, results.length);
      for (const result of results) {
        state.stack[state.top++] = this.#toTagged(result);
      }
      return results.length;
    });
  }

  #fromTagged(value: TValue): unknown {
    return value.type === LUA_TCCL ? this.direct(value) : untagged(value);
  }
}

/** Copies the words of a generator: `set` would cost more than a small script. */
function copyWords(from: Uint16Array, to: Uint16Array): void {
  for (let i = 0; i < from.length; i++) to[i] = from[i];
}
