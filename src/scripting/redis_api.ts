/** The table `redis` that scripts see, but for `register_function`. */

import { toBytes } from "../base/byte_string.ts";
import { sha1 } from "../base/sha1.ts";
import { REDIS_VERSION, SERVER_NAME } from "../base/version.ts";
import type { ArgumentWriter } from "./arguments.ts";
import { callSiteOf } from "./call_site.ts";
import { CommandCalls } from "./command_calls.ts";
import type { ScriptEnvironment, ScriptHost } from "./context.ts";
import { pushError, raise } from "./error_object.ts";
import {
  argument,
  argumentCount,
  lapi,
  LUA_TNUMBER,
  LUA_TSTRING,
  LUA_TTABLE,
  type LuaFunction,
  type LuaState,
  push,
  pushBoolean,
  suspend,
  tagged,
  textOf,
  textToNumber,
  type TValue,
} from "./lua/mod.ts";
import type { ReplyReader } from "./reply_to_lua.ts";
import { tableWith } from "./values.ts";

/** Bits of `redis.set_repl`. */
const REPL_AOF = 1;
const REPL_REPLICA = 2;

/** Dependencies of the functions in the table `redis`. */
export interface ApiParts {
  readonly environment: ScriptEnvironment;
  readonly writer: ArgumentWriter;
  readonly reader: ReplyReader;
  /** The host of the script that runs; undefined: none does. */
  host(): ScriptHost | undefined;
}

/** A number, or what reads as one, as C converts it into an int. */
function intOf({ type, value }: TValue): number {
  const number = type === LUA_TSTRING
    ? textToNumber(value as string)
    : typeof value === "number"
    ? value
    : undefined;
  return Math.trunc(number ?? 0) | 0;
}

/** The functions. */
export class RedisApi {
  readonly #parts: ApiParts;
  readonly #calls: CommandCalls;

  constructor(parts: ApiParts) {
    this.#parts = parts;
    this.#calls = new CommandCalls(parts.environment, parts.reader);
  }

  /** Constants of the table: levels of the log, and the version. */
  constants(): Record<string, number | string> {
    const [major, minor, patch] = REDIS_VERSION.split(".").map(Number);
    return {
      LOG_DEBUG: 0,
      LOG_VERBOSE: 1,
      LOG_NOTICE: 2,
      LOG_WARNING: 3,
      REDIS_VERSION,
      REDIS_VERSION_NUM: major << 16 | minor << 8 | patch,
      // Valkey's, which says there what HELLO says, too.
      SERVER_NAME,
    };
  }

  /** The constants of `set_repl`. */
  propagationConstants(): Record<string, number> {
    return {
      REPL_NONE: 0,
      REPL_AOF,
      REPL_SLAVE: REPL_REPLICA,
      REPL_REPLICA,
      REPL_ALL: REPL_AOF | REPL_REPLICA,
    };
  }

  /** The functions by name. */
  functions(): Record<string, LuaFunction> {
    return {
      call: (state) => this.#call(state, true),
      pcall: (state) => this.#call(state, false),
      log: (state) => this.log(state),
      setresp: (state) => this.#setResp(state),
      sha1hex: (state) => this.#sha1hex(state),
      error_reply: (state) => this.#errorReply(state),
      status_reply: (state) => this.#statusReply(state),
      set_repl: (state) => this.#setRepl(state),
      acl_check_cmd: (state) => this.#aclCheckCmd(state),
    };
  }

  /** The functions that only scripts have, which are for a debugger there is not. */
  debuggerFunctions(): Record<string, LuaFunction> {
    return {
      breakpoint: (state) => {
        pushBoolean(state, false);
        return 1;
      },
      debug: () => 0,
      replicate_commands: (state) => {
        pushBoolean(state, true);
        return 1;
      },
    };
  }

