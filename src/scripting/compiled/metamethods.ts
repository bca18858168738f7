/**
 * Metamethods in compiled code: `__index`, `__newindex`, `__call` and `__eq`. Operators
 * whose result has a static type, such as `+` and `..`, bail out for tables instead.
 *
 * The tables here belong to the run, so the functions in them are compiled ones. A table
 * of a function library holds the interpreter's, and must never get here.
 */

import { Table } from "../lua/mod.ts";
import { bail } from "./bail.ts";
import { runInside } from "./stack.ts";
import { type Callable, isNan, isTrue, one } from "./values.ts";

/** Longer chains of `__index` or `__newindex` are left to the interpreter, which has a limit. */
const CHAIN_MAX = 50;

/** A field of a table's metatable, or undefined. */
export function metafield({ metatable }: Table, name: string): unknown {
  return metatable === null ? undefined : metatable.getString(name);
}

/** Calls a metamethod, and returns its first result. */
export function callMetamethod(
  method: unknown,
  args: readonly unknown[],
): unknown {
  return typeof method === "function"
    ? one(runInside(method as Callable, args))
    : bail("a metamethod that is no function");
}

/** `table[key]`, where the table itself has no such key. */
export function inherited(table: Table, key: unknown): unknown {
  for (let links = 0; links < CHAIN_MAX; links++) {
    const handler = metafield(table, "__index");
    if (handler === undefined) return undefined;
    if (!(handler instanceof Table)) {
      return callMetamethod(handler, [table, key]);
    }
    const value = handler.get(key);
    if (value !== undefined) return value;
    table = handler;
  }
  return bail("a long chain of __index");
}

/** `table[key] = value` for any table. */
export function assign(table: Table, key: unknown, value: unknown): void {
  for (let links = 0; links < CHAIN_MAX; links++) {
    const handler = metafield(table, "__newindex");
    if (handler === undefined || table.get(key) !== undefined) {
      return rawSet(table, key, value);
    }
    checkAssignment(table, key, value);
    if (!(handler instanceof Table)) {
      return void callMetamethod(handler, [table, key, value]);
    }
    table = handler;
  }
  bail("a long chain of __newindex");
}

/** `table[key] = value` without metamethods. */
export function rawSet(table: Table, key: unknown, value: unknown): void {
  checkAssignment(table, key, value);
  table.set(key, value);
  table.flags = 0;
}

function checkAssignment(table: Table, key: unknown, value: unknown): void {
  if (table.isReadOnly || key === undefined || isNan(key) || isNan(value)) {
    bail("a key that cannot be set");
  }
}

/** The function that calls a table. Lua looks for `__call` after evaluating the arguments. */
export function callerOf(value: unknown): Callable {
  if (!(value instanceof Table)) return bail("no function");
  return (...args) => {
    const method = metafield(value, "__call");
    return typeof method === "function"
      ? runInside(method as Callable, [value, ...args])
      : bail("no function");
  };
}

/** `left == right` for two different tables. Both must have the same `__eq`. */
export function areEqualTables(left: Table, right: Table): boolean {
  const method = metafield(left, "__eq");
  if (method === undefined) return false;
  const other = metafield(right, "__eq");
  if (other === undefined) return false;
  // A library function may have two names, and then two compiled forms.
  if (other !== method) bail("two kinds of __eq");
  return isTrue(callMetamethod(method, [left, right]));
}
