/**
 * Codecs that write values as byte strings, and validate what they read. A text is
 * `<length>:<bytes>`, a number `<digits>;`, a list its length and its items, and a record its fields.
 */

/** The bytes are not a value of the codec. */
export class CodecError extends Error {
  override readonly name = "CodecError";
}

/** A position in a byte string. */
interface Cursor {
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

function readInteger(cursor: Cursor, terminator: number, max: number): number {
  const { text, at: start } = cursor;
  let value = 0;
  for (let at = start; at <= start + DIGITS_MAX && value <= max; at++) {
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

/** A byte string. */
export const text: Codec<string> = {
  write: (value) => `${value.length}:${value}`,
  read: (cursor) => {
    const length = readInteger(cursor, COLON, cursor.text.length);
    return cursor.text.slice(cursor.at, cursor.at += length);
  },
};

/** A safe integer from 0 on. */
export const count: Codec<number> = {
  write: (value) => `${value};`,
  read: (cursor) => readInteger(cursor, SEMICOLON, Number.MAX_SAFE_INTEGER),
};

/** A slot, as two bytes of seven bits. Decimal digits would cost a batch more than its commands. */
export const slot: Codec<number> = {
  write: (value) => String.fromCharCode(value >> 7, value & 0x7f),
  read: (cursor) =>
    (cursor.text.charCodeAt(cursor.at++) & 0x7f) << 7 |
    cursor.text.charCodeAt(cursor.at++) & 0x7f,
};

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
      const length = readInteger(cursor, SEMICOLON, cursor.text.length);
      const items: Item[] = [];
      while (items.length < length) items.push(codec.read(cursor));
      return items;
    },
  };
}

/** An object, whose fields are written in the order of their codecs. */
export function record<Value>(
  codecs: { readonly [Name in keyof Value]-?: Codec<Value[Name]> },
): Codec<Value> {
  const names = Object.keys(codecs) as (keyof Value)[];
  const fields = names.map((name) => codecs[name]);
  return {
    write: (value) => {
      let written = "";
      names.forEach((name, at) => written += fields[at].write(value[name]));
      return written;
    },
    read: (cursor) => {
      const value = { ...codecs } as Value;
      names.forEach((name, at) => value[name] = fields[at].read(cursor));
      return value;
    },
  };
}

/** The value of a whole text. */
export function decode<Value>(codec: Codec<Value>, text: string): Value {
  const cursor = { text, at: 0 };
  const value = codec.read(cursor);
  if (cursor.at !== text.length) throw new CodecError("invalid length");
  return value;
}
