/**
 * Attributes of elements: the fields of a JSON object that a filter asks for, read
 * from its text. As in Redis, nothing is looked at behind the last of them, and
 * what is between them need not be quite JSON.
 */

import { fromBytes, toBytes } from "../../../base/byte_string.ts";

/** The value of a field. An object is none. */
export type Value = number | string | null | readonly Value[];

/** Lists within lists of a field; whatever has more has no value. */
const DEPTH_MAX = 1000;
const NUMBER_LENGTH_MAX = 255;
/** Texts that are kept, a power of two, and the length up to which they are. */
const KNOWN_TEXTS = 256;
const KNOWN_LENGTH_MAX = 64;

/** Digits that a double holds exactly, whatever they are. */
const EXACT_DIGITS_MAX = 15;

const TAB = 9;
const RETURN = 13;
const SPACE = 32;
const QUOTE = 0x22;
const PLUS = 0x2b;
const COMMA = 0x2c;
const MINUS = 0x2d;
const DOT = 0x2e;
const ZERO = 0x30;
const COLON = 0x3a;
const LIST = 0x5b;
const BACKSLASH = 0x5c;
const LIST_END = 0x5d;
const LETTER_F = 0x66;
const LETTER_N = 0x6e;
const LETTER_T = 0x74;
const OBJECT = 0x7b;
const OBJECT_END = 0x7d;

const ESCAPES: Readonly<Record<string, string>> = {
  n: "\n",
  r: "\r",
  t: "\t",
};

function isSpace(byte: number): boolean {
  return byte === SPACE || (byte >= TAB && byte <= RETURN);
}

function isDigit(byte: number): boolean {
  return byte >= ZERO && byte <= ZERO + 9;
}

function isNumeric(byte: number): boolean {
  return isDigit(byte) || byte === DOT || byte === MINUS || byte === PLUS ||
    byte === 0x65 || byte === 0x45;
}

/** Place of the first byte from one on that is no space. */
function skipSpace(bytes: Uint8Array, from: number, end: number): number {
  let i = from;
  while (i < end && isSpace(bytes[i])) i++;
  return i;
}

/** Place behind the string there; -1 if there is none that ends. */
function skipString(bytes: Uint8Array, from: number, end: number): number {
  if (from >= end || bytes[from] !== QUOTE) return -1;
  for (let i = from + 1; i < end; i++) {
    const byte = bytes[i];
    if (byte === QUOTE) return i + 1;
    if (byte === BACKSLASH) i++;
  }
  return -1;
}

/** Place behind the word there, or -1. */
function skipWord(
  bytes: Uint8Array,
  from: number,
  end: number,
  word: string,
): number {
  if (from + word.length > end) return -1;
  for (let i = 0; i < word.length; i++) {
    if (bytes[from + i] !== word.charCodeAt(i)) return -1;
  }
  return from + word.length;
}

/** Place behind the list or object there, whose other brackets need not match; or -1. */
function skipNested(
  bytes: Uint8Array,
  from: number,
  end: number,
  closing: number,
): number {
  const opening = bytes[from];
  let depth = 0;
  let i = from;
  while (i >= 0 && i < end) {
    const byte = bytes[i];
    if (byte === QUOTE) {
      i = skipString(bytes, i, end);
      continue;
    }
    i++;
    if (byte === opening) depth++;
    else if (byte === closing && --depth === 0) return i;
  }
  return -1;
}

/** Place behind the value there, or -1. */
function skipValue(bytes: Uint8Array, from: number, end: number): number {
  switch (bytes[from]) {
    case QUOTE:
      return skipString(bytes, from, end);
    case OBJECT:
      return skipNested(bytes, from, end, OBJECT_END);
    case LIST:
      return skipNested(bytes, from, end, LIST_END);
    case LETTER_T:
      return skipWord(bytes, from, end, "true");
    case LETTER_F:
      return skipWord(bytes, from, end, "false");
    case LETTER_N:
      return skipWord(bytes, from, end, "null");
  }
  let i = from;
  while (i < end && isNumeric(bytes[i])) i++;
  return i > from ? i : -1;
}

/** Texts that were read lately: those of attributes are often the same. */
class KnownTexts {
  readonly #texts: string[] = Array(KNOWN_TEXTS).fill("");

  /** The bytes as a byte string. */
  text(bytes: Uint8Array, start: number, end: number): string {
    const length = end - start;
    if (length > KNOWN_LENGTH_MAX) return fromBytes(bytes.subarray(start, end));
    let hash = length;
    for (let i = start; i < end; i++) hash = hash * 31 + bytes[i] | 0;
    const place = (hash ^ hash >>> 16) & KNOWN_TEXTS - 1;
    const known = this.#texts[place];
    let i = known.length === length ? 0 : -1;
    while (i >= 0 && i < length) {
      i = known.charCodeAt(i) === bytes[start + i] ? i + 1 : -1;
    }
    return i === length
      ? known
      : this.#texts[place] = fromBytes(bytes.subarray(start, end));
  }
}

/** Reads some fields of one text after another. */
export class Attributes {
  /** Values of the fields in the text that was read last. */
  readonly values: (Value | undefined)[];

