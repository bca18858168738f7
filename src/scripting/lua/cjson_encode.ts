/** Lua values to JSON text. */

import { ARRAY_FIELD, type JsonSettings } from "./cjson_settings.ts";
import { STRING_BYTES_MAX } from "./concatenate.ts";
import { libraryError, typeName } from "./errors.ts";
import type { LuaState } from "./fengari.ts";
import { countValue } from "./interrupt.ts";
import { CHAIN_MAX } from "./metamethods.ts";
import { allocate, announceText } from "./meter.ts";
import { numberToText } from "./number_text.ts";
import { formatG } from "../../base/printf.ts";
import type { Order } from "./shapes.ts";
import { entry, Table } from "./table.ts";
import { typeOf } from "./tags.ts";
import { Phrase, TextWriter } from "./text_writer.ts";

/** Character codes; as an enumeration of this file they are plain numbers. */
const enum Code {
  Quote = 34,
  Comma = 44,
  Point = 46,
  Zero = 48,
  Colon = 58,
  ListBegin = 91,
  Backslash = 92,
  ListEnd = 93,
  U = 117,
  ObjectBegin = 123,
  ObjectEnd = 125,
}

/** Characters that one may become, and that a small number has. */
const ESCAPE_LENGTH = 6;
const NUMBER_LENGTH = 20;
const DECIMALS_MAX = 4;
const TEXT_PIECE = 1024;
const HEX = "0123456789abcdef";
/** For each character the letter that stands for it after a backslash, or 0. */
const ESCAPES = new Uint8Array(256).fill(Code.U, 0, 32);
ESCAPES[127] = Code.U;
for (const [index, each] of [...'\b\t\n\f\r"/\\'].entries()) {
  ESCAPES[each.charCodeAt(0)] = 'btnfr"/\\'.charCodeAt(index);
}

const writer = new TextWriter();
const [NULL, TRUE, FALSE] = ["null", "true", "false"].map((each) =>
  new Phrase(each)
);

/** Evaluates `table[name]` where that may run a function of the script. */
type GetField = (state: LuaState, table: Table, name: string) => unknown;

export function encodeJson(
  state: LuaState,
  settings: JsonSettings,
  value: unknown,
  getField: GetField,
): string {
  try {
    const encoder = new Encoder(state, settings, getField);
    encoder.encode(value, 0);
    return encoder.prefix + writer.text();
  } finally {
    writer.clear();
  }
}

function encodeText(text: string): void {
  announceText(text);
  writer.put(Code.Quote);
  for (let from = 0; from < text.length; from += TEXT_PIECE) {
    encodePiece(text, from, Math.min(text.length, from + TEXT_PIECE));
  }
  writer.put(Code.Quote);
}

function encodePiece(text: string, from: number, to: number): void {
  writer.reserve((to - from) * ESCAPE_LENGTH);
  const { bytes } = writer;
  let at = writer.length;
  for (let index = from; index < to; index++) {
    const code = text.charCodeAt(index);
    const escape = ESCAPES[code];
    if (escape === 0) {
      bytes[at++] = code;
      continue;
    }
    bytes[at++] = Code.Backslash;
    bytes[at++] = escape;
    if (escape !== Code.U) continue;
    bytes[at++] = Code.Zero;
    bytes[at++] = Code.Zero;
    bytes[at++] = HEX.charCodeAt(code >> 4);
    bytes[at++] = HEX.charCodeAt(code & 15);
  }
  writer.length = at;
}

/**
 * A number that is an integer with a few decimals. Of at most 15 digits no others are
 * the same number, so they are those that C prints.
 */
function encodeDecimals(value: number): boolean {
  let power = 10;
  for (let decimals = 1; decimals <= DECIMALS_MAX; decimals++) {
    const digits = Math.round(value * power);
    if (!(digits < 2 ** 31)) return false;
    if (digits / power === value) {
      const whole = digits / power | 0;
      encodeDigits(whole);
      // A one in front keeps the zeros after the point.
      const at = writer.length;
      encodeDigits(digits - whole * power + power);
      writer.bytes[at] = Code.Point;
      return true;
    }
    power *= 10;
  }
  return false;
}

/** An integer from 0. */
function encodeDigits(value: number): void {
  let end = writer.length + 1;
  for (let rest = value; rest >= 10; rest = rest / 10 | 0) end++;
  writer.length = end;
  do {
    const rest = value / 10 | 0;
    writer.bytes[--end] = Code.Zero + value - rest * 10;
    value = rest;
  } while (value > 0);
}

/** As they stand before the values of a record. */
function encodeNames({ keys }: Order): Phrase[] {
  return keys.map((key, index) => {
    const text = JSON.stringify(key).replaceAll("/", "\\/")
      .replaceAll("\x7f", "\\u007f");
    return new Phrase(`${index === 0 ? "" : ","}${text}:`);
  });
}

/** Bytes of V8's heap that a piece may take, about. */
const PIECE_BYTES = 64;

class Encoder {
  /** The text that precedes what the writer holds. */
  prefix = "";

  constructor(
    readonly state: LuaState,
    readonly settings: JsonSettings,
    readonly getField: GetField,
  ) {}

