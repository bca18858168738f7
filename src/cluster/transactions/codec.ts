/**
 * Codecs that write values as byte strings, and validate what they read. A text is
 * `<length>:<bytes>`, a number `<digits>;`, and a list its length and its items.
 */

import { joinIntegers } from "../../base/integer_list.ts";

/** The bytes are not a value of the codec. */
export class CodecError extends Error {
  override readonly name = "CodecError";
}

/** A position in a byte string. */
export interface Cursor {
  readonly text: string;
  at: number;
}

/** Writes and reads values of one type. `read` throws {@linkcode CodecError}. */
export interface Codec<Value> {
  write(value: Value): string;
  read(cursor: Cursor): Value;
}

const ZERO = 0x30;
const COLON = 0x3a;
const SEMICOLON = 0x3b;
const DIGITS_MAX = 16;
const OUT_OF_RANGE = "a number is out of range";

function readInteger(cursor: Cursor, terminator: number): number {
  const { text } = cursor;
  const start = cursor.at;
  let value = 0;
  for (let at = start; at <= start + DIGITS_MAX; at++) {
    const code = text.charCodeAt(at);
    if (code === terminator && at > start) {
      cursor.at = at + 1;
      return value;
    }
    if (!(code >= ZERO && code <= ZERO + 9)) break;
    value = value * 10 + (code - ZERO);
  }
  throw new CodecError("invalid number");
}

/** A length that the rest of the text has room for. */
function readLength(cursor: Cursor, terminator: number): number {
  const length = readInteger(cursor, terminator);
  if (length <= cursor.text.length - cursor.at) return length;
  throw new CodecError("invalid length");
}

/** A byte string. */
export const text: Codec<string> = {
  write: (value) => `${value.length}:${value}`,
  read: (cursor) => {
    const length = readLength(cursor, COLON);
    return cursor.text.slice(cursor.at, cursor.at += length);
  },
};

/** Passes over so many byte strings. */
export function skipTexts(cursor: Cursor, count: number): void {
  for (let left = count; left > 0; left--) {
    const length = readLength(cursor, COLON);
    cursor.at += length;
  }
}

/** The number of items with which a list begins. */
export function readCount(cursor: Cursor): number {
  return readLength(cursor, SEMICOLON);
}

/** An integer from `min` to `max`. */
export function integer(
  min = 0,
  max = Number.MAX_SAFE_INTEGER,
): Codec<number> {
  return {
    write: (value) => `${value};`,
    read: (cursor) => {
      const value = readInteger(cursor, SEMICOLON);
      if (value >= min && value <= max) return value;
      throw new CodecError(OUT_OF_RANGE);
    },
  };
}

/** One of a few values, written as one character from `0` on. */
export function oneOf<const Value>(...values: readonly Value[]): Codec<Value> {
  return {
    write: (value) => String.fromCharCode(ZERO + values.indexOf(value)),
    read: (cursor) => {
      const index = cursor.text.charCodeAt(cursor.at++) - ZERO;
      if (index >= 0 && index < values.length) return values[index];
      throw new CodecError("unknown choice");
    },
  };
}

export const flag: Codec<boolean> = oneOf(false, true);

export function optional<Value>(codec: Codec<Value>): Codec<Value | undefined> {
  return {
    write: (value) => value === undefined ? "0" : `1${codec.write(value)}`,
    read: (cursor) => flag.read(cursor) ? codec.read(cursor) : undefined,
  };
}

export function list<Item>(codec: Codec<Item>): Codec<readonly Item[]> {
  return {
    write: (items) => {
      let written = `${items.length};`;
      for (const item of items) written += codec.write(item);
      return written;
    },
    read: (cursor) => {
      const items: Item[] = [];
      for (let left = readCount(cursor); left > 0; left--) {
        items.push(codec.read(cursor));
      }
      return items;
    },
  };
}

/** `list(integer(0, max))` for long lists. */
export function integers(max: number): Codec<readonly number[]> {
  return {
    write: (values) =>
      values.length === 0
        ? "0;"
        : `${values.length};${joinIntegers(values, ";")};`,
    read: (cursor) => {
      const values: number[] = [];
      for (let left = readCount(cursor); left > 0; left--) {
        const value = readInteger(cursor, SEMICOLON);
        if (value > max) throw new CodecError(OUT_OF_RANGE);
        values.push(value | 0);
      }
      return values;
    },
  };
}

/** The value that `read` finds in a whole text. */
export function decode<Value>(codec: Codec<Value>, text: string): Value {
  const cursor = { text, at: 0 };
  const value = codec.read(cursor);
  if (cursor.at !== text.length) throw new CodecError("trailing bytes");
  return value;
}
