/** The basic functions of Lua 5.1 that Redis leaves to scripts, and its `pcall`. */

import {
  argument,
  argumentCount,
  checkAny,
  checkFunction,
  checkInt,
  checkOption,
  checkTable,
  checkText,
  fill,
  hasRoomFor,
  isNone,
  optionalInt,
  optionalText,
  push,
  pushValue,
  result,
  results,
  setCount,
} from "./arguments.ts";
import { textOf } from "./concatenate.ts";
import {
  argumentError,
  isFalse,
  libraryError,
  passOnKill,
  pushText,
  runError,
  typeName,
  where,
} from "./errors.ts";
import {
  lapi,
  LUA_MULTRET,
  LUA_TNIL,
  LUA_TSTRING,
  LUA_TTABLE,
  type LuaState,
  TaggedValue,
  type TValue,
} from "./fengari.ts";
import { allocate, spend } from "./meter.ts";
import { areEqual, metatableOf, toNumber } from "./metamethods.ts";
import { stringToInteger } from "./string_to_integer.ts";
import { globalsOf, loadText } from "./state.ts";
import { entry, Table } from "./table.ts";
import { keyProblem, put, READ_ONLY, tagged, untagged } from "./tags.ts";
import { iterators } from "./instructions.ts";

const GC_OPTIONS = [
  ...["stop", "restart", "collect", "count", "step", "setpause"],
  "setstepmul",
];

const addresses = new WeakMap<object, number>();
let lastAddress = 0x55d0_0000_1000;

/** The number that stands for an object's address in memory. */
function addressOf(value: unknown): string {
  if (
    value === null || typeof value !== "object" && typeof value !== "function"
  ) {
    return "(nil)";
  }
  const address = addresses.getOrInsertComputed(
    value,
    () => lastAddress += 0x20,
  );
  return `0x${address.toString(16)}`;
}

/** A metatable's field of a value, or nil. */
function metafield(state: LuaState, value: TValue, name: string): TValue {
  return tagged(metatableOf(state, value)?.getString(name));
}

function tostring(state: LuaState): number {
  const value = checkAny(state, 1);
  const method = metafield(state, value, "__tostring");
  if (method.type !== 0) {
    pushValue(state, method);
    pushValue(state, value);
    lapi.lua_callk(state, 1, 1, null, () => 1);
    return 1;
  }
  return result(state, describe(value));
}

/** The text of `tostring` without metamethods. */
export function describe(value: TValue): string {
  const text = textOf(value);
  if (text !== undefined) return text;
  if (value.type === LUA_TNIL) return "nil";
  if (value.type === 1) return value.value === true ? "true" : "false";
  return `${typeName(value.type)}: ${addressOf(value.value)}`;
}

function tonumber(state: LuaState): number {
  const base = optionalInt(state, 2, 10);
  if (base === 10) return result(state, toNumber(checkAny(state, 1)));
  const text = checkText(state, 1);
  if (base < 2 || base > 36) argumentError(state, 2, "base out of range");
  return result(state, stringToInteger(text, base));
}

function assert(state: LuaState): number {
  if (isFalse(checkAny(state, 1))) {
    libraryError(state, optionalText(state, 2, "assertion failed!"));
  }
  return argumentCount(state);
}

function error(state: LuaState): number {
  const level = optionalInt(state, 2, 1);
  setCount(state, 1);
  const value = argument(state, 1);
  const text = textOf(value);
  if (text !== undefined && level > 0) {
    pushText(state, where(state, level) + text);
  }
  return lapi.lua_error(state);
}

/**
 * Redis's `pcall`: of an error that is a table it gives the `err` text, or the
 * table and what there is as `err`.
 */
function pcall(state: LuaState): number {
  if (argumentCount(state) === 0) {
    // Redis calls what it has put there for the first result.
    return results(state, false, "attempt to call a boolean value");
  }
  const { stack, ci } = state;
  // The first result goes below what the function gives.
  const first = ci.funcOff + 1;
  push(state, 1, true);
  for (let slot = state.top - 1; slot > first; slot--) {
    stack[slot] = stack[slot - 1];
  }
  stack[first] = new TaggedValue(1, true);
  const status = lapi.lua_pcallk(
    state,
    argumentCount(state) - 2,
    LUA_MULTRET,
    0,
    0,
    finishPcall,
  );
  return finishPcall(state, status);
}

function finishPcall(state: LuaState, status: number): number {
  if (status > 1) {
    passOnKill(state);
    argument(state, 1).value = false;
    const problem = state.stack[state.top - 1];
    if (problem.type === LUA_TTABLE) {
      const text = tagged((problem.value as Table).getString("err"));
      if (textOf(text) === undefined) pushValue(state, text);
      else put(problem, text.value);
    }
  }
  return argumentCount(state);
}

function xpcall(state: LuaState): number {
  checkAny(state, 2);
  setCount(state, 2);
  const { stack, ci } = state;
  const first = ci.funcOff + 1;
  // The handler below the function.
  [stack[first], stack[first + 1]] = [stack[first + 1], stack[first]];
  const status = lapi.lua_pcallk(state, 0, LUA_MULTRET, 1, 0, finishXpcall);
  return finishXpcall(state, status);
}

function finishXpcall(state: LuaState, status: number): number {
  const failed = status > 1;
  if (failed) passOnKill(state);
  put(argument(state, 1), !failed);
  return argumentCount(state);
}

function select(state: LuaState): number {
  const count = argumentCount(state);
  const first = argument(state, 1);
  if (first.type === LUA_TSTRING && first.value === "#") {
    return result(state, count - 1);
  }
  let index = checkInt(state, 1);
  if (index < 0) index = count + index;
  else if (index > count) index = count;
  if (index < 1) argumentError(state, 1, "index out of range");
  return count - index;
}

