/**
 * Errors as scripts see them: tables with `err`, the whole text with its code,
 * and where they came from.
 */

import { untilNul } from "../base/byte_string.ts";
import {
  describe,
  lapi,
  LUA_TTABLE,
  type LuaState,
  push,
  sourceAt,
  Table,
  tagged,
  textOf,
} from "./lua/mod.ts";
import { tableWith } from "./values.ts";

const COUNTED = "ignore_error_stats_update";

/**
 * The text of an error as Redis's luaPushErrorBuff makes it: `-CODE text` is
 * taken as it is, anything else is given the code ERR.
 */
export function errorText(text: string): string {
  let code = "ERR";
  let message = untilNul(text);
  if (message.startsWith("-")) {
    const space = message.indexOf(" ");
    if (space < 0) message = message.slice(1);
    else {
      code = message.slice(1, space);
      message = message.slice(space + 1);
    }
  }
  return `${code} ${message.replace(/^[\r\n]+|[\r\n]+$/g, "")}`;
}

/** An error object with the text as it is; `isCounted`: it is in the statistics already. */
export function errorObject(text: string, isCounted: boolean): Table {
  const table = tableWith("err", text);
  if (isCounted) table.setNode(COUNTED, true);
  return table;
}

/** Pushes an error object. */
export function pushError(state: LuaState, text: string): void {
  push(state, LUA_TTABLE, errorObject(errorText(text), false));
}

/** Pushes an error object and throws it. */
export function raise(state: LuaState, text: string): never {
  pushError(state, text);
  return lapi.lua_error(state);
}

/** The text of an error object. */
export interface ErrorFacts {
  readonly text: string;
  readonly source: string | undefined;
  readonly line: string | undefined;
  readonly isCounted: boolean;
}

/** Reads an error object (luaExtractErrorInformation), as C does: up to a NUL. */
export function errorFacts(table: Table): ErrorFacts {
  const field = (name: string) => {
    const text = textOf(tagged(table.getString(name)));
    return text && untilNul(text);
  };
  return {
    text: field("err") ?? "ERR unknown error",
    source: field("source"),
    line: field("line"),
    isCounted: table.getString(COUNTED) === true,
  };
}

/**
 * `__redis__err__handler`: makes an error an error object that tells where it
 * happened. An error of a function that is not Lua's is its caller's.
 */
export function handleError(state: LuaState): number {
  const place = sourceAt(state, 1) ?? sourceAt(state, 2);
  const given = state.stack[state.top - 1];
  let table: Table;
  if (given.type === LUA_TTABLE) table = given.value as Table;
  else {
    table = errorObject(`ERR ${describe(given)}`, false);
    push(state, LUA_TTABLE, table);
  }
  table.setNode("source", place?.chunkName ?? "=[C]");
  table.setNode("line", place?.line ?? -1);
  return 1;
}
