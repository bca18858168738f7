/** Operations on operands that are not simply numbers, strings or tables. */

import { modulo, power } from "./arithmetic.ts";
import {
  isFalse,
  operandName,
  orderError,
  runError,
  typeError,
} from "./errors.ts";
import {
  CIST_LEQ,
  CIST_LUA,
  ldo,
  type LuaState,
  Metamethod,
  NIL,
  TaggedValue,
  type TValue,
} from "./fengari.ts";
import { announceText, isSameText } from "./meter.ts";
import { nanFrom, negated } from "../../base/nan.ts";
import { textToNumber } from "./number_text.ts";
import type { OperandName } from "./proto.ts";
import { type Table } from "./table.ts";
import { keyProblem, put, READ_ONLY, tagged, untagged } from "./tags.ts";

/** Type tags; as an enumeration of this file they are plain numbers. */
const enum Type {
  Number = 3,
  String = 4,
  Table = 5,
  Userdata = 7,
}

/** How long a chain of `__index` or `__newindex` may be. */
export const CHAIN_MAX = 100;
const FUNCTION = 6;

/** A metatable's field, or `undefined`; that there is none is remembered. */
export function fastMetamethod(
  state: LuaState,
  metatable: Table | null,
  number: number,
): TValue | undefined {
  if (metatable === null || metatable.flags & (1 << number)) return undefined;
  const found = metatable.getString(state.l_G.tmname[number]);
  if (found !== undefined) return tagged(found);
  metatable.flags |= 1 << number;
  return undefined;
}

export function metatableOf(state: LuaState, value: TValue): Table | null {
  if (value.type === Type.Table || value.type === Type.Userdata) {
    return (value.value as Table).metatable;
  }
  return (state.l_G.mt[value.type & 0x0f] as Table | undefined) ?? null;
}

function metamethodOf(
  state: LuaState,
  value: TValue,
  number: number,
): TValue {
  const metatable = metatableOf(state, value);
  return metatable === null
    ? NIL
    : tagged(metatable.getString(state.l_G.tmname[number]));
}

/** Calls `method(first, second)`, with one result left on the stack. */
function callWithResult(
  state: LuaState,
  method: TValue,
  first: TValue,
  second: TValue,
): TValue {
  const slot = push3(state, method, first, second);
  call(state, slot, 1);
  return state.stack[--state.top];
}

function push3(
  state: LuaState,
  method: TValue,
  first: TValue,
  second: TValue,
): number {
  const { stack } = state;
  const slot = state.top;
  stack[slot] = new TaggedValue(method.type, method.value);
  stack[slot + 1] = new TaggedValue(first.type, first.value);
  stack[slot + 2] = new TaggedValue(second.type, second.value);
  state.top = slot + 3;
  return slot;
}

function call(state: LuaState, slot: number, resultCount: number): void {
  if (state.ci.callstatus & CIST_LUA) ldo.luaD_call(state, slot, resultCount);
  else ldo.luaD_callnoyield(state, slot, resultCount);
}

/** `target = object[key]`. */
export function getTable(
  state: LuaState,
  object: TValue,
  key: TValue,
  target: number,
): void {
  const { stack } = state;
  let current = object;
  for (let links = 0; links < CHAIN_MAX; links++) {
    let method: TValue | undefined;
    if (current.type === Type.Table) {
      const table = current.value as Table;
      const found = table.get(untagged(key));
      if (found !== undefined) return put(stack[target], found);
      method = fastMetamethod(state, table.metatable, Metamethod.INDEX);
      if (method === undefined) return copy(NIL, stack[target]);
    } else {
      method = metamethodOf(state, current, Metamethod.INDEX);
      if (method.type === 0) {
        const name = current === object ? operandName(state, 2) : undefined;
        typeError(state, current, "index", name);
      }
    }
    if ((method.type & 0x0f) === FUNCTION) {
      const result = callWithResult(state, method, current, key);
      return copy(result, stack[target]);
    }
    current = method;
  }
  runError(state, "loop in gettable");
}

