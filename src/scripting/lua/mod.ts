/**
 * Lua 5.1 as Redis 7.0.15 has it: states, compiled scripts, values and limits.
 * Knows nothing of the server: the `redis` table is added by `src/scripting`.
 *
 * Strings of Lua are bytes, held as "latin1" text: JavaScript strings whose
 * characters are the bytes.
 */

import { describe, openBase } from "./base.ts";
import { openBit } from "./bit_library.ts";
import { jsonSettingsOf, openCjson } from "./cjson.ts";
import { openCmsgpack, unpackValues } from "./cmsgpack.ts";
import { openCoroutine } from "./coroutine.ts";
import { sourceAt } from "./errors.ts";
import type { InterruptAction, LuaState } from "./fengari.ts";
import { bytesFromLatin1, latin1FromBytes } from "./latin1.ts";
import { openMath } from "./math_library.ts";
import {
  type CompiledScript,
  emptyState,
  globalsOf,
  load,
  loadText,
  newThread,
  resume,
  setInterrupt,
} from "./state.ts";
import { openString } from "./string_library.ts";
import { openStruct } from "./struct_library.ts";
import { openTable } from "./table_library.ts";
import { Table } from "./table.ts";

export * from "./fengari.ts";
export {
  bytesFromLatin1,
  type CompiledScript,
  globalsOf,
  type InterruptAction,
  latin1FromBytes,
  load,
  loadText,
  newThread,
  resume,
  setInterrupt,
  sourceAt,
  Table,
};
export { entry } from "./table.ts";
export { tagged, typeOf, untagged } from "./tags.ts";
export { ARRAY_MAX, recordCapacity } from "./table_sizes.ts";
export { describe, jsonSettingsOf, unpackValues };
export { type SharedKeys, sharedKeysOf } from "./shared_keys.ts";
export { decodeJson } from "./cjson_decode.ts";
export { encodeJson } from "./cjson_encode.ts";
export { packValues } from "./cmsgpack_encode.ts";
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
export { interned, writeLatin1 } from "./latin1.ts";
export { numberToText, textToNumber } from "./number_text.ts";
export {
  argument,
  argumentCount,
  checkNumber,
  checkTable,
  push,
  pushBoolean,
  pushValue,
  register,
} from "./arguments.ts";
export { argumentError, libraryError, typeName } from "./errors.ts";

/** A state with every global that Redis has before it adds `redis`. */
export function newState(): LuaState {
  const state = emptyState();
  openBase(state);
  openTable(state);
  openString(state);
  openMath(state);
  openCoroutine(state);
  openCjson(state);
  openStruct(state);
  openCmsgpack(state);
  openBit(state);
  return state;
}

/** Sets the figure that `collectgarbage("count")` tells. */
export function setMemoryMeter(
  state: LuaState,
  measureBytes: () => number,
): void {
  state.l_G.control.measureBytes = measureBytes;
}
