/** Tokens of JSON, as the library tells them apart. Like it, it takes a NUL for the end. */

import type { JsonSettings } from "./cjson_settings.ts";
import type { LuaState } from "./fengari.ts";
import { countValue } from "./interrupt.ts";
import { textToNumber } from "./number_text.ts";

/** The tokens with a fixed spelling, by their first byte. Error messages show their kinds. */
const FIXED_TOKENS = new Map([
  { spelling: "{", kind: "T_OBJ_BEGIN", value: null },
  { spelling: "}", kind: "T_OBJ_END", value: null },
  { spelling: "[", kind: "T_ARR_BEGIN", value: null },
  { spelling: "]", kind: "T_ARR_END", value: null },
  { spelling: ":", kind: "T_COLON", value: null },
  { spelling: ",", kind: "T_COMMA", value: null },
  { spelling: "null", kind: "T_NULL", value: null },
  { spelling: "true", kind: "T_BOOLEAN", value: true },
  { spelling: "false", kind: "T_BOOLEAN", value: false },
].map((token) => [token.spelling.charCodeAt(0), token]));
const ESCAPES: Readonly<Record<string, string>> = {
  ...{ '"': '"', "\\": "\\", "/": "/", b: "\b", t: "\t", n: "\n", f: "\f" },
  r: "\r",
};
/** A number as C's `strtod` reads it. */
const NUMBERS = [
  /[+-]?0[xX](?:[\da-fA-F]+\.?[\da-fA-F]*|\.[\da-fA-F]+)(?:[pP][+-]?\d+)?/y,
  /[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?/y,
  /[+-]?(?:inf(?:inity)?|nan(?:\(\w*\))?)/iy,
];
/** The start of a number that only `decode_invalid_numbers` allows. */
const EXTENDED_NUMBER = /\+|-?(?:0[x\d]|inf|nan)/iy;
/** The escape of a code point: one UTF-16 unit that is not a surrogate, or a surrogate pair. */
const CODE_POINT =
  /\\u(?![dD][89a-fA-F])[\da-fA-F]{4}|\\u[dD][89abAB][\da-fA-F]{2}\\u[dD][c-fC-F][\da-fA-F]{2}/y;

/** Bytes that joining one more piece to a string takes, about. */
const PIECE_BYTES = 32;

/** Reads a token at a time. */
export class Tokens {
  /** Where the next one begins, or spaces before it. */
  position = 0;
  /** The current token, where it begins, and its value or what is wrong with it. */
  kind = "";
  index = 0;
  value: unknown = null;

  constructor(
    readonly state: LuaState,
    readonly settings: JsonSettings,
    readonly text: string,
  ) {}

  #setError(problem: string): void {
    this.kind = "T_ERROR";
    this.index = this.position;
    this.value = problem;
  }

  #set(token: string, value: unknown): void {
    this.kind = token;
    this.value = value;
  }

  next(): void {
    const { text } = this;
    let code = text.charCodeAt(this.position);
    while (code === 32 || code === 10 || code === 13 || code === 9) {
      code = text.charCodeAt(++this.position);
    }
    this.index = this.position;
    if (code !== code || code === 0) {
      this.kind = "T_END";
      return;
    }
    if (code === 34) return this.#nextString();
    const fixed = FIXED_TOKENS.get(code);
    if (fixed !== undefined && text.startsWith(fixed.spelling, this.position)) {
      this.position += fixed.spelling.length;
      return this.#set(fixed.kind, fixed.value);
    }
    const looksNumeric = code === 45 || (code >= 48 && code <= 57);
    const isNumber = this.settings.decodeInvalidNumbers === 0
      ? looksNumeric && !this.#isAt(EXTENDED_NUMBER)
      : looksNumeric || this.#isAt(EXTENDED_NUMBER);
    if (isNumber) this.#nextNumber();
    else this.#setError(looksNumeric ? "invalid number" : "invalid token");
  }

  /** Whether a sticky pattern matches at the position. */
  #isAt(pattern: RegExp): boolean {
    pattern.lastIndex = this.position;
    return pattern.test(this.text);
  }

  #nextNumber(): void {
    for (const pattern of NUMBERS) {
      pattern.lastIndex = this.position;
      const found = pattern.exec(this.text);
      if (found === null) continue;
      this.position += found[0].length;
      this.#set("T_NUMBER", textToNumber(found[0]));
      return;
    }
    this.#setError("invalid number");
  }

  #nextString(): void {
    const { text } = this;
    const start = this.position + 1;
    const end = text.indexOf('"', start);
    if (end >= 0) {
      const value = text.slice(start, end);
      if (!value.includes("\\") && !value.includes("\0")) {
        this.position = end + 1;
        this.#set("T_STRING", value);
        return;
      }
    }
    this.position = start;
    this.#nextEscapedString();
  }

  #nextEscapedString(): void {
    const { text } = this;
    let value = "";
    for (;;) {
      const start = this.position;
      const code = this.#skipPlain();
      if (this.position > start) value += text.slice(start, this.position);
      if (code === 34) break;
      if (code === 0) return this.#setError("unexpected end of string");
      countValue(this.state, PIECE_BYTES);
      const escape = text.charAt(this.position + 1);
      if (escape === "u") {
        const character = this.#unicodeEscape();
        if (character === undefined) {
          return this.#setError("invalid unicode escape code");
        }
        value += character;
        continue;
      }
      const plain = ESCAPES[escape];
      if (plain === undefined) return this.#setError("invalid escape code");
      value += plain;
      this.position += 2;
    }
    this.position++;
    this.#set("T_STRING", value);
  }

  /** Goes to the next quote, backslash or NUL, and gives its code; 0 also at the end. */
  #skipPlain(): number {
    const { text } = this;
    let at = this.position;
    let code = 0;
    for (; at < text.length; at++) {
      code = text.charCodeAt(at);
      if (code === 34 || code === 92 || code === 0) break;
    }
    this.position = at;
    return at < text.length ? code : 0;
  }

  /** The UTF-8 of `\uXXXX`, or of two that are a surrogate pair. */
  #unicodeEscape(): string | undefined {
    if (!this.#isAt(CODE_POINT)) return undefined;
    let units = "";
    while (this.position < CODE_POINT.lastIndex) {
      const digits = this.text.slice(this.position + 2, this.position += 6);
      units += String.fromCharCode(parseInt(digits, 16));
    }
    return utf8(units.codePointAt(0)!);
  }
}

function utf8(code: number): string {
  if (code < 0x80) return String.fromCharCode(code);
  const rest = (shift: number) => 0x80 | ((code >> shift) & 0x3f);
  if (code < 0x800) return String.fromCharCode(0xc0 | (code >> 6), rest(0));
  if (code < 0x10000) {
    return String.fromCharCode(0xe0 | (code >> 12), rest(6), rest(0));
  }
  return String.fromCharCode(0xf0 | (code >> 18), rest(12), rest(6), rest(0));
}
