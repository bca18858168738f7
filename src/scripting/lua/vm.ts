/**
 * The interpreter of the code that generator.ts makes, in place of fengari's.
 * It runs on fengari's stack and activations, so calls, errors and yields are
 * fengari's.
 */

import { modulo, power } from "./arithmetic.ts";
import { concatenate } from "./concatenate.ts";
import { isFalse } from "./errors.ts";
import {
  CIST_FRESH,
  type LuaState,
  Metamethod,
  TaggedValue,
} from "./fengari.ts";
import {
  callFunction,
  enterLua,
  fillSlots,
  leave,
  renewSlots,
} from "./frames.ts";
import {
  callIterator,
  getVararg,
  globalsOf,
  insertCallable,
  makeArgTable,
  makeClosure,
  prepareEntry,
  prepareFor,
  setList,
  tailCall,
} from "./instructions.ts";
import { checkInterrupt } from "./interrupt.ts";
import {
  areEqual,
  arithmetic,
  getTable,
  isLess,
  isLessOrEqual,
  lengthOf,
  setTable,
} from "./metamethods.ts";
import { isSameText, meter } from "./meter.ts";
import { nanFrom, negated } from "../../base/nan.ts";
import { LuaClosure } from "./proto.ts";
import { Table } from "./table.ts";
import { put, untagged } from "./tags.ts";

/**
 * Operations of the interpreter. `R[x]` is a register, `K[x]` a constant, and
 * `RK[x]` a register, or the constant ~x when x is negative. `pc` counts words.
 * In the file that declares them they are plain numbers, and the `switch` is a jump.
 */
export const enum Op {
  /** R[a] = R[b] */
  Move = 0,
  /** R[a] = K[b] */
  LoadK = 1,
  /** R[a] … R[b] = nil */
  LoadNil = 2,
  /** R[a] = b ≠ 0 */
  LoadBool = 3,
  GetUpvalue = 4,
  /** Upvalue[b] = RK[a] */
  SetUpvalue = 5,
  /** R[a] = globals[K[b]] */
  GetGlobal = 6,
  /** globals[K[b]] = RK[a] */
  SetGlobal = 7,
  /** R[a] = R[b][RK[c]] */
  GetTable = 8,
  /** R[a] = R[b][K[c]], a string */
  GetField = 9,
  /** R[a][RK[b]] = RK[c] */
  SetTable = 10,
  /** R[a][K[b]] = RK[c], b a string */
  SetField = 11,
  /** R[a] = {}, with room for b in the list and c others */
  NewTable = 12,
  /** R[a + 1] = R[b]; R[a] = R[b][K[c]] */
  Self = 13,
  /** R[a] = RK[b] + RK[c], and so on */
  Add = 14,
  Sub = 15,
  Mul = 16,
  Div = 17,
  Mod = 18,
  Pow = 19,
  /** R[a] = -RK[b] */
  Minus = 20,
  Not = 21,
  Length = 22,
  /** R[a] = R[b] .. … .. R[c] */
  Concat = 23,
  /** pc = c */
  Jump = 24,
  /** The same, backward. */
  Loop = 25,
  /** if RK[a] == RK[b] then pc = c, and so on */
  JumpEqual = 26,
  JumpNotEqual = 27,
  JumpLess = 28,
  JumpNotLess = 29,
  JumpLessOrEqual = 30,
  JumpNotLessOrEqual = 31,
  /** if R[a] then pc = c */
  JumpTrue = 32,
  JumpFalse = 33,
  /** R[a], … = R[a](R[a + 1], …): b - 1 arguments (0: up to the top), c - 1 results (0: all) */
  Call = 34,
  TailCall = 35,
  /** return R[a], …: b - 1 values (0: up to the top) */
  Return = 36,
  /** Checks R[a], R[a + 1], R[a + 2], subtracts the step and jumps to c. */
  ForPrepare = 37,
  /** Steps; if not beyond the limit then R[a + 3] = R[a], pc = c */
  ForLoop = 38,
  /** R[a + 3], … = R[a](R[a + 1], R[a + 2]): c results */
  ForCall = 39,
  /** if R[a + 3] ~= nil then R[a + 2] = R[a + 3], pc = c */
  ForTest = 40,
  /** R[a][c], R[a][c + 1], … = R[a + 1], …: b values (0: up to the top) */
  SetList = 41,
  /** R[a] = closure of function b */
  Closure = 42,
  /** R[a], … = ...: b - 1 values (0: all) */
  Vararg = 43,
  /** R[a] = the table of the extra arguments */
  ArgTable = 44,
  /** Gives the variables in R[a] … R[b - 1] new slots. */
  Close = 45,
}

