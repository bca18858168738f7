/**
 * The library as compiled code calls it: what is called all the time is written for
 * it, the rest is the interpreter's. What needs to know its caller, or changes how
 * scripts run, is left to the interpreter altogether.
 */

import { Table, tagged } from "../lua/mod.ts";
import { bail } from "./bail.ts";
import { basicFunctions } from "./basic_functions.ts";
import { formatFunctions } from "./format_functions.ts";
import type { InterpreterCalls } from "./interpreter_calls.ts";
import { mathFunctions } from "./math_functions.ts";
import { METATABLE_FUNCTIONS } from "./metatable_functions.ts";
import type { Known, LibraryFunction } from "./names.ts";
import { callee, index } from "./operations.ts";
import { tableFunctions } from "./table_functions.ts";
import { textFunctions } from "./text_functions.ts";
import type { Callable } from "./values.ts";

/** Scripts that use these, or something in them, are interpreted. */
const LEFT_OUT: ReadonlySet<string> = new Set([
  ...["_G", "load", "loadstring"],
  ...["collectgarbage", "gcinfo", "coroutine", "xpcall", "cjson.new"],
  ...["getfenv", "setfenv", "newproxy"],
  ...["redis.breakpoint", "redis.debug", "__redis__err__handler"],
  // They change settings for all scripts to come, which nobody takes back.
  ...["cjson.encode_sparse_array", "cjson.encode_max_depth"],
  ...["cjson.decode_max_depth", "cjson.encode_number_precision"],
  ...["cjson.encode_keep_buffer", "cjson.encode_invalid_numbers"],
  ...["cjson.decode_invalid_numbers", "cjson.decode_array_with_array_mt"],
  // Their results are functions that must be known again.
  ...["pairs", "ipairs"],
]);

/** Functions of the interpreter's that call others, and keep none. */
const CALL_BACK: ReadonlySet<string> = new Set([
  ...["string.gsub", "table.foreach", "table.foreachi", "table.sort"],
]);

/** The standard library for compiled code, with the interpreter's functions as its fallback. */
export class Library {
  readonly #globals: Table;
  readonly #calls: InterpreterCalls;
  /** Without names that stand for nothing: scripts could have any number of them. */
  readonly #found = new Map<string, Known>();
  /** Functions written for compiled code, by their names in scripts. */
  readonly #own: Readonly<Record<string, LibraryFunction>>;

  constructor(
    globals: Table,
    calls: InterpreterCalls,
    own: Readonly<Record<string, LibraryFunction>>,
  ) {
    this.#globals = globals;
    this.#calls = calls;
    const library = (name: string) => globals.getString(name) as Table;
    this.#own = {
      ...basicFunctions(this.#rest),
      ...mathFunctions(this.#rest),
      ...METATABLE_FUNCTIONS,
      ...tableFunctions(calls, this.#rest),
      ...textFunctions(this.#rest),
      ...formatFunctions(library("cjson"), calls, this.#rest),
      ...own,
    };
  }

  /** Implements `FindName`. */
  readonly find = (path: string): Known | undefined => {
    let known = this.#found.get(path);
    if (known === undefined) {
      known = this.#look(path.replace(/^server(?=\.|$)/, "redis"));
      if (known !== undefined) this.#found.set(path, known);
    }
    return known;
  };

  #look(path: string): Known | undefined {
    if (LEFT_OUT.has(path) || LEFT_OUT.has(path.split(".", 1)[0])) {
      return undefined;
    }
    const value = this.#valueOf(path);
    switch (typeof value) {
      case "function": {
        if (Object.hasOwn(this.#own, path)) return this.#own[path];
        const callsBack = CALL_BACK.has(path);
        const run = this.#direct(path);
        return { kind: "function", run, isSingle: false, callsBack };
      }
      case "number":
      case "string":
        return { kind: "constant", value };
    }
    if (value === null) return { kind: "constant", value };
    return value === undefined ? undefined : { kind: "library" };
  }

  #valueOf(path: string): unknown {
    let value: unknown = this.#globals;
    for (const name of path.split(".")) {
      value = value instanceof Table ? value.getString(name) : undefined;
    }
    return value;
  }

  /** `object:name`, to be called with the object. */
  readonly method = (object: unknown, name: string): Callable => {
    if (typeof object === "string") {
      const found = this.find(`string.${name}`);
      return found?.kind === "function" ? found.run : bail("no such method");
    }
    return callee(index(object, name));
  };

  /** A function of the interpreter's, for arguments that are rare. */
  readonly #rest = (path: string): Callable => {
    let run: Callable | undefined = undefined;
    return (...args) => (run ??= this.#direct(path))(...args);
  };

  #direct(path: string): Callable {
    return this.#calls.direct(tagged(this.#valueOf(path)), CALL_BACK.has(path));
  }
}
