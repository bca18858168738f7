/** Puts scripts on the stack of a Lua state, and reads results from it. */

import {
  argument,
  argumentCount,
  type CompiledScript,
  LUA_TFUNCTION,
  type LuaState,
  push,
  textOf,
} from "../../src/scripting/lua/mod.ts";

/** Pushes a compiled script, to be called. */
export function pushScript(state: LuaState, script: CompiledScript): void {
  push(state, LUA_TFUNCTION, script.closure);
}

/** The text of a string or number at a stack index. A negative index counts from the top. */
export function toLatin1(state: LuaState, index: number): string | undefined {
  const position = index < 0 ? argumentCount(state) + 1 + index : index;
  return textOf(argument(state, position));
}
