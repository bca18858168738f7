/** `cjson`, `cmsgpack` and `struct`, as compiled code calls them. */

import {
  decodeJson,
  encodeJson,
  jsonSettingsOf,
  packPlain,
  packValues,
  type Table,
  unpackPlain,
  unpackValues,
} from "../lua/mod.ts";
import { bail } from "./bail.ts";
import type { InterpreterCalls } from "./interpreter_calls.ts";
import { type FindRest, type LibraryFunctions, written } from "./names.ts";
import { Values } from "./values.ts";

/** Which sign a NaN has, the interpreter knows. */
function isKnown(value: unknown): boolean {
  return value === value;
}

function getField(): never {
  return bail("a metatable whose fields a function computes");
}

export function formatFunctions(
  cjson: Table,
  calls: InterpreterCalls,
  rest: FindRest,
): LibraryFunctions {
  const settings = jsonSettingsOf(cjson);
  const [encode, decode, pack, unpack] = [
    ...["cjson.encode", "cjson.decode", "cmsgpack.pack", "cmsgpack.unpack"],
  ].map(rest);
  const [packStruct, unpackStruct] = ["struct.pack", "struct.unpack"].map(rest);
  return {
    "struct.pack": written({
      run: (...args) => packPlain(args) ?? packStruct(...args),
    }),
    "struct.unpack": written({
      run: (...args) => {
        const values = unpackPlain(args);
        return values === undefined
          ? unpackStruct(...args)
          : new Values(values);
      },
      isSingle: false,
    }),
    "cjson.encode": written({
      run: (...args) =>
        args.length === 1
          ? encodeJson(calls.thread, settings, args[0], getField)
          : encode(...args),
      type: "string",
    }),
    "cjson.decode": written({
      run: (...args) => {
        const [text] = args;
        return args.length === 1 && typeof text === "string"
          ? decodeJson(calls.thread, settings, text)
          : decode(...args);
      },
    }),
    "cmsgpack.pack": written({
      run: (...args) =>
        args.length > 0 && args.every(isKnown)
          ? packValues(calls.thread, args)
          : pack(...args),
      type: "string",
    }),
    "cmsgpack.unpack": written({
      run: (...args) => {
        const [text] = args;
        if (args.length !== 1 || typeof text !== "string") {
          return unpack(...args);
        }
        const values = unpackValues(calls.thread, text);
        return values.length === 1 ? values[0] : new Values(values);
      },
      isSingle: false,
    }),
  };
}
