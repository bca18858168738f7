/** `math`, with Redis's random numbers: the same ones in every run of a script. */

import {
  argumentCount,
  checkInt,
  checkNumber,
  type Members,
  pushNumber,
  result,
  results,
} from "./arguments.ts";
import { argumentError, libraryError } from "./errors.ts";
import { power } from "./arithmetic.ts";
import type { LuaState } from "./fengari.ts";
import { nanFrom, POSITIVE_NAN } from "../../base/nan.ts";
import { nextRandom, RANDOM_MAX, seedRandom } from "./random.ts";

const RADIANS_PER_DEGREE = Math.PI / 180;

/** A function of one number, with the sign that C gives to a NaN that it makes. */
function unary(calculate: (x: number) => number, nan?: number) {
  return (state: LuaState): number => {
    const x = checkNumber(state, 1);
    const value = calculate(x);
    return result(
      state,
      value === value ? value : x === x ? nan ?? nanFrom(x, x) : x,
    );
  };
}

function binary(calculate: (x: number, y: number) => number) {
  return (state: LuaState): number => {
    const x = checkNumber(state, 1);
    const y = checkNumber(state, 2);
    const value = calculate(x, y);
    return result(state, value === value ? value : nanFrom(x, y));
  };
}

function extreme(isBetter: (candidate: number, best: number) => boolean) {
  return (state: LuaState): number => {
    const count = argumentCount(state);
    let best = checkNumber(state, 1);
    for (let index = 2; index <= count; index++) {
      const candidate = checkNumber(state, index);
      if (isBetter(candidate, best)) best = candidate;
    }
    return result(state, best);
  };
}

const view = new DataView(new ArrayBuffer(8));

/** `value` is `fraction * 2 ** exponent`, 0.5 ≤ |fraction| < 1. */
function fractionAndExponent(value: number): [number, number] {
  if (value === 0 || !Number.isFinite(value)) return [value, 0];
  let shift = 0;
  view.setFloat64(0, value);
  if ((view.getUint16(0) & 0x7ff0) === 0) {
    shift = 54;
    view.setFloat64(0, value * 2 ** shift);
  }
  const high = view.getUint16(0);
  const exponent = ((high >> 4) & 0x7ff) - 1022;
  view.setUint16(0, (high & 0x800f) | (1022 << 4));
  return [view.getFloat64(0), exponent - shift];
}

function frexp(state: LuaState): number {
  return results(state, ...fractionAndExponent(checkNumber(state, 1)));
}

function ldexp(state: LuaState): number {
  let value = checkNumber(state, 1);
  let exponent = checkInt(state, 2);
  // In steps whose powers of two are numbers; the last may round, once.
  for (; exponent > 1000 && value !== 0; exponent -= 1000) {
    value *= 2 ** 1000;
    if (!Number.isFinite(value)) break;
  }
  if (exponent < -1000) {
    const [fraction, own] = fractionAndExponent(value);
    const total = own + exponent;
    if (total < -1100) value = value < 0 || Object.is(value, -0) ? -0 : 0;
    else {
      value = fraction * 2 ** Math.max(total, -1000) *
        2 ** Math.min(total + 1000, 0);
    }
  } else value *= 2 ** Math.min(exponent, 1000);
  return result(state, value);
}

function modf(state: LuaState): number {
  const value = checkNumber(state, 1);
  const whole = Math.trunc(value);
  pushNumber(state, value === value ? whole : value);
  const isWhole = value === whole;
  const zero = value < 0 || Object.is(value, -0) ? -0 : 0;
  pushNumber(state, isWhole ? zero : value - whole);
  return 2;
}

function random(state: LuaState): number {
  const part = (nextRandom(state.l_G.control.random) % RANDOM_MAX) / RANDOM_MAX;
  switch (argumentCount(state)) {
    case 0:
      return result(state, part);
    case 1: {
      const high = checkInt(state, 1);
      if (high < 1) argumentError(state, 1, "interval is empty");
      return result(state, Math.floor(part * high) + 1);
    }
    case 2: {
      const low = checkInt(state, 1);
      const high = checkInt(state, 2);
      if (low > high) argumentError(state, 2, "interval is empty");
      // In C the difference is an int, too.
      return result(state, Math.floor(part * ((high - low + 1) | 0)) + low);
    }
  }
  return libraryError(state, "wrong number of arguments");
}

function randomseed(state: LuaState): number {
  seedRandom(state.l_G.control.random, checkInt(state, 1));
  return 0;
}

const fmod = binary((x, y) => x % y);

export const MATH: Members = {
  ...{ frexp, ldexp, modf, random, randomseed, fmod, mod: fmod },
  abs: unary(Math.abs),
  acos: unary(Math.acos, POSITIVE_NAN),
  asin: unary(Math.asin, POSITIVE_NAN),
  atan: unary(Math.atan),
  atan2: binary(Math.atan2),
  ceil: unary(Math.ceil),
  cos: unary(Math.cos),
  cosh: unary(Math.cosh),
  deg: unary((x) => x / RADIANS_PER_DEGREE),
  exp: unary(Math.exp),
  floor: unary(Math.floor),
  log: unary(Math.log),
  log10: unary(Math.log10),
  max: extreme((candidate, best) => candidate > best),
  min: extreme((candidate, best) => candidate < best),
  pow: binary(power),
  rad: unary((x) => x * RADIANS_PER_DEGREE),
  sin: unary(Math.sin),
  sinh: unary(Math.sinh),
  sqrt: unary(Math.sqrt),
  tan: unary(Math.tan),
  tanh: unary(Math.tanh),
  pi: Math.PI,
  huge: Infinity,
};
