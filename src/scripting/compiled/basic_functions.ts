/** Basic functions of Lua, as compiled code calls them. */

import {
  entry,
  numberToText,
  spend,
  Table,
  textToNumber,
  typeName,
  typeOf,
} from "../lua/mod.ts";
import { bail } from "./bail.ts";
import { callMetamethod, metafield } from "./metamethods.ts";
import {
  type FindRest,
  isInteger,
  type LibraryFunctions,
  written,
} from "./names.ts";
import { rawItem } from "./operations.ts";
import { runInside } from "./stack.ts";
import { type Callable, isTrue, many, Values } from "./values.ts";

/** Values that a function may be given or give at once. */
const VALUES_MAX = 7000;

/** Values that are given on as fast as a word of code is run. */
const VALUES_A_STEP = 4;

export function basicFunctions(rest: FindRest): LibraryFunctions {
  const [tostring, tonumber] = ["tostring", "tonumber"].map(rest);
  return {
    type: written({
      run: (...args) => {
        const [value] = args;
        return args.length === 0 ? bail("no value") : typeName(typeOf(value));
      },
      type: "string",
    }),
    tostring: written({
      run: (...args) => {
        const [value] = args;
        if (typeof value === "string") return value;
        if (value instanceof Table) {
          const method = metafield(value, "__tostring");
          if (method !== undefined) return callMetamethod(method, [value]);
        }
        return typeof value === "number" && value === value
          ? numberToText(value)
          : tostring(...args);
      },
    }),
    tonumber: written({
      run: (...args) => {
        const [value] = args;
        if (args.length !== 1) return tonumber(...args);
        if (typeof value === "string") return textToNumber(value);
        return typeof value === "number" ? value : undefined;
      },
    }),
    assert: written({
      run: (...args) =>
        isTrue(args[0]) ? new Values(args) : bail("assertion failed"),
      isSingle: false,
    }),
    error: written({ run: () => bail("an error") }),
    pcall: written({ run: callProtected, isSingle: false, callsBack: true }),
    select: written({
      run: (first, ...others) => {
        if (first === "#") return others.length;
        if (!isInteger(first) || first <= 0) return bail("select from the end");
        spend(others.length / VALUES_A_STEP | 0);
        return new Values(others.slice(first - 1));
      },
      isSingle: false,
    }),
    next: written({ run: next, isSingle: false }),
    unpack: written({ run: unpack, isSingle: false }),
  };
}

/** `pcall` of something that does not fail; the interpreter knows what errors become. */
function callProtected(run: unknown, ...args: readonly unknown[]): unknown {
  if (typeof run !== "function") return bail("pcall of no function");
  return new Values([true, ...many(runInside(run as Callable, args))]);
}

function next(table: unknown, key: unknown): unknown {
  if (!(table instanceof Table)) return bail("next of no table");
  const found = table.next(key) ?? bail("a key that is gone");
  return found ? new Values([entry.key, entry.value]) : undefined;
}

function unpack(table: unknown, start: unknown, end: unknown): unknown {
  if (!(table instanceof Table)) return bail("unpack of no table");
  const first = start === undefined ? 1 : start;
  const last = end === undefined ? table.length() : end;
  if (!isInteger(first) || !isInteger(last) || last - first > VALUES_MAX) {
    return bail("unpack of many values");
  }
  if (last > first) spend((last - first) / VALUES_A_STEP | 0);
  const items: unknown[] = [];
  for (let i = first; i <= last; i++) items.push(rawItem(table, i));
  return new Values(items);
}