  /** Names of the fields. */
  readonly #names: readonly Uint8Array[];
  readonly #texts = new KnownTexts();
  /** Place behind the value that was read last. */
  #position = 0;

  /** @param names byte strings */
  constructor(names: readonly string[]) {
    this.#names = names.map(toBytes);
    this.values = names.map(() => undefined);
  }

  /** Reads the fields of the text at a place in `bytes`; false if one is missing. */
  read(bytes: Uint8Array, start: number, length: number): boolean {
    const { values } = this;
    const end = start + length;
    let missing = values.length;
    if (missing === 0) return true;
    for (let i = 0; i < missing; i++) values[i] = undefined;
    let separator = OBJECT;
    let i = start;
    for (;;) {
      i = skipSpace(bytes, i, end);
      if (i === end || bytes[i] !== separator) return false;
      const nameStart = skipSpace(bytes, i + 1, end);
      i = skipString(bytes, nameStart, end);
      if (i < 0) return false;
      const index = this.#indexOf(bytes, nameStart + 1, i - 1);
      i = skipSpace(bytes, i, end);
      if (i === end || bytes[i] !== COLON) return false;
      i = skipSpace(bytes, i + 1, end);
      if (i === end) return false;
      // The first field of a name counts.
      if (index >= 0 && values[index] === undefined) {
        const value = this.#value(bytes, i, end, 0);
        if (value === undefined) return false;
        values[index] = value;
        if (--missing === 0) return true;
      }
      i = skipValue(bytes, i, end);
      if (i < 0) return false;
      separator = COMMA;
    }
  }

  /** Which of the fields has the name that is written there; -1 if none has. */
  #indexOf(bytes: Uint8Array, start: number, end: number): number {
    const length = end - start;
    // A field without a name is never found.
    if (length === 0) return -1;
    const names = this.#names;
    for (let index = 0; index < names.length; index++) {
      const name = names[index];
      if (name.length !== length) continue;
      let i = 0;
      while (i < length && bytes[start + i] === name[i]) i++;
      if (i === length) return index;
    }
    return -1;
  }

  /** The value there; undefined if it is none that expressions know. */
  #value(
    bytes: Uint8Array,
    from: number,
    end: number,
    depth: number,
  ): Value | undefined {
    const first = from < end ? bytes[from] : -1;
    if (first === QUOTE) return this.#string(bytes, from, end);
    if (first === LIST) return this.#list(bytes, from, end, depth);
    if (first === LETTER_T) return this.#word(bytes, from, end, "true", 1);
    if (first === LETTER_F) return this.#word(bytes, from, end, "false", 0);
    if (first === LETTER_N) return this.#word(bytes, from, end, "null", null);
    return isDigit(first) || first === MINUS || first === PLUS
      ? this.#number(bytes, from, end)
      : undefined;
  }

  #word<V extends Value>(
    bytes: Uint8Array,
    from: number,
    end: number,
    word: string,
    value: V,
  ): V | undefined {
    const i = this.#position = skipWord(bytes, from, end, word);
    if (i < 0) return undefined;
    const isWhole = i === end || isSpace(bytes[i]) || bytes[i] === COMMA ||
      bytes[i] === LIST_END || bytes[i] === OBJECT_END;
    return isWhole ? value : undefined;
  }

  #number(bytes: Uint8Array, from: number, end: number): number | undefined {
    let value = 0;
    let i = from;
    for (; i < end && isDigit(bytes[i]); i++) {
      value = value * 10 + bytes[i] - ZERO;
    }
    const digits = i - from;
    this.#position = i;
    if (
      digits > 0 && digits <= EXACT_DIGITS_MAX &&
      (i === end || !isNumeric(bytes[i]))
    ) return value;
    const numberEnd = Math.min(end, from + NUMBER_LENGTH_MAX);
    while (i < numberEnd && isNumeric(bytes[i])) i++;
    this.#position = i = Math.min(i, numberEnd);
    const number = Number(this.#texts.text(bytes, from, i));
    return Number.isNaN(number) ? undefined : number;
  }

  #string(bytes: Uint8Array, from: number, end: number): string | undefined {
    const i = this.#position = skipString(bytes, from, end);
    if (i < 0) return undefined;
    const text = this.#texts.text(bytes, from + 1, i - 1);
    return text.includes("\\")
      ? text.replace(/\\([^])/g, (_, byte) => ESCAPES[byte] ?? byte)
      : text;
  }

  #list(
    bytes: Uint8Array,
    from: number,
    end: number,
    depth: number,
  ): Value | undefined {
    if (depth === DEPTH_MAX) return undefined;
    const items: Value[] = [];
    let i = skipSpace(bytes, from + 1, end);
    if (i < end && bytes[i] === LIST_END) {
      this.#position = i + 1;
      return items;
    }
    for (;;) {
      const item = this.#value(bytes, i, end, depth + 1);
      if (item === undefined) return undefined;
      items.push(item);
      i = skipSpace(bytes, this.#position, end);
      if (i === end) return undefined;
      if (bytes[i] === LIST_END) {
        this.#position = i + 1;
        return items;
      }
      if (bytes[i] !== COMMA) return undefined;
      i = skipSpace(bytes, i + 1, end);
    }
  }
}
