/**
 * Lua 5.1 as Redis 7.0.15 has it: states, compiled scripts, values and limits.
 * Knows nothing of the server: the `redis` table is added by `src/scripting`.
 *
 * Strings of Lua are bytes, held as "latin1" text: JavaScript strings whose
 * characters are the bytes ({@linkcode pushLatin1}, {@linkcode toLatin1}).
 * They can also come and go as `Uint8Array`s, copied.
 */

import { describe, openBase } from "./base.ts";
import { openBit } from "./bit_library.ts";
import { jsonSettingsOf, openCjson } from "./cjson.ts";
import { openCmsgpack, unpackValues } from "./cmsgpack.ts";
import { textOf } from "./concatenate.ts";
import { openCoroutine } from "./coroutine.ts";
import { pushText, sourceAt, where } from "./errors.ts";
import {
  type InterruptAction,
  lapi,
  ldo,
  LUA_TFUNCTION,
  type LuaState,
  NIL,
  TaggedValue,
  type TValue,
} from "./fengari.ts";
import { bytesFromLatin1, latin1FromBytes } from "./latin1.ts";
import { openMath } from "./math_library.ts";
import { seedRandom as seedWords } from "./random.ts";
import {
  type CompiledScript,
  type CompileError,
  emptyState,
  globalsOf,
  load,
  loadText,
  newThread,
  resume,
  setInterrupt,
} from "./state.ts";
import { openString } from "./string_library.ts";
import { openStruct } from "./struct_library.ts";
import { openTable } from "./table_library.ts";
import { Table } from "./table.ts";

export * from "./fengari.ts";
export {
  bytesFromLatin1,
  type CompiledScript,
  type CompileError,
  globalsOf,
  type InterruptAction,
  latin1FromBytes,
  load,
  loadText,
  newThread,
  resume,
  setInterrupt,
  sourceAt,
  Table,
  where,
};
export { entry } from "./table.ts";
export { put, tagged, typeOf, untagged } from "./tags.ts";
export { ARRAY_MAX, recordCapacity } from "./table_sizes.ts";
export { describe, jsonSettingsOf, unpackValues };
export { type SharedKeys, sharedKeysOf } from "./shared_keys.ts";
export { decodeJson } from "./cjson_decode.ts";
export { encodeJson } from "./cjson_encode.ts";
export { packValues } from "./cmsgpack_encode.ts";
export {
  allocate,
  announceText,
  HeapFull,
  isSameText,
  meter,
  setHeapGauge,
  spend,
} from "./meter.ts";
export { modulo, power } from "./arithmetic.ts";
export { countValue, isYieldable, suspend, work } from "./interrupt.ts";
export { callFunction } from "./frames.ts";
export { SyntaxProblem } from "./lexer.ts";
export { LuaClosure } from "./proto.ts";
export { type ChunkTrees, parseTrees } from "./parser.ts";
export { formatG } from "../../base/printf.ts";
export { packPlain, unpackPlain } from "./struct_plain.ts";
export { interned, writeLatin1 } from "./latin1.ts";
export { numberToText, textToNumber } from "./number_text.ts";
export {
  argument,
  argumentCount,
  checkInteger,
  checkNumber,
  checkTable,
  checkText,
  pushBoolean,
  pushNil,
  pushNumber,
  pushTable,
  register,
  toInteger,
} from "./arguments.ts";
export {
  argumentError,
  isFalse,
  libraryError,
  runError,
  typeName,
} from "./errors.ts";

/** Functions of fengari's API; those about strings are replaced by the ones of this module. */
export const api = {
  ...lapi,
  lua_newthread: newThread,
  lua_resume: resume,
  lua_yieldk: ldo.lua_yieldk,
};

/** A state with every global that Redis has before it adds `redis`. */
export function newState(): LuaState {
  const state = emptyState();
  openBase(state);
  openTable(state);
  openString(state);
  openMath(state);
  openCoroutine(state);
  openCjson(state);
  openStruct(state);
  openCmsgpack(state);
  openBit(state);
  return state;
}

/** Pushes a compiled script, to be called. */
export function pushScript(state: LuaState, script: CompiledScript): void {
  state.stack[state.top++] = new TaggedValue(LUA_TFUNCTION, script.closure);
}

/** Pushes a copy of a value. */
export function pushTValue(state: LuaState, value: TValue): void {
  state.stack[state.top++] = new TaggedValue(value.type, value.value);
}

/** Pushes a string given as latin1 text. */
export function pushLatin1(state: LuaState, text: string): void {
  pushText(state, text);
}

/** The value at a stack index, negative ones from the top; nil beyond it. */
export function valueAt(state: LuaState, index: number): TValue {
  const slot = index < 0 ? state.top + index : state.ci.funcOff + index;
  return slot < state.top ? state.stack[slot] ?? NIL : NIL;
}

/** The latin1 text of a string or number at a stack index, or `undefined`. */
export function toLatin1(state: LuaState, index: number): string | undefined {
  return textOf(valueAt(state, index));
}

/** The same as bytes. */
export function toBytes(
  state: LuaState,
  index: number,
): Uint8Array | undefined {
  const text = toLatin1(state, index);
  return text === undefined ? undefined : bytesFromLatin1(text);
}

/** Seeds `math.random`'s generator, as `math.randomseed` does. Redis 7 never does so by itself. */
export function seedRandom(state: LuaState, seed: number): void {
  seedWords(state.l_G.control.random, seed);
}

/** Makes the globals, all tables in them, and the metatables of the basic types read-only. */
export function protectGlobals(state: LuaState): void {
  protect(globalsOf(state));
  for (const metatable of state.l_G.mt) {
    if (metatable instanceof Table) protect(metatable);
  }
}

function protect(table: Table): void {
  if (table.isReadOnly) return;
  table.isReadOnly = true;
  for (const value of table.values()) {
    if (value instanceof Table) protect(value);
  }
  if (table.metatable !== null) protect(table.metatable);
}

/** Sets the figure that `collectgarbage("count")` tells. */
export function setMemoryMeter(
  state: LuaState,
  measureBytes: () => number,
): void {
  state.l_G.control.measureBytes = measureBytes;
}
