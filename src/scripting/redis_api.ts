/** The table `redis` that scripts see, but for `register_function`. */

import { toBytes } from "../base/byte_string.ts";
import { sha1 } from "../base/sha1.ts";
import { REDIS_VERSION, SERVER_NAME } from "../base/version.ts";
import { callSiteOf } from "./call_site.ts";
import { CommandCalls } from "./command_calls.ts";
import type { MachineParts, ScriptHost } from "./context.ts";
import { errorObject, errorText, pushError, raise } from "./error_object.ts";
import {
  argument,
  argumentCount,
  lapi,
  type LuaState,
  type Members,
  result,
  suspend,
  type Table,
  tagged,
  textOf,
  toNumber,
  type TValue,
} from "./lua/mod.ts";
import { tableWith } from "./values.ts";

/** Bits of `redis.set_repl`. */
const REPL_AOF = 1;
const REPL_REPLICA = 2;

const [MAJOR, MINOR, PATCH] = REDIS_VERSION.split(".").map(Number);

/** Constants of the table: levels of the log, and the version. */
export const CONSTANTS: Members = {
  LOG_DEBUG: 0,
  LOG_VERBOSE: 1,
  LOG_NOTICE: 2,
  LOG_WARNING: 3,
  REDIS_VERSION,
  REDIS_VERSION_NUM: MAJOR << 16 | MINOR << 8 | PATCH,
  // Valkey's, which says there what HELLO says, too.
  SERVER_NAME,
};

/** The constants of `set_repl`. */
export const PROPAGATION_CONSTANTS: Members = {
  REPL_NONE: 0,
  REPL_AOF,
  REPL_SLAVE: REPL_REPLICA,
  REPL_REPLICA,
  REPL_ALL: REPL_AOF | REPL_REPLICA,
};

/** The functions that only scripts have, which are for a debugger there is not. */
export const DEBUGGER_FUNCTIONS: Members = {
  breakpoint: (state) => result(state, false),
  debug: () => 0,
  replicate_commands: (state) => result(state, true),
};

/** A number, or what reads as one, as C converts it into an int. */
function intOf(value: TValue): number {
  return Math.trunc(toNumber(value) ?? 0) | 0;
}

/** The functions. */
export class RedisApi {
  readonly #parts: MachineParts;
  readonly #host: () => ScriptHost | undefined;
  readonly #calls: CommandCalls;

  /** @param host gives that of the script that runs; undefined: none does */
  constructor(parts: MachineParts, host: () => ScriptHost | undefined) {
    this.#parts = parts;
    this.#host = host;
    this.#calls = new CommandCalls(parts.environment, parts.reader);
  }

  /** The functions by name. */
  functions(): Members {
    return {
      call: (state) => this.#call(state, true),
      pcall: (state) => this.#call(state, false),
      log: (state) => this.log(state),
      setresp: (state) => this.#setResp(state),
      sha1hex,
      error_reply: (state) => replyOf(state, errorReply),
      status_reply: (state) => replyOf(state, (text) => tableWith("ok", text)),
      set_repl: (state) => this.#setRepl(state),
      acl_check_cmd: (state) => this.#aclCheckCmd(state),
    };
  }

  /** The host of the running script. Outside a script, it raises an error that names a function. */
  #needHost(state: LuaState, name: string): ScriptHost {
    return this.#host() ??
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
    if (toNumber(argument(state, 1)) === undefined) {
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
    return result(state, isAllowed);
  }
}

function sha1hex(state: LuaState): number {
  if (argumentCount(state) !== 1) raise(state, "wrong number of arguments");
  return result(state, digestOf(toBytes(textOf(argument(state, 1)) ?? "")));
}

function errorReply(text: string): Table {
  return errorObject(
    errorText(text.startsWith("-") ? text : `-${text}`),
    false,
  );
}

/** Returns the table that `make` makes of the only argument, a string; or else an error. */
function replyOf(state: LuaState, make: (text: string) => Table): number {
  const { value } = argument(state, 1);
  if (argumentCount(state) === 1 && typeof value === "string") {
    return result(state, make(value));
  }
  return result(state, errorReply("ERR wrong number or type of arguments"));
}

/** The name of a script: the SHA-1 of its text in hexadecimal. */
export function digestOf(source: Uint8Array): string {
  return sha1(source).toHex();
}
