/** Run-time errors with PUC Lua 5.1's texts, and where they happened. */

import { chunkId } from "./chunk_id.ts";
import {
  type CallInfo,
  CIST_LUA,
  ldebug,
  ldo,
  LUA_ERRRUN,
  LUA_TNIL,
  LUA_TSTRING,
  type LuaState,
  TaggedValue,
  type TValue,
} from "./fengari.ts";
import { latin1FromBytes } from "./latin1.ts";
import {
  type LuaClosure,
  type OperandName,
  type Proto,
  WORDS,
} from "./proto.ts";

const SOURCE_NAME_BYTES_MAX = 60;
const TYPE_NAMES = [
  ...["nil", "boolean", "userdata", "number", "string", "table", "function"],
  ...["userdata", "thread"],
];

/** The name that `type` gives for a tag. */
export function typeName(type: number): string {
  return type < 0 ? "no value" : TYPE_NAMES[type & 0x0f];
}

/** Pushes a string. */
export function pushText(state: LuaState, text: string): void {
  state.stack[state.top++] = new TaggedValue(LUA_TSTRING, text);
}

/** Raises an error with the current place before the message. */
export function runError(state: LuaState, message: string): never {
  pushText(state, where(state, 0) + message);
  return ldebug.luaG_errormsg(state);
}

/** `user_script:3: ` of a function written in Lua. */
function whereIn(ci: CallInfo, instructionsBack = 1): string {
  const proto = protoOf(ci);
  const name = chunkId(proto.chunkName, SOURCE_NAME_BYTES_MAX);
  return `${name}:${currentLine(ci, instructionsBack)}: `;
}

function protoOf(ci: CallInfo): Proto {
  return (ci.func.value as LuaClosure).p;
}

function currentLine(ci: CallInfo, instructionsBack = 1): number {
  const { lines } = protoOf(ci);
  return lines[Math.max(0, ci.l_savedpc / WORDS - instructionsBack)];
}

/**
 * The function at a level of the call stack, if it is written in Lua: 0 is the running
 * one, 1 the one that called it. Tail calls count, but leave nothing to be found.
 */
function luaFrameAt(state: LuaState, level: number): CallInfo | undefined {
  let { ci } = state;
  for (; level > 0 && ci !== state.base_ci; ci = ci.previous) {
    level--;
    if (ci.callstatus & CIST_LUA) level -= ci.tailCalls;
  }
  return level === 0 && ci.callstatus & CIST_LUA ? ci : undefined;
}

/** `user_script:3: ` of the function at a level, or nothing. */
export function where(state: LuaState, level: number): string {
  const ci = luaFrameAt(state, level);
  return ci === undefined ? "" : whereIn(ci);
}

/** The chunk and line of the function at a level, if it is written in Lua. */
export function sourceAt(
  state: LuaState,
  level: number,
): { chunkName: string; line: number } | undefined {
  const ci = luaFrameAt(state, level);
  return ci && { chunkName: protoOf(ci).chunkName, line: currentLine(ci) };
}

/** Raises an error from a library function, with the place of its caller. */
export function libraryError(state: LuaState, message: string): never {
  pushText(state, where(state, 1) + message);
  return ldebug.luaG_errormsg(state);
}

/** `bad argument #1 to 'insert' (…)`. */
export function argumentError(
  state: LuaState,
  argument: number,
  problem: string,
): never {
  const name = calledName(state);
  if (name?.[0] === "method") {
    argument--;
    if (argument === 0) {
      libraryError(state, `calling '${name[1]}' on bad self (${problem})`);
    }
  }
  return libraryError(
    state,
    `bad argument #${argument} to '${name?.[1] ?? "?"}' (${problem})`,
  );
}

/** `number expected, got nil`. */
export function argumentTypeError(
  state: LuaState,
  argument: number,
  expected: string,
): never {
  const index = state.ci.funcOff + argument;
  const type = index < state.top ? state.stack[index].type : -1;
  return argumentError(
    state,
    argument,
    `${expected} expected, got ${typeName(type)}`,
  );
}

/** The name by which the caller knows the running function. */
function calledName(state: LuaState): OperandName | undefined {
  const caller = state.ci.previous;
  if (caller === null || !(caller.callstatus & CIST_LUA)) return undefined;
  return protoOf(caller).operandNames.get(caller.l_savedpc - WORDS);
}

/** The name of an operand of the instruction that is being run. */
export function operandName(
  state: LuaState,
  operand: number,
): OperandName | undefined {
  const { ci } = state;
  if (!(ci.callstatus & CIST_LUA)) return undefined;
  return protoOf(ci).operandNames.get(ci.l_savedpc - WORDS + operand);
}

/** `attempt to index global 'x' (a nil value)`. */
export function typeError(
  state: LuaState,
  value: TValue,
  action: string,
  name: OperandName | undefined,
): never {
  const type = typeName(value.type);
  return runError(
    state,
    name === undefined
      ? `attempt to ${action} a ${type} value`
      : `attempt to ${action} ${name[0]} '${name[1]}' (a ${type} value)`,
  );
}

export function orderError(
  state: LuaState,
  left: TValue,
  right: TValue,
): never {
  const leftType = typeName(left.type);
  const rightType = typeName(right.type);
  // PUC Lua compares the third letters, which is enough.
  return runError(
    state,
    leftType.charAt(2) === rightType.charAt(2)
      ? `attempt to compare two ${leftType} values`
      : `attempt to compare ${leftType} with ${rightType}`,
  );
}

/** Raises an error that nothing in the script can catch. */
export function killScript(state: LuaState, message: string): never {
  state.l_G.control.isKilled = true;
  let { ci } = state;
  // Between two instructions the place is that of the one to come.
  const instructionsBack = ci.callstatus & CIST_LUA ? 0 : 1;
  while (ci !== state.base_ci && !(ci.callstatus & CIST_LUA)) ci = ci.previous;
  const place = ci === state.base_ci ? "" : whereIn(ci, instructionsBack);
  pushText(state, place + message);
  return ldo.luaD_throw(state, LUA_ERRRUN);
}

/** Passes on the error on top of the stack when nothing may catch it. */
export function passOnKill(state: LuaState): void {
  if (state.l_G.control.isKilled) ldo.luaD_throw(state, LUA_ERRRUN);
}

Object.assign(ldebug, {
  luaG_runerror: (state: LuaState, message: Uint8Array) => {
    const text = latin1FromBytes(message);
    // The one message of fengari's that Lua 5.1 words differently.
    return runError(state, text.replace("JS stack", "C stack"));
  },
  luaG_typeerror: (state: LuaState, value: TValue, action: Uint8Array) =>
    typeError(state, value, latin1FromBytes(action), undefined),
});

/** Whether a value counts as false. */
export function isFalse(value: TValue): boolean {
  return value.type === LUA_TNIL || value.value === false;
}
