/** Functions that scripts have only with `lua-enable-deprecated-api`: environments of functions, proxies. */

import {
  argument,
  argumentError,
  checkNumber,
  checkTable,
  globalsOf,
  lapi,
  libraryError,
  LUA_TBOOLEAN,
  LUA_TFUNCTION,
  LUA_TNIL,
  LUA_TTABLE,
  LUA_TUSERDATA,
  type LuaFunction,
  type LuaState,
  push,
  pushValue,
  Table,
  type TValue,
} from "./lua/mod.ts";

/** Variants of functions share these bits. */
const TYPE_MASK = 15;

/** The globals of functions written in Lua. */
interface Closure {
  env: Table;
}

/** The function that the first argument is, or that runs at the level it gives. */
function functionAt(state: LuaState): TValue {
  const given = argument(state, 1);
  if ((given.type & TYPE_MASK) === LUA_TFUNCTION) return given;
  const level = given.type === LUA_TNIL ? 1 : Math.trunc(checkNumber(state, 1));
  if (level < 0) argumentError(state, 1, "level must be non-negative");
  let { ci } = state;
  for (let i = 0; i < level && ci !== state.base_ci; i++) ci = ci.previous;
  if (ci === state.base_ci) argumentError(state, 1, "invalid level");
  return ci.func;
}

function isLua(value: TValue): boolean {
  return value.type === LUA_TFUNCTION;
}

function getfenv(state: LuaState): number {
  const found = functionAt(state);
  const env = isLua(found) ? (found.value as Closure).env : globalsOf(state);
  push(state, LUA_TTABLE, env);
  return 1;
}

function setfenv(state: LuaState): number {
  const env = checkTable(state, 2);
  const found = functionAt(state);
  if (!isLua(found)) {
    libraryError(
      state,
      "'setfenv' cannot change environment of given object",
    );
  }
  (found.value as Closure).env = env;
  pushValue(state, found);
  return 1;
}

/** A value of no use but for its metatable: none, a new one, or another proxy's. */
function newproxy(state: LuaState): number {
  const given = argument(state, 1);
  const isNew = given.type === LUA_TBOOLEAN && given.value === true;
  const isPlain = given.type === LUA_TNIL ||
    (given.type === LUA_TBOOLEAN && !isNew);
  if (!isNew && !isPlain && given.type !== LUA_TUSERDATA) {
    argumentError(state, 1, "boolean or proxy expected");
  }
  lapi.lua_newuserdata(state, 0);
  if (isPlain) return 1;
  if (isNew) push(state, LUA_TTABLE, new Table());
  else if (!lapi.lua_getmetatable(state, 1)) {
    argumentError(state, 1, "boolean or proxy expected");
  }
  lapi.lua_setmetatable(state, -2);
  return 1;
}

/** The functions by name. */
export const DEPRECATED: Readonly<Record<string, LuaFunction>> = {
  getfenv,
  setfenv,
  newproxy,
};
