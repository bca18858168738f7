/** Arguments of library functions, checked as PUC Lua's `luaL_check…` does; and results. */

import { argumentError, argumentTypeError } from "./errors.ts";
import {
  CClosure,
  ldo,
  LUA_TFUNCTION,
  type LuaFunction,
  type LuaState,
  NIL,
  TaggedValue,
  type TValue,
} from "./fengari.ts";
import { newPlaces } from "./items.ts";
import { toNumber } from "./metamethods.ts";
import { announceText } from "./meter.ts";
import { numberToText } from "./number_text.ts";
import type { Table } from "./table.ts";
import { put, tagged, untagged } from "./tags.ts";

/** Type tags; as an enumeration of this file they are plain numbers. */
const enum Type {
  Nil = 0,
  Boolean = 1,
  Number = 3,
  String = 4,
  Table = 5,
}

/** How many arguments the running function was given (or values are on its stack). */
export function argumentCount(state: LuaState): number {
  return state.top - state.ci.funcOff - 1;
}

/** An argument, from 1; nil beyond the last. */
export function argument(state: LuaState, index: number): TValue {
  const slot = state.ci.funcOff + index;
  return slot < state.top ? state.stack[slot] : NIL;
}

/** All arguments, without their tags. */
export function argumentsOf(state: LuaState): unknown[] {
  const count = argumentCount(state);
  const values = newPlaces(count);
  for (let index = 1; index <= count; index++) {
    values[index - 1] = untagged(argument(state, index));
  }
  return values;
}

export function isNone(state: LuaState, index: number): boolean {
  return state.ci.funcOff + index >= state.top;
}

export function checkAny(state: LuaState, index: number): TValue {
  if (isNone(state, index)) argumentError(state, index, "value expected");
  return argument(state, index);
}

export function checkTable(state: LuaState, index: number): Table {
  const value = argument(state, index);
  if (value.type !== Type.Table) argumentTypeError(state, index, "table");
  return value.value as Table;
}

/** Whether a value is a function, in Lua or in TypeScript. */
export function isFunction({ type }: TValue): boolean {
  return (type & 0x0f) === LUA_TFUNCTION;
}

export function checkFunction(state: LuaState, index: number): TValue {
  const value = argument(state, index);
  if (!isFunction(value)) argumentTypeError(state, index, "function");
  return value;
}

export function checkNumber(state: LuaState, index: number): number {
  const value = argument(state, index);
  if (value.type === Type.Number) return value.value as number;
  return toNumber(value) ?? argumentTypeError(state, index, "number");
}

/** C's conversion to a 64-bit integer, on x86. */
export function toInteger(value: number): number {
  if ((value | 0) === value) return value | 0;
  return value >= -(2 ** 63) && value < 2 ** 63
    ? Math.trunc(value) + 0
    : -(2 ** 63);
}

/** C's conversion to `unsigned long`, or to `long` when negative, on x86. */
export function toLong(value: number): bigint {
  if (value >= 2 ** 63) return value < 2 ** 64 ? BigInt(Math.trunc(value)) : 0n;
  return BigInt(toInteger(value));
}

export function checkInteger(state: LuaState, index: number): number {
  return toInteger(checkNumber(state, index));
}

export function optionalInteger(
  state: LuaState,
  index: number,
  otherwise: number,
): number {
  return argument(state, index).type === Type.Nil
    ? otherwise
    : checkInteger(state, index);
}

/** C's `int`: of a larger integer the low 32 bits. */
export function checkInt(state: LuaState, index: number): number {
  return checkInteger(state, index) | 0;
}

export function optionalInt(
  state: LuaState,
  index: number,
  otherwise: number,
): number {
  return optionalInteger(state, index, otherwise) | 0;
}

export function checkText(state: LuaState, index: number): string {
  const value = argument(state, index);
  if (value.type === Type.String) {
    announceText(value.value as string);
    return value.value as string;
  }
  if (value.type === Type.Number) return numberToText(value.value as number);
  return argumentTypeError(state, index, "string");
}

export function optionalText(
  state: LuaState,
  index: number,
  otherwise: string,
): string {
  return argument(state, index).type === Type.Nil
    ? otherwise
    : checkText(state, index);
}

/** The position of the argument among `options`. */
export function checkOption(
  state: LuaState,
  index: number,
  options: readonly string[],
  otherwise?: string,
): number {
  const text = otherwise === undefined
    ? checkText(state, index)
    : optionalText(state, index, otherwise);
  const found = options.indexOf(text);
  return found >= 0
    ? found
    : argumentError(state, index, `invalid option '${text}'`);
}

export function push(state: LuaState, type: number, value: unknown): void {
  state.stack[state.top++] = new TaggedValue(type, value);
}

export function pushNil(state: LuaState): void {
  push(state, Type.Nil, null);
}

export function pushBoolean(state: LuaState, value: boolean): void {
  push(state, Type.Boolean, value);
}

export function pushNumber(state: LuaState, value: number): void {
  push(state, Type.Number, value);
}

/** Pushes a library function's only result, a value without a tag. Gives their number. */
export function result(state: LuaState, value: unknown): number {
  state.stack[state.top++] = tagged(value);
  return 1;
}

/** The same of several. */
export function results(state: LuaState, ...values: unknown[]): number {
  for (let i = 0; i < values.length; i++) result(state, values[i]);
  return values.length;
}

/** A function that finds `value` with {@linkcode boundValue} whenever it is called. */
export function bound(
  state: LuaState,
  run: LuaFunction,
  value: unknown,
): unknown {
  const closure = new CClosure(state, run, 1);
  put(closure.upvalue[0], value);
  return closure;
}

export function boundValue<Value>(state: LuaState): Value {
  const { upvalue } = state.ci.func.value as { upvalue: TValue[] };
  return upvalue[0].value as Value;
}

export function pushValue(state: LuaState, value: TValue): void {
  push(state, value.type, value.value);
}

/** Makes exactly `count` values be on the running function's stack. */
export function setCount(state: LuaState, count: number): void {
  const top = state.ci.funcOff + 1 + count;
  while (state.top < top) pushNil(state);
  state.top = top;
}

/** PUC Lua's limit on the values that functions not in Lua have on the stack. */
const VALUES_MAX = 8000;

/** Makes room for `count` more values; says whether so many are allowed. */
export function hasRoomFor(state: LuaState, count: number): boolean {
  if (argumentCount(state) + count > VALUES_MAX) return false;
  if (state.stack_last - state.top <= count) ldo.luaD_growstack(state, count);
  const top = state.top + count;
  if (state.ci.top < top) state.ci.top = top;
  return true;
}

/** Functions, constants and tables by their names in a table. */
export type Members = Readonly<
  Record<string, LuaFunction | number | string | Table | null>
>;

/** Puts members into a table, in their order. */
export function fill(table: Table, members: Members): Table {
  for (const [name, member] of Object.entries(members)) {
    table.setNode(name, member);
  }
  return table;
}
