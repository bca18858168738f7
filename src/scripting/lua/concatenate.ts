/** The operator `..` on a row of values. */

import { itemNameKey } from "./code_buffer.ts";
import { runError } from "./errors.ts";
import { type LuaState, type TValue } from "./fengari.ts";
import { fillSlots } from "./frames.ts";
import { concatenatePair } from "./metamethods.ts";
import { numberToText } from "./number_text.ts";
import { type LuaClosure, type OperandName, WORDS } from "./proto.ts";

/** Type tags; as an enumeration of this file they are plain numbers. */
const enum Type {
  Number = 3,
  String = 4,
}

/** Redis's limit on the length of a string, which V8's is a little above. */
export const STRING_BYTES_MAX = 512 * 1024 * 1024 - 64;

/** The text that a string or number stands for, or `undefined`. */
export function textOf(value: TValue): string | undefined {
  if (value.type === Type.String) return value.value as string;
  return value.type === Type.Number
    ? numberToText(value.value as number)
    : undefined;
}

/** `stack[target] = stack[first] .. … .. stack[last]`, in a function in Lua. */
export function concatenate(
  state: LuaState,
  target: number,
  first: number,
  last: number,
): void {
  const { stack } = state;
  let text = "";
  let slot = first;
  for (; slot <= last; slot++) {
    const value = stack[slot];
    if (value.type === Type.String) {
      const next = value.value as string;
      if (text.length + next.length > STRING_BYTES_MAX) tooLong(state);
      text += next;
    } else if (value.type === Type.Number) {
      text += numberToText(value.value as number);
    } else break;
  }
  if (slot > last) {
    stack[target].type = Type.String;
    stack[target].value = text;
    return;
  }
  state.top = last + 1;
  concatenateTop(state, last - first + 1);
  const result = stack[first];
  stack[target].type = result.type;
  stack[target].value = result.value;
  const { top } = state.ci;
  fillSlots(stack, state.top, top);
  state.top = top;
}

function tooLong(state: LuaState): never {
  return runError(state, "string length overflow");
}

/** Joins the `total` values on top of the stack into one, from the right. */
function concatenateTop(state: LuaState, total: number): void {
  const { stack } = state;
  for (; total > 1; total--) {
    const left = stack[state.top - 2];
    const right = stack[state.top - 1];
    const leftText = textOf(left);
    const rightText = leftText === undefined ? undefined : textOf(right);
    if (leftText === undefined || rightText === undefined) {
      concatenatePair(
        state,
        left,
        right,
        (isLeft) => itemName(state, state.top - (isLeft ? 2 : 1)),
      );
    } else {
      if (leftText.length + rightText.length > STRING_BYTES_MAX) {
        tooLong(state);
      }
      left.type = Type.String;
      left.value = leftText + rightText;
    }
    state.top--;
  }
}

/** The name, in errors, of the value in a slot of the running concatenation. */
function itemName(state: LuaState, slot: number): OperandName | undefined {
  const { ci } = state;
  const proto = (ci.func.value as LuaClosure).p;
  if (proto?.code === undefined) return undefined;
  const at = ci.l_savedpc - WORDS;
  const item = slot - ci.l_base - proto.code[at + 2];
  return proto.operandNames.get(itemNameKey(at / WORDS, item));
}