function unpack(state: LuaState): number {
  const table = checkTable(state, 1);
  const start = optionalInt(state, 2, 1);
  const end = argument(state, 3).type === LUA_TNIL
    ? table.length()
    : checkInt(state, 3);
  if (start > end) return 0;
  const count = (end - start + 1) | 0;
  if (count <= 0 || !hasRoomFor(state, count)) {
    libraryError(state, "too many results to unpack");
  }
  spend(8 * count);
  for (let index = 0; index < count; index++) {
    pushValue(state, tagged(table.getNumber(start + index)));
  }
  return count;
}

function next(state: LuaState): number {
  const table = checkTable(state, 1);
  setCount(state, 2);
  const found = table.next(untagged(argument(state, 2)));
  if (found === undefined) runError(state, "invalid key to 'next'");
  return found
    ? results(state, entry.key, entry.value)
    : result(state, undefined);
}

function pairs(state: LuaState): number {
  return results(state, next, checkTable(state, 1), undefined);
}

function ipairsStep(state: LuaState): number {
  const index = (checkInt(state, 2) + 1) | 0;
  const value = checkTable(state, 1).getNumber(index);
  return value === undefined ? 0 : results(state, index, value);
}

function ipairs(state: LuaState): number {
  return results(state, ipairsStep, checkTable(state, 1), 0);
}

function rawequal(state: LuaState): number {
  const left = checkAny(state, 1);
  const right = checkAny(state, 2);
  return result(state, areEqual(null, left, right));
}

function rawget(state: LuaState): number {
  const table = checkTable(state, 1);
  const key = checkAny(state, 2);
  return result(state, table.get(untagged(key)));
}

function rawset(state: LuaState): number {
  const table = checkTable(state, 1);
  const key = checkAny(state, 2);
  const value = checkAny(state, 3);
  if (table.isReadOnly) runError(state, READ_ONLY);
  const problem = keyProblem(untagged(key));
  if (problem !== undefined) runError(state, problem);
  table.set(key.value, untagged(value));
  table.flags = 0;
  setCount(state, 1);
  return 1;
}

function getmetatable(state: LuaState): number {
  const metatable = metatableOf(state, checkAny(state, 1)) ?? undefined;
  const shown = metatable?.getString("__metatable");
  return result(state, shown === undefined ? metatable : shown);
}

function setmetatable(state: LuaState): number {
  const metatable = argument(state, 2);
  const table = checkTable(state, 1);
  const isAllowed = metatable.type === LUA_TTABLE ||
    (metatable.type === LUA_TNIL && !isNone(state, 2));
  if (!isAllowed) argumentError(state, 2, "nil or table expected");
  if (metafield(state, argument(state, 1), "__metatable").type !== 0) {
    libraryError(state, "cannot change a protected metatable");
  }
  if (table.isReadOnly) runError(state, READ_ONLY);
  table.metatable = metatable.type === LUA_TNIL
    ? null
    : metatable.value as Table;
  setCount(state, 1);
  return 1;
}

function type(state: LuaState): number {
  return result(state, typeName(checkAny(state, 1).type));
}

function collectgarbage(state: LuaState): number {
  const option = GC_OPTIONS[checkOption(state, 1, GC_OPTIONS, "collect")];
  const value = optionalInt(state, 2, 0);
  const { control } = state.l_G;
  // V8 collects when it thinks fit; the settings are only remembered.
  if (option === "step") return result(state, false);
  if (option === "count") return result(state, control.measureBytes() / 1024);
  if (option !== "setpause" && option !== "setstepmul") return result(state, 0);
  const before = control.collector[option];
  control.collector[option] = value;
  return result(state, before);
}

function gcinfo(state: LuaState): number {
  return result(state, Math.floor(state.l_G.control.measureBytes() / 1024));
}

function loadstring(state: LuaState): number {
  const source = checkText(state, 1);
  return pushLoaded(state, source, optionalText(state, 2, source));
}

/** `load(f)`: `f` gives pieces of the text until it gives nil or "". */
function load(state: LuaState): number {
  const chunkName = optionalText(state, 2, "=(load)");
  const reader = checkFunction(state, 1);
  let source = "";
  for (;;) {
    pushValue(state, reader);
    const status = lapi.lua_pcall(state, 0, 1, 0);
    if (status !== 0) passOnKill(state);
    const piece = state.stack[--state.top];
    if (status !== 0) return results(state, undefined, untagged(piece));
    if (piece.type === LUA_TNIL) break;
    const text = textOf(piece);
    if (text === undefined) {
      const problem = `${where(state, 1)}reader function must return a string`;
      return results(state, undefined, problem);
    }
    if (text === "") break;
    allocate(text.length);
    source += text;
  }
  return pushLoaded(state, source, chunkName);
}

function pushLoaded(
  state: LuaState,
  source: string,
  chunkName: string,
): number {
  const loaded = loadText(state, source, chunkName);
  return "error" in loaded
    ? results(state, undefined, loaded.error)
    : result(state, loaded.closure);
}

/** Adds the basic functions to the globals. */
export function openBase(state: LuaState): void {
  const globals = globalsOf(state);
  iterators.next = next;
  iterators.ipairs = ipairsStep;
  fill(globals, {
    ...{ assert, collectgarbage, error, gcinfo, getmetatable, ipairs, load },
    ...{ loadstring, next, pairs, pcall, rawequal, rawget, rawset, select },
    ...{ setmetatable, tonumber, tostring, type, unpack, xpcall },
    _G: globals,
    _VERSION: "Lua 5.1",
  });
}
