/** Functions that scripts have only with `lua-enable-deprecated-api`: environments of functions, proxies. */

import {
  argument,
  argumentError,
  checkNumber,
  checkTable,
  globalsOf,
  isFunction,
  lapi,
  libraryError,
  LUA_TBOOLEAN,
  LUA_TNIL,
  LUA_TUSERDATA,
  LuaClosure,
  type LuaFunction,
  type LuaState,
  result,
  Table,
  type TValue,
} from "./lua/mod.ts";

/** The function that the first argument is, or that runs at the level it gives. */
function functionAt(state: LuaState): TValue {
  const given = argument(state, 1);
  if (isFunction(given)) return given;
  const level = given.type === LUA_TNIL ? 1 : Math.trunc(checkNumber(state, 1));
  if (level < 0) argumentError(state, 1, "level must be non-negative");
  let { ci } = state;
  for (let i = 0; i < level && ci !== state.base_ci; i++) ci = ci.previous;
  if (ci === state.base_ci) argumentError(state, 1, "invalid level");
  return ci.func;
}

function getfenv(state: LuaState): number {
  const { value } = functionAt(state);
  return result(
    state,
    value instanceof LuaClosure ? value.env : globalsOf(state),
  );
}

function setfenv(state: LuaState): number {
  const env = checkTable(state, 2);
  const { value } = functionAt(state);
  if (!(value instanceof LuaClosure)) {
    libraryError(state, "'setfenv' cannot change environment of given object");
  }
  value.env = env;
  return result(state, value);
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
  if (isNew) result(state, new Table());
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
