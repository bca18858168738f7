/** `cmsgpack`: MessagePack as Redis's library packs and unpacks it. */

import {
  argumentCount,
  argumentsOf,
  checkInteger,
  checkText,
  type Members,
  optionalInteger,
  pushNumber,
  pushValue,
  result,
  setCount,
} from "./arguments.ts";
import { Decoder } from "./cmsgpack_decode.ts";
import { packValues } from "./cmsgpack_encode.ts";
import { argumentError, libraryError } from "./errors.ts";
import { ldo, type LuaState } from "./fengari.ts";
import { tagged } from "./tags.ts";

function pack(state: LuaState): number {
  if (argumentCount(state) === 0) {
    argumentError(state, 0, "MessagePack pack needs input.");
  }
  return result(state, packValues(state, argumentsOf(state)));
}

/** All values of a text, as `unpack` gives them. */
export function unpackValues(state: LuaState, text: string): unknown[] {
  const decoder = new Decoder(state, text, 0, 1);
  const values: unknown[] = [];
  while (decoder.position < text.length) values.push(decoder.value());
  return values;
}

function unpack(state: LuaState): number {
  return unpackSome(state, 0, 0);
}

function unpackOne(state: LuaState): number {
  const offset = optionalInteger(state, 2, 0);
  setCount(state, 1);
  return unpackSome(state, 1, offset);
}

function unpackLimit(state: LuaState): number {
  const limit = checkInteger(state, 2);
  const offset = optionalInteger(state, 3, 0);
  setCount(state, 1);
  return unpackSome(state, limit, offset);
}

/** Unpacks `limit` values from `offset` on, or all when both are 0; but for that, gives the next offset first. */
function unpackSome(state: LuaState, limit: number, offset: number): number {
  const isAll = limit === 0 && offset === 0;
  const text = checkText(state, 1);
  if (offset < 0 || limit < 0) {
    // Redis prints the length, not the limit.
    libraryError(
      state,
      `Invalid request to unpack with offset of ${
        offset | 0
      } and limit of ${text.length}.`,
    );
  }
  if (offset > text.length) {
    libraryError(
      state,
      `Start offset ${offset} greater than input length ${text.length}.`,
    );
  }
  const first = state.top;
  if (!isAll) pushNumber(state, -1);
  const decoder = new Decoder(state, text, offset, argumentCount(state));
  let count = 0;
  while (decoder.position < text.length && (isAll || count < limit)) {
    const value = decoder.value();
    if (state.stack_last - state.top <= 1) ldo.luaD_growstack(state, 1);
    pushValue(state, tagged(value));
    if (state.ci.top < state.top) state.ci.top = state.top;
    count++;
  }
  if (isAll) return count;
  if (decoder.position < text.length) {
    state.stack[first].value = decoder.position;
  }
  return count + 1;
}

export const CMSGPACK: Members = {
  ...{ pack, unpack, unpack_one: unpackOne, unpack_limit: unpackLimit },
  _NAME: "cmsgpack",
  _VERSION: "lua-cmsgpack 0.4.0",
  _COPYRIGHT: "Copyright (C) 2012, Salvatore Sanfilippo",
  _DESCRIPTION: "MessagePack C implementation for Lua",
};
