/** Loading a library: its code runs once and registers its functions. */

import { lowerCase, untilNul } from "../base/byte_string.ts";
import { Translation } from "./compiled/mod.ts";
import type { MachineParts, ScriptEnvironment } from "./context.ts";
import { errorFacts, raise } from "./error_object.ts";
import { flagBit, flagNames } from "./flags.ts";
import {
  INVALID_NAME,
  isValidName,
  type Library,
  type LibraryFunction,
} from "./libraries.ts";
import {
  argument,
  argumentCount,
  chunkBytes,
  entry,
  fill,
  isFunction,
  load,
  LUA_TSTRING,
  LUA_TTABLE,
  LuaClosure,
  type LuaState,
  Table,
  tagged,
  textOf,
  type TValue,
} from "./lua/mod.ts";
import { functionOf } from "./machine.ts";
import { CONSTANTS } from "./redis_api.ts";
import { forbidMissing, protect } from "./sandbox.ts";
import { FunctionMachine, LIBRARY_CHUNK } from "./script_machine.ts";
import { libraryHeader, type Problem } from "./shebang.ts";

/** The error for a library whose code does not come to its end. */
const TIMEOUT = "FUNCTION LOAD timeout";

/** The arguments of `redis.register_function`. */
interface Registration {
  readonly name: string;
  readonly description: string | undefined;
  readonly callback: TValue;
  readonly flags: number;
}

/** The machine of functions. */
export class LibraryLoader {
  readonly machine: FunctionMachine;
  readonly #environment: ScriptEnvironment;
  /** The globals of all library code: an empty table. */
  readonly #empty = new Table();
  /** Its metatable, which shows what is behind. */
  readonly #view: Table;
  /** The globals of library code while it is loaded. */
  readonly #loadGlobals: Table;
  /** The library that is being loaded: its Lua code, and its functions by name. */
  #registering: {
    readonly code: Uint8Array;
    readonly functions: Map<string, LibraryFunction>;
  } | undefined = undefined;

  constructor(parts: MachineParts) {
    this.#environment = parts.environment;
    const machine = new FunctionMachine(parts);
    this.machine = machine;
    const redis = fill(new Table(), {
      register_function: (state) => this.#register(state),
      log: (state) => machine.api.log(state),
      ...CONSTANTS,
    });
    forbidMissing(redis);
    this.#loadGlobals = fill(new Table(), { redis, server: redis });
    forbidMissing(this.#loadGlobals);
    protect(this.#loadGlobals);
    this.#view = fill(new Table(), { __index: machine.globals });
    this.#empty.metatable = this.#view;
    protect(this.#empty);
  }

  #show(globals: Table): void {
    this.#view.setNode("__index", globals);
  }

  /**
   * Makes a library of its code; `timeoutMs` 0 is no limit. If it cannot be
   * made, an error text without a code.
   */
  load(
    code: Uint8Array<ArrayBuffer>,
    timeoutMs: number,
    isFree: (name: string) => boolean,
  ): Library | Problem {
    const header = libraryHeader(code);
    if ("error" in header) return header;
    const { name, engine, codeStart } = header;
    if (!isValidName(name)) return { error: INVALID_NAME };
    if (lowerCase(engine) !== "lua") {
      return { error: `Engine '${engine}' not found` };
    }
    if (!isFree(name)) return { error: `Library '${name}' already exists` };
    const functions = new Map<string, LibraryFunction>();
    const luaCode = code.subarray(codeStart);
    this.#registering = { code: luaCode, functions };
    this.#show(this.#loadGlobals);
    const ran = this.#run(luaCode, timeoutMs);
    this.#show(this.machine.globals);
    this.#registering = undefined;
    if ("error" in ran) return ran;
    if (functions.size === 0) return { error: "No functions registered" };
    return {
      name,
      engine: "LUA",
      code,
      compiledBytes: ran.compiledBytes,
      functions,
    };
  }

  #run(
    code: Uint8Array,
    timeoutMs: number,
  ): Pick<Library, "compiledBytes"> | Problem {
    const { machine } = this;
    const compiled = load(machine.state, code, LIBRARY_CHUNK, this.#empty);
    if ("error" in compiled) {
      return { error: `Error compiling function: ${compiled.error}` };
    }
    const { monotonicMs } = this.#environment;
    const endMs = timeoutMs === 0 ? Infinity : monotonicMs() + timeoutMs;
    let isLate = false;
    const thrown = machine.runNow(functionOf(compiled), () => {
      isLate = monotonicMs() > endMs;
      return isLate ? { error: TIMEOUT } : "continue";
    });
    if (thrown === undefined) {
      return { compiledBytes: chunkBytes(compiled.closure) };
    }
    const message = isLate ? `ERR ${TIMEOUT}` : messageOf(thrown);
    return { error: `Error registering functions: ${message}` };
  }

  // -------------------------------------------------- redis.register_function

  #register(state: LuaState): number {
    const library = this.#registering;
    if (library === undefined) {
      raise(
        state,
        "redis.register_function can only be called on FUNCTION LOAD command",
      );
    }
    const count = argumentCount(state);
    if (count < 1 || count > 2) {
      raise(state, "wrong number of arguments to redis.register_function");
    }
    const given = count === 1
      ? named(argument(state, 1))
      : positional(argument(state, 1), argument(state, 2));
    if (typeof given === "string") raise(state, given);
    const { name, description, callback, flags } = given;
    if (!isValidName(name)) raise(state, INVALID_NAME);
    const { code, functions } = library;
    if (functions.has(name)) {
      raise(state, "Function already exists in the library");
    }
    functions.set(name, {
      name,
      description,
      value: tagged(callback.value),
      flags,
      flagNames: flagNames(flags),
      isEval: false,
      microseconds: Infinity,
      recent: { keys: [], args: [] },
      translation: this.#translationOf(callback, code),
    });
    return 0;
  }

  #translationOf(
    { value }: TValue,
    code: Uint8Array,
  ): Translation | undefined {
    // With `setfenv` any function can change what the names in another one mean.
    return this.#environment.hasDeprecated || !(value instanceof LuaClosure)
      ? undefined
      : new Translation({ closure: value, code });
  }
}