function copy(from: TValue, to: TValue): void {
  to.type = from.type;
  to.value = from.value;
}

/** `object[key] = value`. */
export function setTable(
  state: LuaState,
  object: TValue,
  key: TValue,
  value: TValue,
): void {
  let current = object;
  for (let links = 0; links < CHAIN_MAX; links++) {
    let method: TValue | undefined;
    if (current.type === Type.Table) {
      const table = current.value as Table;
      if (table.isReadOnly) runError(state, READ_ONLY);
      const problem = keyProblem(untagged(key));
      if (problem !== undefined) runError(state, problem);
      method = table.metatable === null || table.get(key.value) !== undefined
        ? undefined
        : fastMetamethod(state, table.metatable, Metamethod.NEWINDEX);
      if (method === undefined) {
        table.set(key.value, untagged(value));
        table.flags = 0;
        return;
      }
    } else {
      method = metamethodOf(state, current, Metamethod.NEWINDEX);
      if (method.type === 0) {
        const name = current === object ? operandName(state, 1) : undefined;
        typeError(state, current, "index", name);
      }
    }
    if ((method.type & 0x0f) === FUNCTION) {
      const slot = push3(state, method, current, key);
      state.stack[state.top++] = new TaggedValue(value.type, value.value);
      call(state, slot, 0);
      return;
    }
    current = method;
  }
  runError(state, "loop in settable");
}

/** The number that a value is or reads as, or `undefined`. */
export function toNumber(value: TValue): number | undefined {
  if (value.type === Type.Number) return value.value as number;
  return value.type === Type.String
    ? textToNumber(value.value as string)
    : undefined;
}

/** `target = left <operator> right`, the operator given by its metamethod. */
export function arithmetic(
  state: LuaState,
  left: TValue,
  right: TValue,
  target: TValue,
  method: number,
): void {
  const a = toNumber(left);
  const b = toNumber(right);
  if (a !== undefined && b !== undefined) {
    target.value = calculate(method, a, b);
    target.type = Type.Number;
    return;
  }
  const found = eitherMetamethod(state, left, right, method);
  if (found === undefined) {
    const isLeftWrong = a === undefined;
    const name = operandName(state, isLeftWrong ? 2 : 3);
    const wrong = isLeftWrong ? left : right;
    typeError(state, wrong, "perform arithmetic on", name);
  }
  copy(callWithResult(state, found, left, right), target);
}

function calculate(method: number, left: number, right: number): number {
  let result: number;
  switch (method) {
    case Metamethod.ADD:
      result = left + right;
      break;
    case Metamethod.SUB:
      result = left - right;
      break;
    case Metamethod.MUL:
      result = left * right;
      break;
    case Metamethod.DIV:
      result = left / right;
      break;
    case Metamethod.MOD:
      return modulo(left, right);
    case Metamethod.POW:
      return power(left, right);
    default:
      return negated(left);
  }
  return result === result ? result : nanFrom(left, right);
}

function eitherMetamethod(
  state: LuaState,
  left: TValue,
  right: TValue,
  number: number,
): TValue | undefined {
  const found = metamethodOf(state, left, number);
  if (found.type !== 0) return found;
  const other = metamethodOf(state, right, number);
  return other.type === 0 ? undefined : other;
}

/** `target = #value`. */
export function lengthOf(
  state: LuaState,
  value: TValue,
  target: TValue,
): void {
  if (value.type === Type.Table) put(target, (value.value as Table).length());
  else if (value.type === Type.String) {
    put(target, (value.value as string).length);
  } else {
    const method = metamethodOf(state, value, Metamethod.LEN);
    if (method.type === 0) {
      typeError(state, value, "get length of", operandName(state, 2));
    }
    copy(callWithResult(state, method, value, NIL), target);
  }
}

