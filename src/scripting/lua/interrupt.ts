/**
 * Asking a running script to give way or to stop. The interpreter counts
 * backward jumps and calls down, so that asking costs nothing in between.
 */

import { killScript } from "./errors.ts";
import { allocate, meter } from "./meter.ts";
import {
  type CallInfo,
  type Continuation,
  ldo,
  LUA_YIELD,
  type LuaState,
} from "./fengari.ts";

/** Called when the count has come to nothing, with the instruction to go on with saved. */
export function checkInterrupt(state: LuaState): void {
  if (!mustYield(state)) return;
  state.l_G.control.isInterrupted = true;
  leaveBetweenInstructions(state, state.ci);
}

/** Asks the server, which may stop the script for good, and begins a new count. */
function mustYield(state: LuaState): boolean {
  const { control } = state.l_G;
  meter.steps = control.every;
  if (control.ask === undefined) return false;
  const canYield = isYieldable(state);
  const action = control.ask(canYield);
  if (typeof action === "object") killScript(state, action.error);
  return action === "yield" && canYield;
}

/** Steps until {@linkcode work} asks again. */
let stepsToAsk = 0;

/**
 * Counts steps within a library function, and asks the server when there were
 * many: here the script can only be stopped for good. The count stays at its
 * end, so that the script is asked again as soon as it can give way.
 */
export function work(state: LuaState, steps: number): void {
  if ((meter.steps -= steps) > 0) return;
  meter.steps = 0;
  if ((stepsToAsk -= steps) > 0) return;
  const { control } = state.l_G;
  stepsToAsk = control.every;
  const action = control.ask?.(false);
  if (typeof action === "object") killScript(state, action.error);
}

/** Values that the functions below count at once. */
const BLOCK = 64;
const VALUE_STEPS = 16;
let values = 0;

/**
 * For each value that a library function reads or writes, with what it may
 * allocate for it: {@linkcode work} and an allocation, in blocks.
 */
export function countValue(state: LuaState, bytes: number): void {
  if ((++values & (BLOCK - 1)) !== 0) return;
  allocate(BLOCK * bytes);
  work(state, BLOCK * VALUE_STEPS);
}

/** Whether a library function that can be left should ask with {@linkcode giveWay}. */
export function isDue(steps: number): boolean {
  return (meter.steps -= steps) <= 0;
}

/** Asks from within a library function; if the script gives way, `then` goes on with the context. */
export function giveWay(
  state: LuaState,
  context: unknown,
  then: Continuation,
): void {
  if (mustYield(state)) suspend(state, then, context);
}

/** Suspends the script in a library function, which `then` continues with the context. */
export function suspend(
  state: LuaState,
  then: Continuation,
  context: unknown = null,
): number {
  state.l_G.control.isInterrupted = true;
  return ldo.lua_yieldk(state, 0, context, then);
}

/** Whether this thread, and those that wait for it, can all be left. */
export function isYieldable(state: LuaState): boolean {
  let thread: LuaState | null = state;
  for (; thread !== null; thread = thread.resumer) {
    if (thread.nny > 0) return false;
  }
  return true;
}

/** As fengari yields in a hook: nothing is taken from the stack. */
function leaveBetweenInstructions(state: LuaState, ci: CallInfo): never {
  state.status = LUA_YIELD;
  ci.extra = ci.funcOff;
  ci.funcOff = state.top - 1;
  ci.func = state.stack[ci.funcOff];
  return ldo.luaD_throw(state, LUA_YIELD);
}
