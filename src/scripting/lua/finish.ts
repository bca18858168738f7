/** Finishes instructions whose metamethod or function yielded; and fengari's view of the interpreter. */

import { concatenate } from "./concatenate.ts";
import { isFalse } from "./errors.ts";
import { CIST_LEQ, type LuaState, lvm } from "./fengari.ts";
import { fillSlots } from "./frames.ts";
import { getTable } from "./metamethods.ts";
import { type LuaClosure, WORDS } from "./proto.ts";
import { execute, Op } from "./vm.ts";

/** The result of what yielded is on top of the stack. */
function finishInstruction(state: LuaState): void {
  const { stack, ci } = state;
  const { code } = (ci.func.value as LuaClosure).p;
  const at = ci.l_savedpc - WORDS;
  const target = ci.l_base + code[at + 1];
  const op = code[at];
  switch (op) {
    case Op.GetGlobal:
    case Op.GetTable:
    case Op.GetField:
    case Op.Self:
    case Op.Add:
    case Op.Sub:
    case Op.Mul:
    case Op.Div:
    case Op.Mod:
    case Op.Pow:
    case Op.Minus:
    case Op.Length: {
      const result = stack[state.top - 1];
      stack[target].type = result.type;
      stack[target].value = result.value;
      break;
    }
    case Op.JumpEqual:
    case Op.JumpNotEqual:
    case Op.JumpLess:
    case Op.JumpNotLess:
    case Op.JumpLessOrEqual:
    case Op.JumpNotLessOrEqual:
      finishJump(state, op, code[at + 3]);
      break;
    case Op.Concat:
      finishConcat(state, target, ci.l_base + code[at + 2]);
      return;
    case Op.Call:
      // All its results, up to the top, are for the next instruction.
      if (code[at + 3] === 0) return fillSlots(stack, ci.l_base, ci.top);
      break;
    case Op.TailCall:
      return;
  }
  fillSlots(stack, ci.l_base, ci.top);
  state.top = ci.top;
}

function finishJump(state: LuaState, op: number, destination: number): void {
  const { ci } = state;
  let result = !isFalse(state.stack[state.top - 1]);
  if (ci.callstatus & CIST_LEQ) {
    ci.callstatus &= ~CIST_LEQ;
    result = !result;
  }
  const isPositive = op === Op.JumpEqual || op === Op.JumpLess ||
    op === Op.JumpLessOrEqual;
  if (result === isPositive) ci.l_savedpc = destination;
}

/** The metamethod had been called with the two values below what is now on top. */
function finishConcat(state: LuaState, target: number, first: number): void {
  const { stack, ci } = state;
  const result = stack[state.top - 1];
  const joined = state.top - 3;
  stack[joined].type = result.type;
  stack[joined].value = result.value;
  fillSlots(stack, first, ci.top);
  concatenate(state, target, first, joined);
}

Object.assign(lvm, {
  luaV_execute: execute,
  luaV_finishOp: finishInstruction,
  luaV_gettable: getTable,
});
