/** Instructions of the interpreter that are too long for its loop. */

import { operandName, runError } from "./errors.ts";
import {
  type CallInfo,
  CIST_FRESH,
  ldo,
  type LuaState,
  TaggedValue,
  type TValue,
} from "./fengari.ts";
import { callFunction, enterLua, fillSlots } from "./frames.ts";
import { spend } from "./meter.ts";
import { callMetamethod, toNumber } from "./metamethods.ts";
import { LuaClosure } from "./proto.ts";
import { entry, Table } from "./table.ts";
import { put, untagged } from "./tags.ts";

/** Type tags; as an enumeration of this file they are plain numbers. */
const enum Type {
  Nil = 0,
  Boolean = 1,
  Number = 3,
  Table = 5,
  Function = 6,
}

/** A call from TypeScript has been entered by fengari. */
export function prepareEntry(state: LuaState, ci: CallInfo): void {
  ci.tailCalls = 0;
  fillSlots(state.stack, ci.l_base, ci.top);
  state.top = ci.top;
}

export function globalsOf(closure: LuaClosure): TValue {
  return new TaggedValue(Type.Table, closure.env);
}

/** Puts the function that stands for calling the value in a slot below it. */
export function insertCallable(state: LuaState, slot: number): void {
  const { stack } = state;
  const method = callMetamethod(state, stack[slot], operandName(state, 0));
  fillSlots(stack, state.top, state.top + 1);
  for (let index = state.top; index > slot; index--) {
    const from = stack[index - 1];
    const to = stack[index];
    to.type = from.type;
    to.value = from.value;
  }
  state.top++;
  stack[slot].type = method.type;
  stack[slot].value = method.value;
}

/** Calls the function in a slot in place of the running one. */
export function tailCall(
  state: LuaState,
  ci: CallInfo,
  slot: number,
): CallInfo {
  const { stack } = state;
  const { funcOff, nresults, callstatus, tailCalls, isPlainCall } = ci;
  const count = state.top - slot;
  for (let index = 0; index < count; index++) {
    const from = stack[slot + index];
    const to = stack[funcOff + index];
    to.type = from.type;
    to.value = from.value;
  }
  state.top = funcOff + count;
  state.ci = ci.previous;
  const frame = enterLua(state, funcOff, nresults);
  frame.callstatus |= callstatus & CIST_FRESH;
  frame.tailCalls = tailCalls + 1;
  frame.isPlainCall = isPlainCall;
  return frame;
}

export function prepareFor(state: LuaState, slot: number): void {
  const { stack } = state;
  const start = forNumber(state, stack[slot], "initial value");
  forNumber(state, stack[slot + 1], "limit");
  const step = forNumber(state, stack[slot + 2], "step");
  stack[slot].value = start - step;
}

function forNumber(state: LuaState, value: TValue, what: string): number {
  const number = toNumber(value);
  if (number === undefined) runError(state, `'for' ${what} must be a number`);
  value.type = Type.Number;
  value.value = number;
  return number;
}

/** Iterators of the library that need not be called; set by base.ts. */
export const iterators: { next: unknown; ipairs: unknown } = {
  next: undefined,
  ipairs: undefined,
};

/** Calls the iterator of a `for`; says whether a function in Lua was entered. */
export function callIterator(
  state: LuaState,
  slot: number,
  resultCount: number,
): boolean {
  const { stack } = state;
  const iterator = stack[slot];
  const object = stack[slot + 1];
  if (object.type === Type.Table) {
    const table = object.value as Table;
    if (iterator.value === iterators.next) {
      if (nextEntry(stack, slot, table, resultCount)) return false;
    } else if (iterator.value === iterators.ipairs) {
      nextItem(stack, slot, table, resultCount);
      return false;
    }
  }
  for (let index = 0; index < 3; index++) {
    stack[slot + 3 + index].type = stack[slot + index].type;
    stack[slot + 3 + index].value = stack[slot + index].value;
  }
  state.top = slot + 6;
  if ((iterator.type & 0x0f) !== Type.Function) {
    insertIterator(state, slot + 3);
  }
  if (stack[slot + 3].type === Type.Function) {
    enterLua(state, slot + 3, resultCount);
    return true;
  }
  callFunction(state, slot + 3, resultCount);
  return false;
}