  encode(value: unknown, depth: number): void {
    countValue(this.state, PIECE_BYTES);
    switch (typeof value) {
      case "string":
        return encodeText(value);
      case "number":
        return this.#number(value);
      case "boolean":
        return writer.addPhrase(value ? TRUE : FALSE);
    }
    if (value === undefined || value === null) return writer.addPhrase(NULL);
    return value instanceof Table
      ? this.#table(value, depth + 1)
      : this.#fail(value, "type not supported");
  }

  #fail(value: unknown, reason: string): never {
    return libraryError(
      this.state,
      `Cannot serialise ${typeName(typeOf(value))}: ${reason}`,
    );
  }

  #number(value: number): void {
    // Not -0.
    if ((value | 0) === value && (value > 0 || Object.is(value, 0))) {
      writer.reserve(NUMBER_LENGTH);
      return encodeDigits(value);
    }
    const isPrecise = this.settings.numberPrecision === 14;
    if (value > 0 && isPrecise) {
      writer.reserve(NUMBER_LENGTH);
      if (encodeDecimals(value)) return;
    }
    writer.add(this.#numberText(value));
  }

  #numberText(value: number): string {
    const { encodeInvalidNumbers, numberPrecision } = this.settings;
    if (!Number.isFinite(value)) {
      if (encodeInvalidNumbers === 0) {
        this.#fail(value, "must not be NaN or Inf");
      }
      if (encodeInvalidNumbers === 2) return "null";
      if (value !== value) return "nan";
    }
    return numberPrecision === 14
      ? numberToText(value)
      : formatG(value, numberPrecision);
  }

  #table(table: Table, depth: number): void {
    if (depth > this.settings.encodeMaxDepth) {
      libraryError(
        this.state,
        `Cannot serialise, excessive nesting (${depth})`,
      );
    }
    const isArray = table.metatable !== null &&
      this.#marksArray(table.metatable);
    const listLength = table.listLength();
    if (listLength > 0) return this.#list(table.array, listLength, depth);
    if (isArray) return this.#array(table, table.length(), depth);
    const order = table.recordOrder();
    if (order !== undefined) {
      return this.#record(table.nodes!.values, order, depth);
    }
    const length = this.#arrayLength(table);
    return length > 0
      ? this.#array(table, length, depth)
      : this.#object(table, depth);
  }

  /** Unlike a metamethod, the mark can be inherited through `__index`. */
  #marksArray(metatable: Table): boolean {
    let holder: unknown = metatable;
    for (let links = 0; links < CHAIN_MAX && holder instanceof Table; links++) {
      const mark = holder.getString(ARRAY_FIELD);
      if (mark !== undefined) return mark !== false;
      holder = holder.metatable?.getString("__index");
      if (holder === undefined) return false;
    }
    // The script's function may encode another value with the same writer.
    allocate(writer.length);
    this.prefix += writer.text();
    writer.clear();
    const mark = this.getField(this.state, metatable, ARRAY_FIELD);
    return mark !== undefined && mark !== false;
  }

  #list(items: readonly unknown[], length: number, depth: number): void {
    writer.put(Code.ListBegin);
    for (let index = 0; index < length; index++) {
      if (index > 0) writer.put(Code.Comma);
      this.encode(items[index], depth);
    }
    writer.put(Code.ListEnd);
  }

  #record(values: readonly unknown[], order: Order, depth: number): void {
    const names = order.json ??= encodeNames(order);
    const { places } = order;
    writer.put(Code.ObjectBegin);
    for (let index = 0; index < places.length; index++) {
      writer.addPhrase(names[index]);
      this.encode(values[places[index]], depth);
    }
    writer.put(Code.ObjectEnd);
  }

  /** The length of a table that is to be an array, or -1. */
  #arrayLength(table: Table): number {
    let max = 0;
    let count = 0;
    for (let key: unknown = undefined; table.next(key); key = entry.key) {
      const index = entry.key;
      if (
        typeof index !== "number" || !(index >= 1) || !Number.isInteger(index)
      ) return -1;
      countValue(this.state, 0);
      // In C the greatest index is an int.
      if (index > max) max = index < 2 ** 31 ? index : -(2 ** 31);
      count++;
    }
    const { sparseConvert, sparseRatio, sparseSafe } = this.settings;
    if (sparseRatio > 0 && max > count * sparseRatio && max > sparseSafe) {
      if (sparseConvert === 0) {
        this.#fail(table, "excessively sparse array");
      }
      return -1;
    }
    return max;
  }

  #array(table: Table, length: number, depth: number): void {
    // A digit and a comma are the least for each: refuse at once, not in the midst of it.
    if (length * 2 > STRING_BYTES_MAX) {
      libraryError(this.state, "not enough memory");
    }
    writer.put(Code.ListBegin);
    for (let index = 1; index <= length; index++) {
      if (index > 1) writer.put(Code.Comma);
      this.encode(table.getNumber(index), depth);
    }
    writer.put(Code.ListEnd);
  }

  #object(table: Table, depth: number): void {
    writer.put(Code.ObjectBegin);
    let key: unknown = undefined;
    while (table.next(key)) {
      if (key !== undefined) writer.put(Code.Comma);
      ({ key } = entry);
      const { value } = entry;
      if (typeof key === "string") encodeText(key);
      else if (typeof key === "number") {
        writer.add(`"${this.#numberText(key)}"`);
      } else this.#fail(key, "table key must be a number or string");
      writer.put(Code.Colon);
      this.encode(value, depth);
    }
    writer.put(Code.ObjectEnd);
  }
}
