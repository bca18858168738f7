/** `cjson`: Mark Pulford's library as Redis has it. */

import {
  argument,
  argumentCount,
  checkInteger,
  checkOption,
  checkText,
  pushBoolean,
  pushNil,
  pushNumber,
  pushTable,
  pushText,
  pushValue,
  register,
  setCount,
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
import { globalsOf } from "./state.ts";
import { Table } from "./table.ts";
import { tagged, untagged } from "./tags.ts";

const INT_MAX = 2 ** 31 - 1;

type IntegerSetting =
  | ("sparseRatio" | "sparseSafe" | "encodeMaxDepth" | "decodeMaxDepth")
  | "numberPrecision";
type ChoiceSetting =
  | ("sparseConvert" | "encodeInvalidNumbers" | "decodeInvalidNumbers")
  | ("keepBuffer" | "markArrays");

const OFF_ON = ["off", "on"];

/** Takes an integer argument into a setting, if there is one, and pushes what it is then. */
function integerOption(
  state: LuaState,
  index: number,
  settings: JsonSettings,
  name: IntegerSetting,
  min: number,
  max: number,
): void {
  if (argument(state, index).type !== LUA_TNIL) {
    const value = checkInteger(state, index) | 0;
    if (value < min || value > max) {
      argumentError(state, 1, `expected integer between ${min} and ${max}`);
    }
    settings[name] = value;
  }
  pushNumber(state, settings[name]);
}

function choiceOption(
  state: LuaState,
  index: number,
  settings: JsonSettings,
  name: ChoiceSetting,
  options: readonly string[] = OFF_ON,
): void {
  const value = argument(state, index);
  if (value.type === LUA_TBOOLEAN) settings[name] = value.value ? 1 : 0;
  else if (value.type !== LUA_TNIL) {
    settings[name] = checkOption(state, index, options);
  }
  const setting = settings[name];
  if (setting <= 1) pushBoolean(state, setting === 1);
  else pushText(state, options[setting]);
}

/** A setter of up to `max` settings. */
function setter(
  max: number,
  apply: (state: LuaState) => void,
): LuaFunction {
  return (state) => {
    if (argumentCount(state) > max) {
      argumentError(state, max + 1, "found too many arguments");
    }
    setCount(state, max);
    apply(state);
    return argumentCount(state) - max;
  };
}

function integerSetter(
  settings: JsonSettings,
  name: IntegerSetting,
  max: number,
): LuaFunction {
  return setter(
    1,
    (state) => integerOption(state, 1, settings, name, 1, max),
  );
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
function newLibrary(): Table {
  const settings = new JsonSettings();
  const table = new Table();
  settingsOf.set(table, settings);
  register(table, {
    encode: (state) => {
      checkSingle(state);
      const value = untagged(argument(state, 1));
      pushText(state, encodeJson(state, settings, value, getField));
      return 1;
    },
    decode: (state) => {
      checkSingle(state);
      const value = decodeJson(state, settings, checkText(state, 1));
      pushValue(state, tagged(value));
      return 1;
    },
    encode_sparse_array: setter(3, (state) => {
      choiceOption(state, 1, settings, "sparseConvert");
      integerOption(state, 2, settings, "sparseRatio", 0, INT_MAX);
      integerOption(state, 3, settings, "sparseSafe", 0, INT_MAX);
    }),
    encode_max_depth: integerSetter(settings, "encodeMaxDepth", INT_MAX),
    decode_max_depth: integerSetter(settings, "decodeMaxDepth", INT_MAX),
    encode_number_precision: integerSetter(settings, "numberPrecision", 14),
    encode_keep_buffer: setter(
      1,
      (state) => choiceOption(state, 1, settings, "keepBuffer"),
    ),
    encode_invalid_numbers: setter(
      1,
      (state) =>
        choiceOption(state, 1, settings, "encodeInvalidNumbers", [
          ...OFF_ON,
          "null",
        ]),
    ),
    decode_invalid_numbers: setter(
      1,
      (state) => choiceOption(state, 1, settings, "decodeInvalidNumbers"),
    ),
    decode_array_with_array_mt: setter(
      1,
      (state) => choiceOption(state, 1, settings, "markArrays"),
    ),
    new: (state) => {
      pushTable(state, newLibrary());
      return 1;
    },
  });
  table.setNode("null", null);
  table.setNode("_NAME", "cjson");
  table.setNode("_VERSION", "2.1.0");
  return table;
}

export function openCjson(state: LuaState): void {
  globalsOf(state).setNode("cjson", newLibrary());
}
