/** Functions that set, get or bypass metatables, as compiled code calls them. */

import { Table } from "../lua/mod.ts";
import { bail } from "./bail.ts";
import { metafield, rawSet } from "./metamethods.ts";
import { type LibraryFunctions, written } from "./names.ts";

/** `setmetatable`, `getmetatable`, `rawget` and `rawset`. */
export const METATABLE_FUNCTIONS: LibraryFunctions = {
  setmetatable: written({ run: setMetatable, type: "table" }),
  getmetatable: written({ run: getMetatable }),
  rawget: written({
    run: (...args) => {
      const [table, key] = args;
      return table instanceof Table && args.length >= 2
        ? table.get(key)
        : bail("wrong arguments to rawget");
    },
  }),
  rawset: written({
    run: (...args) => {
      const [table, key, value] = args;
      if (!(table instanceof Table) || args.length < 3) {
        return bail("wrong arguments to rawset");
      }
      rawSet(table, key, value);
      return table;
    },
    type: "table",
  }),
};

function setMetatable(...args: readonly unknown[]): Table {
  const [table, metatable] = args;
  if (
    !(table instanceof Table) || table.isReadOnly || args.length < 2 ||
    !(metatable === undefined || metatable instanceof Table) ||
    metafield(table, "__metatable") !== undefined
  ) return bail("a metatable that cannot be set");
  table.metatable = metatable ?? null;
  return table;
}

function getMetatable(...args: readonly unknown[]): unknown {
  const [value] = args;
  if (value instanceof Table) {
    const shown = metafield(value, "__metatable");
    return shown === undefined ? value.metatable ?? undefined : shown;
  }
  // The metatable of strings leads to functions in the interpreter's form.
  return args.length === 0 || typeof value === "string"
    ? bail("the metatable of strings, or of no value")
    : undefined;
}
