/**
 * The modules of fengari that are used, typed: the only importer of
 * `fengari/*`. They are loaded in an order that matters, after what makes them
 * Lua 5.1 with one type of number has been put in place; see
 * docs/internals/decisions/0013-lua-5.1-on-fengari.md.
 *
 * Strings are JavaScript strings of bytes (latin1.ts) in `TValue.value`, where
 * fengari has objects of its own. So of fengari's functions only those listed
 * here are to be used. The replacements of its modules have no more than those
 * functions need: before you list another, see what it calls.
 */

// Imports nothing itself, and so tells where the package is before anything
// that must be prepared has been loaded.
import "fengari/src/llimits.js";
import { type Exports, findModules } from "./fengari_modules.ts";
import { latin1FromBytes } from "./latin1.ts";
import { numberToText } from "./number_text.ts";

export const LUA_TNIL = 0;
export const LUA_TBOOLEAN = 1;
export const LUA_TLIGHTUSERDATA = 2;
export const LUA_TNUMBER = 3;
export const LUA_TSTRING = 4;
export const LUA_TTABLE = 5;
/** A function written in Lua. */
export const LUA_TFUNCTION = 6;
export const LUA_TUSERDATA = 7;
export const LUA_TTHREAD = 8;
/** A function in TypeScript without upvalues, in `TValue.type`. */
export const LUA_TLCF = 0x16;
/** A function in TypeScript with upvalues, in `TValue.type`. */
export const LUA_TCCL = 0x26;

export const LUA_OK = 0;
export const LUA_YIELD = 1;
export const LUA_ERRRUN = 2;
export const LUA_ERRERR = 6;
export const LUA_MULTRET = -1;

/** A slot of the stack, of a table or of a closure. */
export interface TValue {
  type: number;
  value: unknown;
}

/** A function in TypeScript: arguments are on the stack; gives how many results it pushed. */
export type LuaFunction = (state: LuaState) => number;

/** A continuation: runs in place of the rest of a function that a yield has left. */
export type Continuation = (
  state: LuaState,
  status: number,
  context: unknown,
) => number;

/** An activation of a function. */
export interface CallInfo {
  /** The slot that holds the function. */
  func: TValue;
  /** Its index. */
  funcOff: number;
  top: number;
  previous: CallInfo;
  next: CallInfo | null;
  l_base: number;
  l_code: unknown;
  /** Index in the code of the next instruction. */
  l_savedpc: number;
  nresults: number;
  callstatus: number;
  c_k: Continuation | null;
  c_old_errfunc: number | null;
  c_ctx: unknown;
  extra: number;
  /** How many calls are below. */
  depth: number;
  /** How many tail calls led to this function. */
  tailCalls: number;
  /** Called by an instruction of a function in Lua, not through TypeScript. */
  isPlainCall: boolean;
}

/** Bits of {@linkcode CallInfo.callstatus}. */
export const CIST_LUA = 1 << 1;
export const CIST_FRESH = 1 << 3;
export const CIST_YPCALL = 1 << 4;
export const CIST_LEQ = 1 << 7;

/** State that all threads share. */
export interface GlobalState {
  id_counter: number;
  readonly mainthread: LuaState;
  readonly l_registry: TValue;
  /** Names of the metamethods by their number. */
  readonly tmname: string[];
  /** Metatables of the basic types by their tag. */
  readonly mt: unknown[];
  atnativeerror: LuaFunction | null;
  /** Added by state.ts. */
  control: Control;
}

/** Whether and how a running script is asked to stop. */
export interface Control {
  /** Steps (see meter.ts) between two calls of `ask`. */
  every: number;
  ask: ((isYieldable: boolean) => InterruptAction) | undefined;
  /** The running thread has yielded because `ask` said so. */
  isInterrupted: boolean;
  /** The script is being stopped for good: nothing may catch that. */
  isKilled: boolean;
  /** An error about too many nested calls is being handled. */
  isOverflowing: boolean;
  /** An exception that is not an error of Lua's. */
  nativeError: unknown;
  /** How much memory scripts use, for `collectgarbage("count")`. */
  measureBytes: () => number;
  /** Settings of `collectgarbage`. */
  readonly collector: { setpause: number; setstepmul: number };
  /** State of `math.random`. */
  readonly random: Uint16Array;
}

/** An interrupt's decision about the running script. */
export type InterruptAction =
  | "continue"
  /** Leave `resume` with `LUA_YIELD` and no values; `resume` with 0 arguments goes on. */
  | "yield"
  /** Raise this error (latin1; its place is put before it), which nothing in the script can catch. */
  | { readonly error: string };

/** A thread (coroutine) of a state. The main thread stands for the state. */
export interface LuaState {
  readonly l_G: GlobalState;
  readonly stack: TValue[];
  stack_last: number;
  top: number;
  ci: CallInfo;
  readonly base_ci: CallInfo;
  status: number;
  /** How many calls that cannot be left by a yield are running. */
  nny: number;
  nCcalls: number;
  errfunc: number;
  errorJmp: unknown;
  /** The thread that has resumed this one. */
  resumer: LuaState | null;
}