/** In PUC Lua the error has no name: its variable is not in scope there. */
function insertIterator(state: LuaState, slot: number): void {
  callMetamethod(state, state.stack[slot], undefined);
  insertCallable(state, slot);
}

/** `next`, inline. Gives false when it must be called, because it will fail. */
function nextEntry(
  stack: TValue[],
  slot: number,
  table: Table,
  resultCount: number,
): boolean {
  const key = stack[slot + 3];
  const value = stack[slot + 4];
  const found = table.next(untagged(stack[slot + 2]));
  if (found === undefined) return false;
  if (found) {
    put(key, entry.key);
    put(value, entry.value);
  } else {
    key.type = 0;
    key.value = null;
  }
  clearBeyond(stack, slot, resultCount);
  return true;
}

/** The iterator of `ipairs`, inline. */
function nextItem(
  stack: TValue[],
  slot: number,
  table: Table,
  resultCount: number,
): void {
  const index = (stack[slot + 2].value as number) + 1;
  const found = table.getNumber(index);
  const key = stack[slot + 3];
  const value = stack[slot + 4];
  key.type = found === undefined ? 0 : Type.Number;
  key.value = index;
  put(value, found);
  clearBeyond(stack, slot, resultCount);
}

function clearBeyond(
  stack: TValue[],
  slot: number,
  resultCount: number,
): void {
  for (let index = 2; index < resultCount; index++) {
    stack[slot + 3 + index].type = 0;
    stack[slot + 3 + index].value = null;
  }
}

export function setList(
  stack: TValue[],
  slot: number,
  count: number,
  first: number,
): void {
  const table = stack[slot].value as Table;
  table.presizeList(first + count - 1);
  for (let index = 0; index < count; index++) {
    table.setNumber(first + index, untagged(stack[slot + 1 + index]));
  }
}

export function makeClosure(
  stack: TValue[],
  outer: LuaClosure,
  base: number,
  index: number,
  slot: number,
): void {
  const proto = outer.p.protos[index];
  const sources = proto.upvalueSources;
  const upvalues = new Array<TValue>(sources.length);
  for (let each = 0; each < sources.length; each++) {
    const from = sources[each];
    upvalues[each] = from < 0 ? outer.upvals[~from] : stack[base + from];
  }
  stack[slot].type = Type.Function;
  stack[slot].value = new LuaClosure(proto, upvalues, outer.env);
}

/** How many extra arguments a function was given. */
function extraCount(ci: CallInfo): number {
  const { numparams } = (ci.func.value as LuaClosure).p;
  return Math.max(0, ci.l_base - ci.funcOff - 1 - numparams);
}

export function getVararg(
  state: LuaState,
  ci: CallInfo,
  slot: number,
  wanted: number,
): void {
  const { stack } = state;
  const available = extraCount(ci);
  const count = wanted < 0 ? available : wanted;
  spend(4 * count);
  if (wanted < 0) {
    if (state.stack_last - state.top <= count) {
      ldo.luaD_growstack(state, count);
    }
    fillSlots(stack, slot, slot + count);
    state.top = slot + count;
  }
  const first = ci.l_base - available;
  for (let index = 0; index < count; index++) {
    const to = stack[slot + index];
    if (index < available) {
      to.type = stack[first + index].type;
      to.value = stack[first + index].value;
    } else {
      to.type = 0;
      to.value = null;
    }
  }
}

export function makeArgTable(
  stack: TValue[],
  ci: CallInfo,
  slot: number,
): void {
  const count = extraCount(ci);
  spend(8 * count);
  const table = new Table();
  table.presize(count, 1);
  for (let index = 0; index < count; index++) {
    const value = stack[ci.l_base - count + index];
    table.setNumber(index + 1, untagged(value));
  }
  table.setNode("n", count);
  stack[slot].type = Type.Table;
  stack[slot].value = table;
}