  /** The host of the running script. Outside a script, it raises an error that names a function. */
  #needHost(state: LuaState, name: string): ScriptHost {
    return this.#parts.host() ??
      raise(state, `${name} can only be called inside a script invocation`);
  }

  /** Makes the arguments those of the frame; if it cannot, pushes why. */
  #fill(state: LuaState): number {
    const count = argumentCount(state);
    if (count === 0) {
      pushError(
        state,
        "Please specify at least one argument for this redis lib call",
      );
      return 0;
    }
    const problem = this.#parts.writer.fill(state, state.top - count, count);
    if (problem === undefined) return count;
    pushError(
      state,
      problem === "type"
        ? "Lua redis lib command arguments must be strings or integers"
        : "-OOM out of memory for the arguments of a command",
    );
    return 0;
  }

  #call(state: LuaState, isRaising: boolean): number {
    const host = this.#needHost(state, "redis.call/pcall");
    const count = this.#fill(state);
    if (count === 0) return isRaising ? lapi.lua_error(state) : 1;
    const relay = host.relay?.(count, callSiteOf(state, isRaising));
    if (relay === "passed") return 0;
    if (relay === "awaited") {
      return suspend(state, (state) => this.#call(state, isRaising));
    }
    const value = this.#calls.run(host, count);
    state.stack[state.top++] = tagged(value);
    return isRaising && this.#calls.isError ? lapi.lua_error(state) : 1;
  }

  /** `redis.log`, which is there while a library is loaded, too. */
  log(state: LuaState): number {
    const count = argumentCount(state);
    if (count < 2) raise(state, "redis.log() requires two arguments or more.");
    if (
      lapi.lua_type(state, 1) !== LUA_TNUMBER && !isNumeral(argument(state, 1))
    ) {
      raise(state, "First argument must be a number (log level).");
    }
    const level = intOf(argument(state, 1));
    if (level < 0 || level > 3) raise(state, "Invalid log level.");
    const { environment } = this.#parts;
    if (level < environment.logLevel()) return 0;
    const words: string[] = [];
    for (let i = 2; i <= count; i++) {
      const word = textOf(argument(state, i));
      if (word !== undefined) words.push(word);
    }
    environment.log(level, words.join(" "));
    return 0;
  }

  #setResp(state: LuaState): number {
    const host = this.#needHost(state, "redis.setresp");
    if (argumentCount(state) !== 1) {
      raise(state, "redis.setresp() requires one argument.");
    }
    const version = intOf(argument(state, 1));
    if (version !== 2 && version !== 3) {
      raise(state, "RESP version must be 2 or 3.");
    }
    host.setProtocol(version);
    return 0;
  }

  #sha1hex(state: LuaState): number {
    if (argumentCount(state) !== 1) raise(state, "wrong number of arguments");
    const text = textOf(argument(state, 1)) ?? "";
    push(state, LUA_TSTRING, digestOf(toBytes(text)));
    return 1;
  }

  #errorReply(state: LuaState): number {
    if (!isOneString(state)) {
      pushError(state, "wrong number or type of arguments");
      return 1;
    }
    const text = argument(state, 1).value as string;
    pushError(state, text.startsWith("-") ? text : `-${text}`);
    return 1;
  }

  #statusReply(state: LuaState): number {
    if (!isOneString(state)) {
      pushError(state, "wrong number or type of arguments");
      return 1;
    }
    const text = argument(state, 1).value as string;
    push(state, LUA_TTABLE, tableWith("ok", text));
    return 1;
  }

  #setRepl(state: LuaState): number {
    const host = this.#needHost(state, "redis.set_repl");
    if (argumentCount(state) !== 1) {
      raise(state, "redis.set_repl() requires one argument.");
    }
    const flags = intOf(argument(state, 1));
    if ((flags & ~(REPL_AOF | REPL_REPLICA)) !== 0) {
      raise(
        state,
        "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.",
      );
    }
    host.setPropagation(
      (flags & REPL_AOF) !== 0,
      (flags & REPL_REPLICA) !== 0,
    );
    return 0;
  }

  #aclCheckCmd(state: LuaState): number {
    const host = this.#needHost(state, "redis.acl_check_cmd");
    const count = this.#fill(state);
    if (count === 0) return lapi.lua_error(state);
    this.#parts.environment.core.x.frameSetCount(count);
    const isAllowed = host.mayRun();
    if (isAllowed === undefined) {
      raise(state, "Invalid command passed to redis.acl_check_cmd()");
    }
    pushBoolean(state, isAllowed);
    return 1;
  }
}

function isOneString(state: LuaState): boolean {
  return argumentCount(state) === 1 &&
    argument(state, 1).type === LUA_TSTRING;
}

/** A string that reads as a number. */
function isNumeral({ type, value }: TValue): boolean {
  return type === LUA_TSTRING && textToNumber(value as string) !== undefined;
}

/** The name of a script: the SHA-1 of its text in hexadecimal. */
export function digestOf(source: Uint8Array): string {
  let digest = "";
  for (const byte of sha1(source)) digest += byte.toString(16).padStart(2, "0");
  return digest;
}
