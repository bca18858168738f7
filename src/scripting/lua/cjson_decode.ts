/**
 * JSON text to Lua values. What texts are mostly made of is read here; escapes, odd
 * numbers and whatever is wrong are left to the tokens, which begin where this stopped.
 */

import { type JsonSettings, newArrayMark } from "./cjson_settings.ts";
import { Tokens } from "./cjson_tokens.ts";
import { libraryError } from "./errors.ts";
import type { LuaState } from "./fengari.ts";
import { countValue } from "./interrupt.ts";
import { newPlaces } from "./items.ts";
import { guess, isNameAt, learn, noNames, type Shape } from "./shapes.ts";
import { Table } from "./table.ts";

export function decodeJson(
  state: LuaState,
  settings: JsonSettings,
  text: string,
): unknown {
  if (
    text.length >= 2 && (text.charCodeAt(0) === 0 || text.charCodeAt(1) === 0)
  ) {
    libraryError(state, "JSON parser does not support UTF-16 or UTF-32");
  }
  const decoder = idle ?? new Decoder();
  idle = null;
  const value = decoder.decode(state, settings, text);
  idle = decoder;
  return value;
}

/** Bytes of V8's heap that a value and a table take, at least. */
const VALUE_BYTES = 96;
const TABLE_BYTES = 256;

/** Character codes; as an enumeration of this file they are plain numbers. */
const enum Code {
  Quote = 34,
  Comma = 44,
  Minus = 45,
  Point = 46,
  Zero = 48,
  Nine = 57,
  Colon = 58,
  Backslash = 92,
  F = 102,
  T = 116,
  ListBegin = 91,
  ListEnd = 93,
  ObjectBegin = 123,
  ObjectEnd = 125,
}

/** So many digits make an integer that a double holds exactly. */
const DIGITS_MAX = 15;
const SMALL_DIGITS_MAX = 9;
const POWERS = Array.from({ length: DIGITS_MAX + 1 }, (_, each) => 10 ** each);
/** Longer strings are searched by V8 itself. */
const SHORT_TEXT = 48;

/** Most texts are short: making a decoder for each would be much of the work. */
let idle: Decoder | null = null;

class Decoder {
  #state!: LuaState;
  #settings!: JsonSettings;
  #text = "";
  #position = 0;
  #depth = 0;
  /** Values of the lists and objects that are being read, in which each has the last ones. */
  readonly #values = newPlaces(1);
  #valueCount = 0;

  /** After an error it is of no more use. */
  decode(state: LuaState, settings: JsonSettings, text: string): unknown {
    this.#state = state;
    this.#settings = settings;
    this.#text = text;
    this.#position = 0;
    const value = this.#read(this.#skip());
    if (this.#skip() !== 0) this.#fail("the end");
    this.#text = "";
    return value;
  }

  /** The character at a place; 0 is also the end. */
  #at(position: number): number {
    const text = this.#text;
    return position < text.length ? text.charCodeAt(position) : 0;
  }

