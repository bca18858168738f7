/** JSON text to and from values, with integers beyond 2^53 as `bigint`s. */

import { invalid } from "../../src/sharing/errors.ts";
import { classOf } from "./object_arguments.ts";
import { shown } from "./values.ts";

/** Begins a string that stands for a number, which `JSON` would round or refuse. */
const MARK = `number-${Math.random().toString(36).slice(2)}:`;
const MARKED = new RegExp(`"${MARK}([^"]+)"`, "g");
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
/** `JSON.stringify` would write these as `{}`. */
const OPAQUE = ["Map", "Set", "Promise", "ArrayBuffer", "DataView"];

function replaced(
  this: Record<string, unknown>,
  name: string,
  value: unknown,
): unknown {
  if (typeof value === "bigint") {
    if (BigInt.asIntN(64, value) === value) return `${MARK}${value}`;
    throw invalid(`${value} does not fit a JSON integer`, "RangeError");
  }
  if (typeof value === "number") {
    if (!Number.isFinite(value)) throw invalid(`JSON cannot hold ${value}`);
    // With an exponent it is stored as a double, and so comes back as a number.
    const isUnsafe = Math.abs(value) > Number.MAX_SAFE_INTEGER;
    return isUnsafe ? MARK + value.toExponential() : value;
  }
  if (typeof value !== "object") return value;
  if (OPAQUE.includes(classOf(value))) {
    throw invalid(`JSON cannot hold ${shown(value)}`);
  }
  // The `toJSON` of a `Buffer` has made an object of it.
  const isBuffer = (value as { type?: string } | null)?.type === "Buffer";
  const given = isBuffer ? this[name] : value;
  return ArrayBuffer.isView(given) ? [...given as Uint8Array] : value;
}

/** As `JSON.stringify`, but it refuses what that would lose, and writes a typed array as an array. */
export function jsonOf(value: unknown): string {
  let text: string | undefined;
  try {
    text = JSON.stringify(value, replaced);
  } catch (error) {
    const { code, message } = error as { code?: string; message?: string };
    if (code === "AIKV_INVALID_ARGUMENT") throw error;
    throw invalid(`the value has no JSON text: ${message}`);
  }
  if (text === undefined) throw invalid(`JSON cannot hold ${shown(value)}`);
  return text.replace(MARKED, "$1");
}

/** As `JSON.parse`, but it rounds no integer. */
export function parseJson(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  const marked = text.replace(
    STRING_OR_NUMBER,
    (token) =>
      /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token))
        ? `"${MARK}${token}"`
        : token,
  );
  return JSON.parse(
    marked,
    (_name, value) =>
      typeof value === "string" && value.startsWith(MARK)
        ? BigInt(value.slice(MARK.length))
        : value,
  );
}
