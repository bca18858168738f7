/** `cjson`: Mark Pulford's library as Redis has it. */

import {
  argument,
  argumentCount,
  checkOption,
  checkText,
  fill,
  optionalInt,
  pushNil,
  result,
  results,
} from "./arguments.ts";
import { JsonSettings } from "./cjson_settings.ts";
import { decodeJson } from "./cjson_decode.ts";
import { encodeJson } from "./cjson_encode.ts";
import { argumentError } from "./errors.ts";
import {
  LUA_TBOOLEAN,
  LUA_TNIL,
  type LuaFunction,
  type LuaState,
} from "./fengari.ts";
import { getTable } from "./metamethods.ts";
import { Table } from "./table.ts";
import { tagged, untagged } from "./tags.ts";

const INT_MAX = 2 ** 31 - 1;

/** Takes the argument at `index` into a setting, if there is one; gives what it is then. */
type Option = (
  state: LuaState,
  index: number,
  settings: JsonSettings,
) => unknown;

function integer(name: keyof JsonSettings, min: number, max = INT_MAX): Option {
  return (state, index, settings) => {
    const value = optionalInt(state, index, settings[name]);
    if (value < min || value > max) {
      argumentError(state, 1, `expected integer between ${min} and ${max}`);
    }
    return settings[name] = value;
  };
}

function choice(name: keyof JsonSettings, ...others: string[]): Option {
  const options = ["off", "on", ...others];
  return (state, index, settings) => {
    const { type, value } = argument(state, index);
    if (type === LUA_TBOOLEAN) settings[name] = value ? 1 : 0;
    else if (type !== LUA_TNIL) {
      settings[name] = checkOption(state, index, options);
    }
    return settings[name] <= 1 ? settings[name] === 1 : options[settings[name]];
  };
}

/** A function that takes an argument for each option, and returns their settings. */
function setter(settings: JsonSettings, ...options: Option[]): LuaFunction {
  return (state) => {
    if (argumentCount(state) > options.length) {
      argumentError(state, options.length + 1, "found too many arguments");
    }
    const values = options.map((take, at) => take(state, at + 1, settings));
    return results(state, ...values);
  };
}

function checkSingle(state: LuaState): void {
  if (argumentCount(state) !== 1) {
    argumentError(state, 1, "expected 1 argument");
  }
}

function getField(state: LuaState, table: Table, name: string): unknown {
  pushNil(state);
  getTable(state, tagged(table), tagged(name), state.top - 1);
  return untagged(state.stack[--state.top]);
}

/** By table of functions. */
const settingsOf = new WeakMap<Table, JsonSettings>();

/** The settings of a `cjson` table. */
export function jsonSettingsOf(library: Table): JsonSettings {
  return settingsOf.get(library)!;
}

/** A `cjson` table with settings of its own. */
export function newCjson(): Table {
  const settings = new JsonSettings();
  const table = new Table();
  settingsOf.set(table, settings);
  return fill(table, {
    encode: (state) => {
      checkSingle(state);
      const value = untagged(argument(state, 1));
      return result(state, encodeJson(state, settings, value, getField));
    },
    decode: (state) => {
      checkSingle(state);
      const value = decodeJson(state, settings, checkText(state, 1));
      return result(state, value);
    },
    encode_sparse_array: setter(
      settings,
      choice("sparseConvert"),
      integer("sparseRatio", 0),
      integer("sparseSafe", 0),
    ),
    encode_max_depth: setter(settings, integer("encodeMaxDepth", 1)),
    decode_max_depth: setter(settings, integer("decodeMaxDepth", 1)),
    encode_number_precision: setter(
      settings,
      integer("numberPrecision", 1, 14),
    ),
    encode_keep_buffer: setter(settings, choice("keepBuffer")),
    encode_invalid_numbers: setter(
      settings,
      choice("encodeInvalidNumbers", "null"),
    ),
    decode_invalid_numbers: setter(settings, choice("decodeInvalidNumbers")),
    decode_array_with_array_mt: setter(settings, choice("markArrays")),
    new: (state) => result(state, newCjson()),
    null: null,
    _NAME: "cjson",
    _VERSION: "2.1.0",
  });
}
