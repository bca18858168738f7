/** States, and running what is in them. */

import "./finish.ts";
import { isEngineLimit, isStackOverflow } from "../../base/engine_limits.ts";
import { killScript, pushText } from "./errors.ts";
import {
  type Control,
  type InterruptAction,
  ldo,
  lstate,
  type LuaState,
} from "./fengari.ts";
import { latin1FromBytes } from "./latin1.ts";
import { SyntaxProblem } from "./lexer.ts";
import { allocate, HeapFull, meter, NEVER } from "./meter.ts";
import { compile } from "./parser.ts";
import { LuaClosure } from "./proto.ts";
import { Table } from "./table.ts";

/** Names of the metamethods, by fengari's numbers. */
const METAMETHODS = (
  "index newindex gc mode len eq add sub mul mod pow div idiv band bor bxor " +
  "shl shr unm bnot lt le concat call"
).split(" ");

/** Bytes the compiler may need for a character of a script. */
const BYTES_A_CHARACTER = 256;

/** A state without any global. */
export function emptyState(): LuaState {
  const state = lstate.lua_newstate();
  if (state === null) throw new Error("no new state");
  const { l_G: global } = state;
  // fengari makes objects of these, for it calls our function with `new`.
  METAMETHODS.forEach((name, index) => global.tmname[index] = `__${name}`);
  const control: Control = {
    ...{ every: NEVER, ask: undefined, nativeError: undefined },
    ...{ isInterrupted: false, isKilled: false, isOverflowing: false },
    measureBytes: () => 0,
    collector: { setpause: 200, setstepmul: 200 },
    // With which the generator of POSIX begins.
    random: Uint16Array.of(0x330e, 0xabcd, 0x1234),
  };
  global.control = control;
  global.atnativeerror = onNativeError;
  state.resumer = null;
  return state;
}

/** Turns what JavaScript throws into an error of Lua's, if a script can cause it. */
function onNativeError(state: LuaState): number {
  const error = state.stack[state.top - 1].value;
  if (error instanceof HeapFull) return killScript(state, error.message);
  if (isEngineLimit(error)) {
    const isDeep = isStackOverflow(error);
    pushText(state, isDeep ? "stack overflow" : "not enough memory");
    return 1;
  }
  state.l_G.control.nativeError ??= error;
  throw error;
}

/** A new thread of the state; it is also pushed. */
export function newThread(state: LuaState): LuaState {
  const thread = lstate.lua_newthread(state);
  thread.resumer = null;
  return thread;
}

/**
 * Starts or goes on with a thread: see `lua_resume`. With `LUA_YIELD` the
 * thread was interrupted (or has called `coroutine.yield`). What is not an
 * error of Lua's is thrown.
 */
export function resume(
  thread: LuaState,
  from: LuaState | null,
  argumentCount: number,
): number {
  const { control } = thread.l_G;
  control.isInterrupted = false;
  const status = ldo.lua_resume(thread, from, argumentCount);
  if (control.nativeError !== undefined) {
    const error = control.nativeError;
    control.nativeError = undefined;
    throw error;
  }
  return status;
}

export function globalsOf(state: LuaState): Table {
  return (state.l_G.l_registry.value as Table).getNumber(2) as Table;
}

/** A compiled script: a Lua function without parameters but `...`. */
export interface CompiledScript {
  readonly closure: LuaClosure;
}

/** Why a script could not be compiled, as Redis says it: `user_script:1: ...`, latin1. */
export interface CompileError {
  readonly error: string;
}

/**
 * Compiles text; binary chunks are refused. `chunkName` as in Lua:
 * `@user_script`. `globals` are those of the state if not given.
 */
export function load(
  state: LuaState,
  source: Uint8Array,
  chunkName: string,
  globals?: Table,
): CompiledScript | CompileError {
  return loadText(state, latin1FromBytes(source), chunkName, globals);
}

/** The same of latin1 text. */
export function loadText(
  state: LuaState,
  source: string,
  chunkName: string,
  globals = globalsOf(state),
): CompiledScript | CompileError {
  try {
    allocate(source.length * BYTES_A_CHARACTER);
    const proto = compile(source, chunkName, state.nCcalls);
    return { closure: new LuaClosure(proto, [], globals) };
  } catch (error) {
    if (error instanceof SyntaxProblem || error instanceof HeapFull) {
      return { error: error.message };
    }
    if (isEngineLimit(error)) {
      return { error: "chunk has too many syntax levels" };
    }
    throw error;
  }
}

/**
 * Calls `ask` about every `every` steps (see meter.ts) of the scripts of this
 * state, whatever thread they run in. `isYieldable` says whether "yield"
 * is possible right now: it is not inside a callback of `table.sort` or
 * `string.gsub`, where it is taken as "continue".
 *
 * Also ends the state in which an error of an earlier `ask` cannot be caught.
 */
export function setInterrupt(
  state: LuaState,
  every: number,
  ask: ((isYieldable: boolean) => InterruptAction) | undefined,
): void {
  const { control } = state.l_G;
  control.every = ask === undefined ? NEVER : every;
  meter.steps = control.every;
  control.ask = ask;
  control.isKilled = false;
}