interface Lapi {
  lua_callk(
    state: LuaState,
    argumentCount: number,
    resultCount: number,
    context: unknown,
    then: Continuation | null,
  ): void;
  lua_pcallk(
    state: LuaState,
    argumentCount: number,
    resultCount: number,
    handlerIndex: number,
    context: unknown,
    then: Continuation | null,
  ): number;
  lua_pcall(
    state: LuaState,
    argumentCount: number,
    resultCount: number,
    handlerIndex: number,
  ): number;
  lua_xmove(from: LuaState, to: LuaState, count: number): void;
  lua_gettop(state: LuaState): number;
  lua_settop(state: LuaState, index: number): void;
  lua_pop(state: LuaState, count: number): void;
  lua_checkstack(state: LuaState, count: number): boolean;
  lua_newuserdata(state: LuaState, size: number): unknown;
  lua_gettable(state: LuaState, index: number): number;
  lua_getmetatable(state: LuaState, index: number): boolean;
  lua_setmetatable(state: LuaState, index: number): void;
  lua_insert(state: LuaState, index: number): void;
  lua_error(state: LuaState): never;
}

interface Lstate {
  lua_newstate(): LuaState | null;
  lua_newthread(state: LuaState): LuaState;
  readonly CallInfo: new () => CallInfo;
  luaE_extendCI: (state: LuaState) => CallInfo;
}

interface Ldo {
  luaD_call(state: LuaState, slot: number, resultCount: number): void;
  luaD_callnoyield(state: LuaState, slot: number, resultCount: number): void;
  luaD_growstack(state: LuaState, count: number): void;
  luaD_throw(state: LuaState, status: number): never;
  lua_resume(
    state: LuaState,
    from: LuaState | null,
    argumentCount: number,
  ): number;
  lua_yieldk(
    state: LuaState,
    resultCount: number,
    context: unknown,
    then: Continuation | null,
  ): number;
}

const modules = findModules();

// Two checks of every call of the API, and of much else.
Object.assign(modules.load("llimits"), {
  lua_assert: () => {},
  api_check: () => {},
});

// fengari reads these from the environment, which would need a permission.
modules.replace("luaconf", {
  LUAI_MAXSTACK: 1_000_000,
  LUA_COMPAT_FLOATSTRING: true,
  LUA_IDSIZE: 59,
  LUA_MAXINTEGER: 2147483647,
  LUA_MININTEGER: -2147483648,
  LUAL_BUFFERSIZE: 8192,
  ldexp: unused,
  lua_getlocaledecpoint: unused,
  lua_integer2str: numberToText,
  lua_number2str: numberToText,
  lua_numbertointeger: unused,
});

const defs = modules.load("defs");
const tags = defs.constant_types;
tags.LUA_TNUMINT = tags.LUA_TNUMFLT;
tags.LUA_TLNGSTR = tags.LUA_TSHRSTR;

modules.replace("lstring", {
  luaS_bless: (_: LuaState, bytes: Uint8Array) => latin1FromBytes(bytes),
  luaS_eqlngstr: (left: string, right: string) => left === right,
  luaS_hash: unused,
  luaS_hashlongstr: unused,
  // Called with `new` in one place, whose result is put right in state.ts.
  luaS_new: function (_: LuaState, bytes: Uint8Array) {
    return latin1FromBytes(bytes);
  },
  luaS_newliteral: (_: LuaState, text: string) => text,
  TString: class {},
});

/** Replaced by table.ts. */
export const ltable: Exports = modules.replace("ltable", { Table: class {} });
/** Replaced by vm.ts. */
export const lvm: Exports = modules.replace("lvm", {});
/** Its compiler of Lua 5.3 is not used. */
modules.replace("llex", { LUA_ENV: defs.to_luastring("_ENV") });
modules.replace("lparser", { Dyndata: class {} });
modules.replace("lundump", {});
modules.replace("ldump", {});

function unused(): never {
  throw new Error("this part of fengari is not in use");
}

/** The functions of fengari's API that are in use. None of them takes or returns a string. */
export const lapi: Lapi = modules.load("lapi");
export const lstate: Lstate = modules.load("lstate");
export const ldo: Ldo = modules.load("ldo");
/** The errors of the interpreter; most are replaced by errors.ts. */
export const ldebug: Exports & { luaG_errormsg(state: LuaState): never } =
  modules.load("ldebug");
/** Metamethods. */
const ltm = modules.load("ltm");

const lobject = modules.load("lobject");
export const TaggedValue: new (type: number, value: unknown) => TValue =
  lobject.TValue;
/** The number of each metamethod, as in `GlobalState.tmname`. */
export const Metamethod: {
  readonly [name in MetamethodName]: number;
} = Object.fromEntries(
  ([
    "INDEX",
    "NEWINDEX",
    "EQ",
    "ADD",
    "SUB",
    "MUL",
    "MOD",
    "POW",
    "DIV",
  ] as const)
    .concat(["UNM", "LEN", "LT", "LE", "CONCAT", "CALL"] as never)
    .map((name) => [name, ltm.TMS[`TM_${name}`]]),
) as never;
type MetamethodName =
  | ("INDEX" | "NEWINDEX" | "EQ" | "ADD" | "SUB" | "MUL" | "MOD" | "POW")
  | ("DIV" | "UNM" | "LEN" | "LT" | "LE" | "CONCAT" | "CALL");

/** A function in TypeScript with upvalues. */
export const CClosure: new (
  state: LuaState,
  run: LuaFunction,
  count: number,
) => { readonly f: LuaFunction; readonly upvalue: TValue[] } = lobject.CClosure;
/** The result of a look-up that finds nothing; never written. */
export const NIL: TValue = lobject.luaO_nilobject;

Object.assign(lobject.TValue.prototype, {
  setsvalue(this: TValue, value: string) {
    this.type = LUA_TSTRING;
    this.value = value;
  },
});