  /** Goes to the next character that is no space. */
  #skip(): number {
    let code = this.#at(this.#position);
    while (code === 32 || code === 10 || code === 13 || code === 9) {
      code = this.#at(++this.#position);
    }
    return code;
  }

  /** The token at the current position, which is not what it should be. */
  #fail(expected: string, tokens = this.#tokens()): never {
    const found = tokens.kind === "T_ERROR" ? tokens.value : tokens.kind;
    return libraryError(
      this.#state,
      `Expected ${expected} but found ${found} at character ${
        tokens.index + 1
      }`,
    );
  }

  #tokens(): Tokens {
    const tokens = new Tokens(this.#state, this.#settings, this.#text);
    tokens.position = this.#position;
    tokens.next();
    return tokens;
  }

  /** The value that begins with `code`, at the current position. */
  #read(code: number): unknown {
    countValue(this.#state, VALUE_BYTES);
    switch (code) {
      case Code.Quote: {
        const end = this.#endOfText(this.#position + 1);
        if (end < 0) break;
        const value = this.#text.slice(this.#position + 1, end);
        this.#position = end + 1;
        return value;
      }
      case Code.ObjectBegin:
        return this.#object();
      case Code.ListBegin:
        return this.#array();
    }
    if (code <= Code.Nine && (code >= Code.Zero || code === Code.Minus)) {
      const small = this.#smallInteger(code);
      if (small >= 0) return small;
      const value = this.#number(code);
      if (value !== undefined) return value;
    }
    if (code === Code.T && this.#isWord("true")) return true;
    if (code === Code.F && this.#isWord("false")) return false;
    return this.#scalar();
  }

  /** Whether the word is here; then it is read. */
  #isWord(word: string): boolean {
    const first = this.#position;
    for (let index = 1; index < word.length; index++) {
      if (this.#at(first + index) !== word.charCodeAt(index)) return false;
    }
    this.#position = first + word.length;
    return true;
  }

  /** An integer from 0 of few digits in the midst of a list or an object, or -1. */
  #smallInteger(code: number): number {
    const text = this.#text;
    const first = this.#position;
    const last = Math.min(text.length, first + SMALL_DIGITS_MAX + 1);
    let value = 0;
    let at = first;
    while (code >= Code.Zero && code <= Code.Nine) {
      value = (value * 10 + code - Code.Zero) | 0;
      if (++at === last) return -1;
      code = text.charCodeAt(at);
    }
    const isWhole = code === Code.Comma || code === Code.ListEnd ||
      code === Code.ObjectEnd;
    const isPlain = at === first + 1 ||
      (at > first && text.charCodeAt(first) !== Code.Zero);
    if (!isWhole || !isPlain) return -1;
    this.#position = at;
    return value;
  }

  /** A value of one token. */
  #scalar(): unknown {
    const tokens = this.#tokens();
    switch (tokens.kind) {
      case "T_STRING":
      case "T_NUMBER":
      case "T_BOOLEAN":
      case "T_NULL":
        this.#position = tokens.position;
        return tokens.value;
    }
    return this.#fail("value", tokens);
  }

  /** Where the quote is that ends a string without escapes, or -1. */
  #endOfText(start: number): number {
    const text = this.#text;
    const shortEnd = Math.min(text.length, start + SHORT_TEXT);
    for (let at = start; at < shortEnd; at++) {
      const code = text.charCodeAt(at);
      if (code === Code.Quote) return at;
      if (code === Code.Backslash || code === 0) return -1;
    }
    const end = text.indexOf('"', shortEnd);
    if (end < 0) return -1;
    const rest = text.slice(shortEnd, end);
    return rest.includes("\\") || rest.includes("\0") ? -1 : end;
  }

  /** A number of few digits without an exponent, or `undefined`. */
  #number(code: number): number | undefined {
    let at = this.#position;
    const isNegative = code === Code.Minus;
    if (isNegative) code = this.#at(++at);
    const start = at;
    let value = 0;
    for (; code >= Code.Zero && code <= Code.Nine; code = this.#at(++at)) {
      value = value * 10 + code - Code.Zero;
    }
    let digits = at - start;
    if (digits === 0 || digits > DIGITS_MAX) return undefined;
    if (digits > 1 && this.#text.charCodeAt(start) === Code.Zero) {
      return undefined;
    }
    if (code === Code.Point) {
      const pointAt = at;
      code = this.#at(++at);
      for (; code >= Code.Zero && code <= Code.Nine; code = this.#at(++at)) {
        value = value * 10 + code - Code.Zero;
      }
      const decimals = at - pointAt - 1;
      digits += decimals;
      if (decimals === 0 || digits > DIGITS_MAX) return undefined;
      // Both are exact, so the quotient is rounded once, as it should be.
      value /= POWERS[decimals];
    }
    // An exponent, or a hexadecimal number.
    const letter = code | 32;
    if (letter === 101 || letter === 120) return undefined;
    this.#position = at;
    return isNegative ? -value : value;
  }

  #descend(): void {
    countValue(this.#state, TABLE_BYTES);
    this.#depth++;
    this.#position++;
    if (this.#depth > this.#settings.decodeMaxDepth) {
      libraryError(
        this.#state,
        `Found too many nested data structures (${this.#depth}) at character ${this.#position}`,
      );
    }
  }

  /** Takes the values from `first` on. */
  #take(first: number): unknown[] {
    const count = this.#valueCount - first;
    this.#valueCount = first;
    const taken = newPlaces(count);
    for (let index = 0; index < count; index++) {
      taken[index] = this.#values[first + index];
      this.#values[first + index] = undefined;
    }
    return taken;
  }

  #object(): Table {
    this.#descend();
    let code = this.#skip();
    if (code === Code.ObjectEnd) {
      this.#position++;
      this.#depth--;
      return new Table();
    }
    const first = this.#valueCount;
    let shape: Shape = noNames;
    /** Once it is no record. */
    let table: Table | undefined = undefined;
    for (;;) {
      let key: string | undefined = undefined;
      const next = table === undefined ? this.#name(shape, code) : undefined;
      if (next !== undefined) shape = next;
      else {
        table ??= this.#tableOf(shape, first);
        key = this.#key(code);
      }
      if (this.#skip() !== Code.Colon) this.#fail("colon");
      this.#position++;
      const value = this.#read(this.#skip());
      if (table === undefined) this.#values[this.#valueCount++] = value;
      else table.setNode(key, value);
      code = this.#skip();
      if (code !== Code.Comma) break;
      this.#position++;
      code = this.#skip();
    }
    if (code !== Code.ObjectEnd) this.#fail("comma or object end");
    this.#position++;
    this.#depth--;
    return table ?? Table.fromFields(shape, this.#take(first));
  }

  #tableOf(shape: Shape, first: number): Table {
    return shape === noNames
      ? new Table()
      : Table.fromFields(shape, this.#take(first));
  }

  /** Reads a name without escapes if `shape` goes on with it. */
  #name(shape: Shape, code: number): Shape | undefined {
    if (code !== Code.Quote) return undefined;
    const text = this.#text;
    const start = this.#position + 1;
    let next = guess(shape, text, start);
    if (next !== null && next.isPlain) {
      const end = start + next.codes.length;
      if (
        end < text.length && text.charCodeAt(end) === Code.Quote &&
        isNameAt(next, text, start)
      ) {
        this.#position = end + 1;
        return next;
      }
    }
    const end = this.#endOfText(start);
    if (end < 0) return undefined;
    next = shape.with(text.slice(start, end)) ?? null;
    if (next === null) return undefined;
    learn(next, text, start);
    this.#position = end + 1;
    return next;
  }

  #key(code: number): string {
    if (code !== Code.Quote) this.#fail("object key string");
    const tokens = this.#tokens();
    if (tokens.kind !== "T_STRING") this.#fail("object key string", tokens);
    this.#position = tokens.position;
    return tokens.value as string;
  }

  #array(): Table {
    this.#descend();
    const first = this.#valueCount;
    let code = this.#skip();
    if (code !== Code.ListEnd) {
      for (;;) {
        const value = this.#read(code);
        this.#values[this.#valueCount++] = value;
        code = this.#skip();
        if (code !== Code.Comma) break;
        this.#position++;
        code = this.#skip();
      }
      if (code !== Code.ListEnd) this.#fail("comma or array end");
    }
    this.#position++;
    this.#depth--;
    const table = Table.fromItems(this.#take(first));
    if (this.#settings.markArrays === 1) {
      countValue(this.#state, TABLE_BYTES);
      table.metatable = newArrayMark();
    }
    return table;
  }
}
