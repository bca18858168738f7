/**
 * Barriers between scripts: their globals cannot be changed, and asking for one
 * that is not there is an error.
 */

import { untilNul } from "../base/byte_string.ts";
import {
  argument,
  fill,
  libraryError,
  type LuaState,
  Table,
  textOf,
} from "./lua/mod.ts";

/** `__index` of the globals. */
function missingGlobal(state: LuaState): number {
  const name = textOf(argument(state, 2));
  return libraryError(
    state,
    name === undefined
      ? "Second argument to luaProtectedTableError must be a string or number"
      : `Script attempted to access nonexistent global variable '${
        untilNul(name)
      }'`,
  );
}

/** Makes reading what a table does not have an error. */
export function forbidMissing(table: Table): void {
  table.metatable = fill(new Table(), { __index: missingGlobal });
}

/** Makes a table read-only, and all tables that can be reached from it. */
export function protect(table: Table): void {
  if (table.isReadOnly) return;
  table.isReadOnly = true;
  for (const value of table.values()) {
    if (value instanceof Table) protect(value);
  }
  if (table.metatable !== null) protect(table.metatable);
}

/** Makes read-only what all values of a type share: the metatable of strings. */
export function protectTypes(state: LuaState): void {
  for (const metatable of state.l_G.mt) {
    if (metatable instanceof Table) protect(metatable);
  }
}