/** The text of an exception, as FUNCTION LOAD tells it. */
function messageOf({ type, value }: TValue): string {
  if (type === LUA_TTABLE) return errorFacts(value as Table).text;
  const text = type === LUA_TSTRING ? value as string : "";
  return `ERR ${text}`;
}

function positional(first: TValue, callback: TValue): Registration | string {
  const name = textOf(first);
  if (name === undefined) {
    return "first argument to redis.register_function must be a string";
  }
  if (!isFunction(callback)) {
    return "second argument to redis.register_function must be a function";
  }
  return { name, description: undefined, callback, flags: 0 };
}

/** The entries of a table in the order of `next`, as key and value. */
function* entriesOf(table: Table): Iterable<[key: TValue, value: TValue]> {
  for (let key: unknown = undefined; table.next(key);) {
    ({ key } = entry);
    yield [tagged(key), tagged(entry.value)];
  }
}

function named(given: TValue): Registration | string {
  if (given.type !== LUA_TTABLE) {
    return "calling redis.register_function with a single argument is only applicable to Lua table (representing named arguments).";
  }
  let name: string | undefined = undefined;
  let description: string | undefined = undefined;
  let callback: TValue | undefined = undefined;
  let flags: number | undefined = 0;
  for (const [key, value] of entriesOf(given.value as Table)) {
    const keyText = textOf(key);
    if (keyText === undefined) {
      return "named argument key given to redis.register_function is not a string";
    }
    switch (lowerCase(untilNul(keyText))) {
      case "function_name":
        name = textOf(value);
        if (name === undefined) {
          return "function_name argument given to redis.register_function must be a string";
        }
        break;
      case "description":
        description = textOf(value);
        if (description === undefined) {
          return "description argument given to redis.register_function must be a string";
        }
        break;
      case "callback":
        if (!isFunction(value)) {
          return "callback argument given to redis.register_function must be a function";
        }
        callback = value;
        break;
      case "flags":
        if (value.type !== LUA_TTABLE) {
          return "flags argument to redis.register_function must be a table representing function flags";
        }
        flags = flagsIn(value.value as Table);
        if (flags === undefined) return "unknown flag given";
        break;
      default:
        return "unknown argument given to redis.register_function";
    }
  }
  if (name === undefined) {
    return "redis.register_function must get a function name argument";
  }
  if (callback === undefined) {
    return "redis.register_function must get a callback argument";
  }
  return { name, description, callback, flags };
}

/** The flags in a table, as bits; undefined if one of them is none. */
function flagsIn(table: Table): number | undefined {
  let flags = 0;
  for (let i = 1; table.getNumber(i) !== undefined; i++) {
    const text = textOf(tagged(table.getNumber(i)));
    const bit = text === undefined ? 0 : flagBit(lowerCase(untilNul(text)));
    if (bit === 0) return undefined;
    flags |= bit;
  }
  return flags;
}