/** Type tags, for the same reason. */
const enum Type {
  Nil = 0,
  Boolean = 1,
  Number = 3,
  String = 4,
  Table = 5,
  Function = 6,
}

/** `WORDS`, likewise. */
const enum Size {
  Words = 4,
}

/** Runs the current function, and those it calls, until it returns. */
export function execute(state: LuaState): void {
  const { stack } = state;
  let { ci } = state;
  ci.callstatus |= CIST_FRESH;
  if (ci.l_savedpc === 0) {
    prepareEntry(state, ci);
    if (--meter.steps <= 0) checkInterrupt(state);
  }
  entering: for (;;) {
    const closure = ci.func.value as LuaClosure;
    const { code, k } = closure.p;
    const base = ci.l_base;
    let pc = ci.l_savedpc;
    for (;;) {
      const at = pc;
      const a = base + code[at + 1];
      pc += Size.Words;
      switch (code[at]) {
        case Op.Move: {
          const from = stack[base + code[at + 2]];
          const to = stack[a];
          to.type = from.type;
          to.value = from.value;
          continue;
        }
        case Op.LoadK: {
          const from = k[code[at + 2]];
          const to = stack[a];
          to.type = from.type;
          to.value = from.value;
          continue;
        }
        case Op.LoadNil:
          for (let slot = a; slot <= base + code[at + 2]; slot++) {
            stack[slot].type = 0;
            stack[slot].value = null;
          }
          continue;
        case Op.LoadBool:
          stack[a].type = Type.Boolean;
          stack[a].value = code[at + 2] !== 0;
          continue;
        case Op.GetUpvalue: {
          const from = closure.upvals[code[at + 2]];
          const to = stack[a];
          to.type = from.type;
          to.value = from.value;
          continue;
        }
        case Op.SetUpvalue: {
          const b = code[at + 1];
          const from = b < 0 ? k[~b] : stack[a];
          const to = closure.upvals[code[at + 2]];
          to.type = from.type;
          to.value = from.value;
          continue;
        }
        case Op.GetGlobal: {
          const key = k[code[at + 2]];
          const found = closure.env.getString(key.value as string);
          if (found !== undefined) {
            put(stack[a], found);
            continue;
          }
          ci.l_savedpc = pc;
          getTable(state, globalsOf(closure), key, a);
          continue;
        }
        case Op.SetGlobal: {
          const b = code[at + 1];
          ci.l_savedpc = pc;
          setTable(
            state,
            globalsOf(closure),
            k[code[at + 2]],
            b < 0 ? k[~b] : stack[a],
          );
          continue;
        }
        case Op.GetTable: {
          const object = stack[base + code[at + 2]];
          const c = code[at + 3];
          const key = c < 0 ? k[~c] : stack[base + c];
          if (object.type === Type.Table) {
            const found = (object.value as Table).get(untagged(key));
            if (
              found !== undefined || (object.value as Table).metatable === null
            ) {
              put(stack[a], found);
              continue;
            }
          }
          ci.l_savedpc = pc;
          getTable(state, object, key, a);
          continue;
        }
        case Op.GetField: {
          const object = stack[base + code[at + 2]];
          const key = k[code[at + 3]];
          if (object.type === Type.Table) {
            const found = (object.value as Table).getString(
              key.value as string,
            );
            if (
              found !== undefined || (object.value as Table).metatable === null
            ) {
              put(stack[a], found);
              continue;
            }
          }
          ci.l_savedpc = pc;
          getTable(state, object, key, a);
          continue;
        }
        case Op.SetTable: {
          const object = stack[a];
          const b = code[at + 2];
          const c = code[at + 3];
          const key = b < 0 ? k[~b] : stack[base + b];
          const value = c < 0 ? k[~c] : stack[base + c];
          // The table may have to grow, and there may be no memory for that.
          ci.l_savedpc = pc;
          if (
            object.type === Type.Table && key.type === Type.Number &&
            (object.value as Table).setOwnNumber(
              key.value as number,
              untagged(value),
            )
          ) continue;
          setTable(state, object, key, value);
          continue;
        }
        case Op.SetField: {
          const object = stack[a];
          const key = k[code[at + 2]];
          const c = code[at + 3];
          const value = c < 0 ? k[~c] : stack[base + c];
          if (
            object.type === Type.Table &&
            (object.value as Table).setOwnString(
              key.value as string,
              untagged(value),
            )
          ) continue;
          ci.l_savedpc = pc;
          setTable(state, object, key, value);
          continue;
        }
        case Op.NewTable: {
          const table = new Table();
          if (code[at + 2] + code[at + 3] > 0) {
            table.presize(code[at + 2], code[at + 3]);
          }
          stack[a].type = Type.Table;
          stack[a].value = table;
          continue;
        }
        case Op.Self: {
          const object = stack[base + code[at + 2]];
          const to = stack[a + 1];
          to.type = object.type;
          to.value = object.value;
          ci.l_savedpc = pc;
          getTable(state, to, k[code[at + 3]], a);
          continue;
        }
        case Op.Add: {
          const b = code[at + 2];
          const c = code[at + 3];
          const x = b < 0 ? k[~b] : stack[base + b];
          const y = c < 0 ? k[~c] : stack[base + c];
          const to = stack[a];
          if (x.type === Type.Number && y.type === Type.Number) {
            const v = (x.value as number) + (y.value as number);
            to.value = v === v
              ? v
              : nanFrom(x.value as number, y.value as number);
            to.type = Type.Number;
            continue;
          }
          ci.l_savedpc = pc;
          arithmetic(state, x, y, to, Metamethod.ADD);
          continue;
        }
        case Op.Sub: {
          const b = code[at + 2];
          const c = code[at + 3];
          const x = b < 0 ? k[~b] : stack[base + b];
          const y = c < 0 ? k[~c] : stack[base + c];
          const to = stack[a];
          if (x.type === Type.Number && y.type === Type.Number) {
            const v = (x.value as number) - (y.value as number);
            to.value = v === v
              ? v
              : nanFrom(x.value as number, y.value as number);
            to.type = Type.Number;
            continue;
          }
          ci.l_savedpc = pc;
          arithmetic(state, x, y, to, Metamethod.SUB);
          continue;
        }
        case Op.Mul: {
          const b = code[at + 2];
          const c = code[at + 3];
          const x = b < 0 ? k[~b] : stack[base + b];
          const y = c < 0 ? k[~c] : stack[base + c];
          const to = stack[a];
          if (x.type === Type.Number && y.type === Type.Number) {
            const v = (x.value as number) * (y.value as number);
            to.value = v === v
              ? v
              : nanFrom(x.value as number, y.value as number);
            to.type = Type.Number;
            continue;
          }
          ci.l_savedpc = pc;
          arithmetic(state, x, y, to, Metamethod.MUL);
          continue;
        }
        case Op.Div: {
          const b = code[at + 2];
          const c = code[at + 3];
          const x = b < 0 ? k[~b] : stack[base + b];
          const y = c < 0 ? k[~c] : stack[base + c];
          const to = stack[a];
          if (x.type === Type.Number && y.type === Type.Number) {
            const v = (x.value as number) / (y.value as number);
            to.value = v === v
              ? v
              : nanFrom(x.value as number, y.value as number);
            to.type = Type.Number;
            continue;
          }
          ci.l_savedpc = pc;
          arithmetic(state, x, y, to, Metamethod.DIV);
          continue;
        }
        case Op.Mod:
        case Op.Pow: {
          const b = code[at + 2];
          const c = code[at + 3];
          const x = b < 0 ? k[~b] : stack[base + b];
          const y = c < 0 ? k[~c] : stack[base + c];
          const isModulo = code[at] === Op.Mod;
          const to = stack[a];
          if (x.type === Type.Number && y.type === Type.Number) {
            to.value = isModulo
              ? modulo(x.value as number, y.value as number)
              : power(x.value as number, y.value as number);
            to.type = Type.Number;
            continue;
          }
          ci.l_savedpc = pc;
          arithmetic(
            state,
            x,
            y,
            to,
            isModulo ? Metamethod.MOD : Metamethod.POW,
          );
          continue;
        }
        case Op.Minus: {
          const x = stack[base + code[at + 2]];
          if (x.type === Type.Number) {
            stack[a].value = negated(x.value as number);
            stack[a].type = Type.Number;
            continue;
          }
          ci.l_savedpc = pc;
          arithmetic(state, x, x, stack[a], Metamethod.UNM);
          continue;
        }
        case Op.Not:
          stack[a].value = isFalse(stack[base + code[at + 2]]);
          stack[a].type = Type.Boolean;
          continue;
        case Op.Length:
          ci.l_savedpc = pc;
          lengthOf(state, stack[base + code[at + 2]], stack[a]);
          continue;
        case Op.Concat:
          ci.l_savedpc = pc;
          concatenate(state, a, base + code[at + 2], base + code[at + 3]);
          continue;
        case Op.Jump:
          pc = code[at + 3];
          continue;
        case Op.Loop:
          pc = code[at + 3];
          if ((meter.steps -= at + Size.Words - pc) <= 0) {
            ci.l_savedpc = pc;
            checkInterrupt(state);
          }
          continue;
        case Op.JumpEqual:
        case Op.JumpNotEqual: {
          const b = code[at + 1];
          const c = code[at + 2];
          const x = b < 0 ? k[~b] : stack[a];
          const y = c < 0 ? k[~c] : stack[base + c];
          let result: boolean;
          if (x.type !== y.type) result = false;
          else if (x.type === Type.Table || x.type === 0) {
            ci.l_savedpc = pc;
            result = areEqual(state, x, y);
          } else if (x.type === Type.String) {
            result = isSameText(x.value as string, y.value as string);
          } else result = x.value === y.value;
          if (result === (code[at] === Op.JumpEqual)) pc = code[at + 3];
          continue;
        }
        case Op.JumpLess:
        case Op.JumpNotLess: {
          const b = code[at + 1];
          const c = code[at + 2];
          const x = b < 0 ? k[~b] : stack[a];
          const y = c < 0 ? k[~c] : stack[base + c];
          let result: boolean;
          if (x.type === Type.Number && y.type === Type.Number) {
            result = (x.value as number) < (y.value as number);
          } else {
            ci.l_savedpc = pc;
            result = isLess(state, x, y);
          }
          if (result === (code[at] === Op.JumpLess)) pc = code[at + 3];
          continue;
        }
        case Op.JumpLessOrEqual:
        case Op.JumpNotLessOrEqual: {
          const b = code[at + 1];
          const c = code[at + 2];
          const x = b < 0 ? k[~b] : stack[a];
          const y = c < 0 ? k[~c] : stack[base + c];
          let result: boolean;
          if (x.type === Type.Number && y.type === Type.Number) {
            result = (x.value as number) <= (y.value as number);
          } else {
            ci.l_savedpc = pc;
            result = isLessOrEqual(state, x, y);
          }
          if (result === (code[at] === Op.JumpLessOrEqual)) pc = code[at + 3];
          continue;
        }
        case Op.JumpTrue: {
          const x = stack[a];
          if (x.type > Type.Boolean || x.value === true) {
            pc = code[at + 3];
          }
          continue;
        }
        case Op.JumpFalse: {
          const x = stack[a];
          if (x.type === Type.Nil || x.value === false) {
            pc = code[at + 3];
          }
          continue;
        }
        case Op.Call: {
          const b = code[at + 2];
          if (b !== 0) state.top = a + b;
          ci.l_savedpc = pc;
          const called = stack[a].type;
          if ((called & 0x0f) !== Type.Function) insertCallable(state, a);
          if (stack[a].type === Type.Function) {
            ci = enterLua(state, a, code[at + 3] - 1);
            if (meter.steps <= 0) checkInterrupt(state);
            continue entering;
          }
          callFunction(state, a, code[at + 3] - 1);
          // With all results wanted, the next instruction needs them where they are.
          if (meter.steps <= 0 && code[at + 3] !== 0) checkInterrupt(state);
          continue;
        }
        case Op.TailCall: {
          const b = code[at + 2];
          if (b !== 0) state.top = a + b;
          ci.l_savedpc = pc;
          if ((stack[a].type & 0x0f) !== Type.Function) {
            insertCallable(state, a);
          }
          if (stack[a].type === Type.Function) {
            renewSlots(stack, base, closure.p.captured);
            ci = tailCall(state, ci, a);
            if (meter.steps <= 0) checkInterrupt(state);
            continue entering;
          }
          callFunction(state, a, -1);
          continue;
        }
        case Op.Return: {
          const b = code[at + 2];
          const count = b === 0 ? state.top - a : b - 1;
          const { captured } = closure.p;
          if (captured.length > 0) renewSlots(stack, base, captured);
          const isFresh = (ci.callstatus & CIST_FRESH) !== 0;
          const { funcOff, nresults } = ci;
          ci = state.ci = ci.previous;
          leave(state, ci, a, funcOff, count, nresults);
          if (!isFresh) continue entering;
          if (nresults >= 0) state.top = funcOff + nresults;
          return;
        }
        case Op.ForPrepare:
          ci.l_savedpc = pc;
          prepareFor(state, a);
          pc = code[at + 3];
          continue;
        case Op.ForLoop: {
          const step = stack[a + 2].value as number;
          const index = (stack[a].value as number) + step;
          const limit = stack[a + 1].value as number;
          if (step > 0 ? index <= limit : limit <= index) {
            pc = code[at + 3];
            stack[a].value = index;
            const variable = stack[a + 3];
            variable.type = Type.Number;
            variable.value = index;
            if ((meter.steps -= at + Size.Words - pc) <= 0) {
              ci.l_savedpc = pc;
              checkInterrupt(state);
            }
          }
          continue;
        }
        case Op.ForCall: {
          ci.l_savedpc = pc;
          if (callIterator(state, a, code[at + 3])) {
            ci = state.ci;
            continue entering;
          }
          continue;
        }
        case Op.ForTest: {
          const first = stack[a + 3];
          if (first.type === 0) continue;
          stack[a + 2].type = first.type;
          stack[a + 2].value = first.value;
          pc = code[at + 3];
          if ((meter.steps -= at + Size.Words - pc) <= 0) {
            ci.l_savedpc = pc;
            checkInterrupt(state);
          }
          continue;
        }
        case Op.SetList: {
          const b = code[at + 2];
          const count = b === 0 ? state.top - a - 1 : b;
          setList(stack, a, count, code[at + 3]);
          // A call that kept all its results may have deleted the registers above them.
          if (b === 0) fillSlots(stack, state.top, ci.top);
          state.top = ci.top;
          continue;
        }
        case Op.Closure:
          makeClosure(stack, closure, base, code[at + 2], a);
          continue;
        case Op.Vararg:
          getVararg(state, ci, a, code[at + 2] - 1);
          continue;
        case Op.ArgTable:
          makeArgTable(stack, ci, a);
          continue;
        case Op.Close: {
          for (let slot = a; slot < base + code[at + 2]; slot++) {
            stack[slot] = new TaggedValue(0, null);
          }
          continue;
        }
      }
    }
  }
}
