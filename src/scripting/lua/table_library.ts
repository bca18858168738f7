/** `table`, as Lua 5.1 has it. */

import {
  argument,
  argumentCount,
  checkFunction,
  checkInt,
  checkTable,
  type Members,
  optionalInt,
  optionalText,
  pushValue,
  result,
  results,
  setCount,
} from "./arguments.ts";
import { textOf } from "./concatenate.ts";
import { libraryError, runError, typeName } from "./errors.ts";
import { LUA_TNIL, type LuaState } from "./fengari.ts";
import { countValue } from "./interrupt.ts";
import { runSteps, type Steps } from "./resumable.ts";
import { Sorter } from "./sort.ts";
import { entry, Table } from "./table.ts";
import { READ_ONLY, tagged, untagged } from "./tags.ts";

/** Bytes that joining one more piece to a string takes, about. */
const PIECE_BYTES = 64;

function checkWritable(state: LuaState, table: Table): void {
  if (table.isReadOnly) runError(state, READ_ONLY);
}

function getn(state: LuaState): number {
  return result(state, checkTable(state, 1).length());
}

function setn(state: LuaState): number {
  checkTable(state, 1);
  return libraryError(state, "'setn' is obsolete");
}

function maxn(state: LuaState): number {
  const table = checkTable(state, 1);
  let max = 0;
  for (let key: unknown = undefined; table.next(key); key = entry.key) {
    countValue(state, 0);
    if (typeof entry.key === "number" && entry.key > max) max = entry.key;
  }
  return result(state, max);
}

/** Puts argument 2 on the stack, to be called with a key and a value. */
function pushCall(state: LuaState, key: unknown, value: unknown): number {
  pushValue(state, argument(state, 2));
  return results(state, key, value);
}

/** Whether the function called last gave something, which is then the result. */
function hasResult(state: LuaState): boolean {
  if (state.stack[state.top - 1].type !== LUA_TNIL) return true;
  state.top--;
  return false;
}

function foreach(state: LuaState): number {
  const table = checkTable(state, 1);
  checkFunction(state, 2);
  return runSteps(state, visitAll(state, table));
}

function* visitAll(state: LuaState, table: Table): Steps {
  for (let key: unknown = undefined;;) {
    const found = table.next(key);
    if (found === undefined) runError(state, "invalid key to 'next'");
    if (!found) return 0;
    ({ key } = entry);
    yield pushCall(state, key, entry.value);
    if (hasResult(state)) return 1;
  }
}

function foreachi(state: LuaState): number {
  const table = checkTable(state, 1);
  const count = table.length();
  checkFunction(state, 2);
  return runSteps(state, visitItems(state, table, count));
}

function* visitItems(state: LuaState, table: Table, count: number): Steps {
  for (let index = 1; index <= count; index++) {
    yield pushCall(state, index, table.getNumber(index));
    if (hasResult(state)) return 1;
  }
  return 0;
}

/** `t[to] = t[from]` for the items between, the other way round. */
function insert(state: LuaState): number {
  const table = checkTable(state, 1);
  let end = table.length() + 1;
  let position = end;
  const count = argumentCount(state);
  if (count === 3) {
    position = checkInt(state, 2);
    if (position > end) end = position;
    if (end > position) checkWritable(state, table);
    for (let index = end; index > position; index--) {
      countValue(state, 0);
      table.setNumber(index, table.getNumber(index - 1));
    }
  } else if (count !== 2) {
    libraryError(state, "wrong number of arguments to 'insert'");
  }
  checkWritable(state, table);
  table.setNumber(position, untagged(argument(state, count)));
  return 0;
}

function remove(state: LuaState): number {
  const table = checkTable(state, 1);
  const end = table.length();
  const position = optionalInt(state, 2, end);
  if (position < 1 || position > end) return 0;
  pushValue(state, tagged(table.getNumber(position)));
  checkWritable(state, table);
  for (let index = position; index < end; index++) {
    countValue(state, 0);
    table.setNumber(index, table.getNumber(index + 1));
  }
  table.setNumber(end, undefined);
  return 1;
}

function concat(state: LuaState): number {
  const separator = optionalText(state, 2, "");
  const table = checkTable(state, 1);
  const start = optionalInt(state, 3, 1);
  const end = argument(state, 4).type === LUA_TNIL
    ? table.length()
    : checkInt(state, 4);
  let text = "";
  for (let index = start; index <= end; index++) {
    countValue(state, PIECE_BYTES);
    const value = tagged(table.getNumber(index));
    const item = textOf(value);
    if (item === undefined) {
      const type = typeName(value.type);
      libraryError(
        state,
        `invalid value (${type}) at index ${index} in table for 'concat'`,
      );
    }
    text += index < end ? item + separator : item;
  }
  return result(state, text);
}

function sortTable(state: LuaState): number {
  const table = checkTable(state, 1);
  const count = table.length();
  if (argument(state, 2).type !== LUA_TNIL) checkFunction(state, 2);
  setCount(state, 2);
  return runSteps(
    state,
    new Sorter(state, table, argument(state, 2)).sort(count),
  );
}

export const TABLE: Members = {
  ...{ concat, foreach, foreachi, getn, insert, maxn, remove, setn },
  sort: sortTable,
};
