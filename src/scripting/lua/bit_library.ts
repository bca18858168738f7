/** `bit`: Mike Pall's BitOp, on 32-bit integers. */

import {
  argument,
  argumentCount,
  isNone,
  type Members,
  result,
} from "./arguments.ts";
import { argumentTypeError } from "./errors.ts";
import type { LuaState } from "./fengari.ts";
import { toNumber } from "./metamethods.ts";

/** Adding it moves the integer part of a number to the low bits of its mantissa. */
const BIAS = 2 ** 52 + 2 ** 51;
const double = new DataView(new ArrayBuffer(8));

/** A number rounded to an integer, modulo 2^32, as BitOp does it. */
export function toBits(value: number): number {
  if ((value | 0) === value) return value | 0;
  double.setFloat64(0, value + BIAS);
  return double.getInt32(4);
}

function bits(state: LuaState, index: number): number {
  const value = toNumber(argument(state, index));
  return value === undefined
    ? argumentTypeError(state, index, "number")
    : toBits(value);
}

function all(combine: (left: number, right: number) => number) {
  return (state: LuaState): number => {
    let value = bits(state, 1);
    for (let index = argumentCount(state); index > 1; index--) {
      value = combine(value, bits(state, index));
    }
    return result(state, value);
  };
}

function shift(combine: (value: number, count: number) => number) {
  return (state: LuaState): number => {
    const value = bits(state, 1);
    return result(state, combine(value, bits(state, 2) & 31) | 0);
  };
}

function one(calculate: (value: number) => number) {
  return (state: LuaState): number => result(state, calculate(bits(state, 1)));
}

function tohex(state: LuaState): number {
  const value = bits(state, 1);
  const wanted = isNone(state, 2) ? 8 : bits(state, 2);
  const text = (value >>> 0).toString(16).padStart(8, "0");
  const count = Math.min(8, Math.abs(wanted));
  const digits = text.slice(8 - count);
  return result(state, wanted < 0 ? digits.toUpperCase() : digits);
}

export const BIT: Members = {
  tohex,
  tobit: one((value) => value),
  bnot: one((value) => ~value),
  bswap: one((value) =>
    (value >>> 24) | ((value >>> 8) & 0xff00) | ((value & 0xff00) << 8) |
    (value << 24)
  ),
  band: all((left, right) => left & right),
  bor: all((left, right) => left | right),
  bxor: all((left, right) => left ^ right),
  lshift: shift((value, count) => value << count),
  rshift: shift((value, count) => value >>> count),
  arshift: shift((value, count) => value >> count),
  rol: shift((value, count) => (value << count) | (value >>> (32 - count))),
  ror: shift((value, count) => (value >>> count) | (value << (32 - count))),
};