/** Whether two values are equal; without a state, raw. */
export function areEqual(
  state: LuaState | null,
  left: TValue,
  right: TValue,
): boolean {
  if (left.type !== right.type) return false;
  if (left.type === Type.String) {
    return isSameText(left.value as string, right.value as string);
  }
  if (left.type === 0 || left.value === right.value) return true;
  if (left.type !== Type.Table && left.type !== Type.Userdata) return false;
  if (state === null) return false;
  const method = sharedMetamethod(
    state,
    (left.value as Table).metatable,
    (right.value as Table).metatable,
    Metamethod.EQ,
  );
  if (method === undefined) return false;
  return !isFalse(callWithResult(state, method, left, right));
}

function sharedMetamethod(
  state: LuaState,
  left: Table | null,
  right: Table | null,
  number: number,
): TValue | undefined {
  const method = fastMetamethod(state, left, number);
  if (method === undefined || left === right) return method;
  const other = fastMetamethod(state, right, number);
  return other !== undefined && areEqual(null, method, other)
    ? method
    : undefined;
}

export function isLess(state: LuaState, left: TValue, right: TValue): boolean {
  if (left.type === right.type) {
    if (left.type === Type.Number || left.type === Type.String) {
      if (left.type === Type.String) announceTexts(left, right);
      return (left.value as number) < (right.value as number);
    }
    const result = compare(state, left, right, Metamethod.LT);
    if (result !== undefined) return result;
  }
  return orderError(state, left, right);
}

/** The metamethod that says which of two values is less. */
export function orderMethod(
  state: LuaState,
  left: TValue,
  right: TValue,
): TValue {
  const method = metamethodOf(state, left, Metamethod.LT);
  const isShared = left.type === right.type && method.type !== 0 &&
    areEqual(null, method, metamethodOf(state, right, Metamethod.LT));
  return isShared ? method : orderError(state, left, right);
}

export function isLessOrEqual(
  state: LuaState,
  left: TValue,
  right: TValue,
): boolean {
  if (left.type === right.type) {
    if (left.type === Type.Number || left.type === Type.String) {
      if (left.type === Type.String) announceTexts(left, right);
      return (left.value as number) <= (right.value as number);
    }
    const result = compare(state, left, right, Metamethod.LE);
    if (result !== undefined) return result;
    // For the case that the metamethod yields: see finish.ts.
    state.ci.callstatus |= CIST_LEQ;
    const inverse = compare(state, right, left, Metamethod.LT);
    state.ci.callstatus &= ~CIST_LEQ;
    if (inverse !== undefined) return !inverse;
  }
  return orderError(state, left, right);
}

function announceTexts(left: TValue, right: TValue): void {
  announceText(left.value as string);
  announceText(right.value as string);
}

/** Both must have the same metamethod. */
function compare(
  state: LuaState,
  left: TValue,
  right: TValue,
  number: number,
): boolean | undefined {
  const method = metamethodOf(state, left, number);
  if (method.type === 0) return undefined;
  if (!areEqual(null, method, metamethodOf(state, right, number))) {
    return undefined;
  }
  return !isFalse(callWithResult(state, method, left, right));
}

/** Joins two values that are not both text, in the place of the left one. */
export function concatenatePair(
  state: LuaState,
  left: TValue,
  right: TValue,
  nameOf: (isLeft: boolean) => OperandName | undefined,
): void {
  const method = eitherMetamethod(state, left, right, Metamethod.CONCAT);
  if (method === undefined) {
    const isLeft = left.type !== Type.String && left.type !== Type.Number;
    typeError(state, isLeft ? left : right, "concatenate", nameOf(isLeft));
  }
  copy(callWithResult(state, method, left, right), left);
}

/** The function that stands for calling a value that is none; its error names `name`. */
export function callMetamethod(
  state: LuaState,
  value: TValue,
  name: OperandName | undefined,
): TValue {
  const method = metamethodOf(state, value, Metamethod.CALL);
  if ((method.type & 0x0f) !== FUNCTION) typeError(state, value, "call", name);
  return method;
}
