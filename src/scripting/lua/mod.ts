/**
 * Lua 5.1 as Redis 7.0.15 has it: states, compiled scripts, values and limits.
 * Knows nothing of the server: the `redis` table is added by `src/scripting`.
 *
 * Strings of Lua are bytes, held as "latin1" text: JavaScript strings whose
 * characters are the bytes.
 */

import { fill } from "./arguments.ts";
import { openBase } from "./base.ts";
import { BIT } from "./bit_library.ts";
import { newCjson } from "./cjson.ts";
import { CMSGPACK } from "./cmsgpack.ts";
import { COROUTINE } from "./coroutine.ts";
import { LUA_TSTRING, type LuaState } from "./fengari.ts";
import { MATH } from "./math_library.ts";
import { emptyState, globalsOf } from "./state.ts";
import { STRING } from "./string_library.ts";
import { STRUCT } from "./struct_library.ts";
import { TABLE } from "./table_library.ts";
import { Table } from "./table.ts";

export * from "./fengari.ts";
export * from "./arguments.ts";
export {
  allocate,
  announceText,
  HeapFull,
  isSameText,
  meter,
  meteredText,
  setHeapGauge,
  spend,
} from "./meter.ts";
export * from "./state.ts";
export { describe } from "./base.ts";
export { jsonSettingsOf } from "./cjson.ts";
export { unpackValues } from "./cmsgpack.ts";
export { toNumber } from "./metamethods.ts";
export { entry, Table } from "./table.ts";
export { tagged, typeOf, untagged } from "./tags.ts";
export { ARRAY_MAX, recordCapacity } from "./table_sizes.ts";
export { type SharedKeys, sharedKeysOf } from "./shared_keys.ts";
export { decodeJson } from "./cjson_decode.ts";
export { encodeJson } from "./cjson_encode.ts";
export { packValues } from "./cmsgpack_encode.ts";
export { modulo, power } from "./arithmetic.ts";
export { countValue, isYieldable, suspend, work } from "./interrupt.ts";
export { textOf } from "./concatenate.ts";
export { callFunction } from "./frames.ts";
export { SyntaxProblem } from "./lexer.ts";
export { EMPTY } from "./node_order.ts";
export { chunkBytes, LuaClosure } from "./proto.ts";
export { type ChunkTrees, parseTrees } from "./parser.ts";
export { formatG } from "../../base/printf.ts";
export { packPlain, unpackPlain } from "./struct_plain.ts";
export * from "./latin1.ts";
export { numberToText, textToNumber } from "./number_text.ts";
export { argumentError, libraryError, sourceAt, typeName } from "./errors.ts";

/** A state with every global that Redis has before it adds `redis`. */
export function newState(): LuaState {
  const state = emptyState();
  openBase(state);
  const string = fill(new Table(), STRING);
  state.l_G.mt[LUA_TSTRING] = fill(new Table(), { __index: string });
  fill(globalsOf(state), {
    table: fill(new Table(), TABLE),
    string,
    math: fill(new Table(), MATH),
    coroutine: fill(new Table(), COROUTINE),
    cjson: newCjson(),
    struct: fill(new Table(), STRUCT),
    cmsgpack: fill(new Table(), CMSGPACK),
    bit: fill(new Table(), BIT),
  });
  return state;
}
