/** Values of tables with the tags that the interpreter's stack has, and tables as fengari calls them. */

import {
  ltable,
  LUA_TBOOLEAN,
  LUA_TCCL,
  LUA_TFUNCTION,
  LUA_TLCF,
  LUA_TLIGHTUSERDATA,
  LUA_TTHREAD,
  TaggedValue,
  type TValue,
} from "./fengari.ts";
import { Table } from "./table.ts";

/** Type tags; as an enumeration of this file they are plain numbers. */
const enum Type {
  Number = 3,
  String = 4,
  Table = 5,
  Userdata = 7,
}

/** The tag of a value. */
export function typeOf(value: unknown): number {
  switch (typeof value) {
    case "string":
      return Type.String;
    case "number":
      return Type.Number;
    case "undefined":
      return 0;
    case "boolean":
      return LUA_TBOOLEAN;
    case "function":
      return LUA_TLCF;
  }
  if (value instanceof Table) return Type.Table;
  if (value === null) return LUA_TLIGHTUSERDATA;
  const object = value as object;
  if ("upvals" in object) return LUA_TFUNCTION;
  if ("upvalue" in object) return LUA_TCCL;
  if ("l_G" in object) return LUA_TTHREAD;
  return "uservalue" in object ? Type.Userdata : LUA_TLIGHTUSERDATA;
}

/** A value without its tag. */
export function untagged({ type, value }: TValue): unknown {
  return type === 0 ? undefined : value;
}

/** A value with its tag. */
export function tagged(value: unknown): TValue {
  return new TaggedValue(typeOf(value), value === undefined ? null : value);
}

/** Puts a value into a slot with a tag. */
export function put(to: TValue, value: unknown): void {
  to.type = typeOf(value);
  to.value = value === undefined ? null : value;
}

export const READ_ONLY = "Attempt to modify a readonly table";

/** Why a value cannot be a key, or `undefined`. */
export function keyProblem(key: unknown): string | undefined {
  if (key === undefined) return "table index is nil";
  if (key !== key) return "table index is NaN";
  return undefined;
}

Object.assign(ltable, {
  Table,
  luaH_new: () => new Table(),
  luaH_getstr: (table: Table, key: string) => tagged(table.getString(key)),
  luaH_setint: (table: Table, key: number, value: TValue) =>
    table.setNumber(key, untagged(value)),
});
