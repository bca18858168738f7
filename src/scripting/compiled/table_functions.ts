/** Functions on tables, as compiled code calls them. */

import { countValue, spend, Table } from "../lua/mod.ts";
import { bail } from "./bail.ts";
import { sortBy } from "./function_sort.ts";
import type { InterpreterCalls } from "./interpreter_calls.ts";
import { rawSet } from "./metamethods.ts";
import {
  type FindRest,
  isInteger,
  type LibraryFunctions,
  written,
} from "./names.ts";
import { rawItem, setItemOf, text as textOf } from "./operations.ts";
import { sortPlain } from "./plain_sort.ts";
import { runInside } from "./stack.ts";
import { type Callable, isNan, NO_VALUES } from "./values.ts";

/** Bytes that joining one more piece to a string takes, about. */
const PIECE_BYTES = 64;
/** Items that are moved as fast as a word of code is run. */
const MOVED_A_STEP = 8;

export function tableFunctions(
  calls: InterpreterCalls,
  rest: FindRest,
): LibraryFunctions {
  const [concat, insert, remove, sort] = [
    ...["table.concat", "table.insert", "table.remove", "table.sort"],
  ].map(rest);
  return {
    "table.concat": written({
      run: (...args) => {
        const [table, separator = "", start = 1, end] = args;
        const isPlain = table instanceof Table &&
          typeof separator === "string" && isInteger(start) &&
          (end === undefined || isInteger(end));
        return isPlain
          ? join(calls, table, separator, start, end ?? table.length())
          : concat(...args);
      },
      type: "string",
    }),
    "table.insert": written({
      run: (...args) => {
        const [table, place, value] = args;
        if (!(table instanceof Table)) return insert(...args);
        if (args.length === 2) append(table, place);
        else if (
          args.length !== 3 || value === undefined || isNan(value) ||
          !table.insertItem(place, value)
        ) return insert(...args);
        else spend((table.array.length - (place as number)) / MOVED_A_STEP | 0);
        return NO_VALUES;
      },
      isSingle: false,
    }),
    "table.remove": written({
      run: (...args) => {
        const [table, place] = args;
        if (!(table instanceof Table) || args.length > 2) {
          return remove(...args);
        }
        const { length } = table.array;
        const value = table.removeItem(place ?? length);
        if (value === undefined) return remove(...args);
        spend((length - ((place ?? length) as number)) / MOVED_A_STEP | 0);
        return value;
      },
      isSingle: false,
    }),
    "table.sort": written({
      run: (...args) => {
        const [table, comparison] = args;
        if (!(table instanceof Table)) return sort(...args);
        if (typeof comparison === "function") {
          runInside(() => sortBy(calls, table, comparison as Callable), []);
          return NO_VALUES;
        }
        if (comparison === undefined && sortPlain(table)) return NO_VALUES;
        // The interpreter would call their `__lt`, which is a compiled function.
        return holdsTables(table) ? bail("tables to compare") : sort(...args);
      },
      isSingle: false,
      callsBack: true,
    }),
  };
}

function append(table: Table, value: unknown): void {
  const key = table.length() + 1;
  if (table.metatable === null) setItemOf(table, key, value);
  else rawSet(table, key, value);
}

/** Whether an item of a list is a table. */
function holdsTables(list: Table): boolean {
  for (let index = list.length(); index > 0; index--) {
    if (list.getNumber(index) instanceof Table) return true;
  }
  return false;
}

/** Items `start` to `end`, with a separator between them. */
function join(
  calls: InterpreterCalls,
  table: Table,
  separator: string,
  start: number,
  end: number,
): string {
  const { thread } = calls;
  let text = "";
  for (let index = start; index <= end; index++) {
    countValue(thread, PIECE_BYTES);
    text += textOf(rawItem(table, index));
    if (index < end) text += separator;
  }
  return text;
}
