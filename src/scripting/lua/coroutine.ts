/** `coroutine`, as Lua 5.1 has it. */

import {
  argument,
  argumentCount,
  bound,
  boundValue,
  type Members,
  pushBoolean,
  pushValue,
  result,
} from "./arguments.ts";
import {
  argumentError,
  passOnKill,
  pushText,
  runError,
  where,
} from "./errors.ts";
import {
  CIST_LUA,
  lapi,
  ldo,
  LUA_OK,
  LUA_TFUNCTION,
  LUA_TSTRING,
  LUA_TTHREAD,
  LUA_YIELD,
  type LuaState,
} from "./fengari.ts";
import { newThread } from "./state.ts";

type Status = "running" | "suspended" | "normal" | "dead";

function checkThread(state: LuaState): LuaState {
  const value = argument(state, 1);
  if (value.type !== LUA_TTHREAD) argumentError(state, 1, "coroutine expected");
  return value.value as LuaState;
}

function statusOf(state: LuaState, thread: LuaState): Status {
  if (state === thread) return "running";
  if (thread.status === LUA_YIELD) return "suspended";
  if (thread.status !== LUA_OK) return "dead";
  if (thread.ci !== thread.base_ci) return "normal";
  return lapi.lua_gettop(thread) === 0 ? "dead" : "suspended";
}

function create(state: LuaState): number {
  const run = argument(state, 1);
  if (run.type !== LUA_TFUNCTION) {
    argumentError(state, 1, "Lua function expected");
  }
  pushValue(newThread(state), run);
  return 1;
}

/**
 * Resumes `thread` with the topmost `count` values. On return its results, or
 * its error, are on the stack; gives their number, or -1 for an error.
 */
function run(state: LuaState, thread: LuaState, count: number): number {
  const status = statusOf(state, thread);
  if (status !== "suspended") {
    pushText(state, `cannot resume ${status} coroutine`);
    return -1;
  }
  lapi.lua_checkstack(thread, count);
  lapi.lua_xmove(state, thread, count);
  return step(state, thread, count);
}

function step(state: LuaState, thread: LuaState, count: number): number {
  thread.resumer = state;
  const status = ldo.lua_resume(thread, state, count);
  thread.resumer = null;
  if (status > LUA_YIELD) {
    lapi.lua_xmove(thread, state, 1);
    const problem = state.stack[state.top - 1];
    if (problem.value === "JS stack overflow") {
      problem.value = "C stack overflow";
    }
    passOnKill(state);
    return -1;
  }
  const results = lapi.lua_gettop(thread);
  lapi.lua_checkstack(state, results + 1);
  lapi.lua_xmove(thread, state, results);
  return results;
}

/** Whether the coroutine has not yielded but is to give way with all that wait for it. */
function mustGiveWay(state: LuaState, thread: LuaState): boolean {
  return thread.status === LUA_YIELD && state.l_G.control.isInterrupted;
}

/** Gives way. Afterwards the coroutine goes on, and `finish` gets its results. */
function giveWay(
  state: LuaState,
  thread: LuaState,
  finish: typeof finishResume,
): number {
  const goOn = () => finish(state, thread, step(state, thread, 0));
  return ldo.lua_yieldk(state, 0, null, goOn);
}

function resume(state: LuaState): number {
  const thread = checkThread(state);
  const count = run(state, thread, argumentCount(state) - 1);
  return finishResume(state, thread, count);
}

function finishResume(
  state: LuaState,
  thread: LuaState,
  count: number,
): number {
  if (count >= 0 && mustGiveWay(state, thread)) {
    return giveWay(state, thread, finishResume);
  }
  const first = count < 0 ? state.top - 1 : state.top - count;
  pushBoolean(state, count >= 0);
  lapi.lua_insert(state, first - state.ci.funcOff);
  return count < 0 ? 2 : count + 1;
}

function wrap(state: LuaState): number {
  create(state);
  const thread = state.stack[--state.top].value;
  return result(state, bound(state, callWrapped, thread));
}

function callWrapped(state: LuaState): number {
  const thread = boundValue<LuaState>(state);
  return finishWrapped(state, thread, run(state, thread, argumentCount(state)));
}

function finishWrapped(
  state: LuaState,
  thread: LuaState,
  count: number,
): number {
  if (count >= 0) {
    return mustGiveWay(state, thread)
      ? giveWay(state, thread, finishWrapped)
      : count;
  }
  const problem = state.stack[state.top - 1];
  if (problem.type === LUA_TSTRING) {
    problem.value = where(state, 1) + (problem.value as string);
  }
  return lapi.lua_error(state);
}

function yield_(state: LuaState): number {
  if (state.resumer === null || !isYieldable(state)) {
    runError(state, "attempt to yield across metamethod/C-call boundary");
  }
  return ldo.lua_yieldk(state, argumentCount(state), 0, null);
}

/** In Lua 5.1 only functions written in Lua, not called by a metamethod, can be left. */
function isYieldable(state: LuaState): boolean {
  if (state.nny > 0) return false;
  for (let ci = state.ci.previous; ci !== state.base_ci; ci = ci.previous) {
    const isCalledByLua = ci.isPlainCall || ci.previous === state.base_ci;
    if (!(ci.callstatus & CIST_LUA) || !isCalledByLua) return false;
  }
  return true;
}

function status(state: LuaState): number {
  return result(state, statusOf(state, checkThread(state)));
}

function running(state: LuaState): number {
  // The thread that runs the script is no coroutine to it.
  return result(state, state.resumer === null ? undefined : state);
}

export const COROUTINE: Members = {
  create,
  resume,
  running,
  status,
  wrap,
  yield: yield_,
};
