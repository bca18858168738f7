/**
 * JSON text (RFC 8259) to values, over bytes. It accepts what serde_json does,
 * which RedisJSON is built on, and says what is wrong in its words and with its
 * positions; but what follows a value is an error, which RedisJSON passes over.
 */

import {
  ARRAY_LENGTH_MAX,
  OBJECT_SIZE_MAX,
  PENDING_VALUES_MAX,
  STRING_LENGTH_MAX,
  TEXT_DEPTH_MAX,
} from "./limits.ts";
import { fromDouble, numberOf } from "./number.ts";
import { JsonSyntaxError, JsonTooLarge } from "./problems.ts";
import { stringBytes } from "./size.ts";
import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
} from "./syntax.ts";
import { type JsonNumber, JsonObject, type JsonValue } from "./value.ts";

/** Limits of a text. */
export interface ParseLimits {
  /** Levels of arrays and objects. */
  readonly depthMax: number;
  /** Elements, keys and characters of strings, about; so that memory lasts. */
  readonly bytesMax: number;
}

const MINUS = 0x2d;
const PLUS = 0x2b;
const POINT = 0x2e;
const ZERO = 0x30;
const NINE = 0x39;
/** No byte: behind the end. */
const END = -1;

/** Least heap an element, a key and a value with a header may take. */
export const ELEMENT_BYTES = 16;
/** An escaped character may be two of many bytes each. */
const ESCAPE_BYTES = 2;
export const KEY_BYTES = 96;
export const CONTAINER_BYTES = 160;

/** Longest string that is put together here: a call of the decoder costs as much as 200 bytes. */
const SHORT_STRING_BYTES_MAX = 192;
/** Longest string that is put together character by character. */
const TINY_STRING_BYTES_MAX = 6;
/** Longest key that is remembered. */
const CACHED_KEY_BYTES_MAX = 32;
/** Most digits of an integer that is surely a safe one. */
const SAFE_DIGITS = 15;
const CACHED_KEYS = 512;
/** Pieces of a string with escapes that are gathered before they are joined. */
const PIECES_MAX = 64 * 1024;

const SIMPLE_ESCAPES: Readonly<Record<string, string>> = {
  '"': '"',
  "\\": "\\",
  "/": "/",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
};

const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
/** Keys met lately, by a hash of their bytes: most documents repeat theirs. */
const cachedKeys: string[] = new Array(CACHED_KEYS).fill("");

/**
 * The value of a JSON text. The bytes are only read during the call.
 *
 * @throws JsonSyntaxError, JsonTooLarge
 */
export function parseJson(
  bytes: Uint8Array,
  limits: ParseLimits = { depthMax: TEXT_DEPTH_MAX, bytesMax: Infinity },
): JsonValue {
  return new Parser(bytes, limits).parse();
}

const NO_LIMITS: ParseLimits = { depthMax: Infinity, bytesMax: Infinity };

/** `parseJson` of a text that the core has stored, and so was within every limit. */
export function parseStored(bytes: Uint8Array): JsonValue {
  return parseJson(bytes, NO_LIMITS);
}

/** `parseJson` of the value that a text begins with. */
export function parseJsonPrefix(
  bytes: Uint8Array,
  limits: ParseLimits,
): JsonValue {
  return new Parser(bytes, limits).parsePrefix();
}

/** Text whose UTF-8 the bytes are. @throws JsonSyntaxError */
export function decodeText(bytes: Uint8Array): string {
  try {
    return decoder.decode(bytes);
  } catch {
    throw new JsonSyntaxError("Couldn't parse as UTF-8 string");
  }
}

/** Bytes that are checked at once: their text is no use, so that it should not be long. */
const CHECKED_BYTES = 64 * 1024;

/** Refuses what `decodeText` would refuse. @throws JsonSyntaxError */
function checkText(bytes: Uint8Array): void {
  for (let start = 0; start < bytes.length;) {
    let end = Math.min(start + CHECKED_BYTES, bytes.length);
    // Not within a character, which has three bytes behind its first at most.
    for (let i = 0; i < 3 && (bytes[end] & 0xc0) === 0x80; i++) end--;
    decodeText(bytes.subarray(start, end));
    start = end;
  }
}

class Parser {
  readonly #bytes: Uint8Array;
  #at = 0;
  #depthLeft: number;
  #bytesLeft: number;
  readonly #values: JsonValue[] = [];
  #top = 0;
  readonly #keys: string[] = [];
  #keysTop = 0;

  constructor(bytes: Uint8Array, limits: ParseLimits) {
    this.#bytes = bytes;
    this.#depthLeft = limits.depthMax;
    this.#bytesLeft = limits.bytesMax;
  }

  parsePrefix(): JsonValue {
    return this.#value("EOF while parsing a value");
  }

  parse(): JsonValue {
    const value = this.parsePrefix();
    if (this.#peek() !== END) throw this.#unexpected("trailing characters");
    return value;
  }

  // ------------------------------------------------------------- problems

  /** A problem with the byte before `#at`. */
  #problem(text: string): JsonSyntaxError {
    return this.#problemAt(text, this.#at);
  }

  /** A problem with the byte at `#at`, or the end. */
  #unexpected(text: string): JsonSyntaxError {
    return this.#problemAt(text, Math.min(this.#bytes.length, this.#at + 1));
  }

  #problemAt(text: string, end: number): JsonSyntaxError {
    checkText(this.#bytes);
    let line = 1;
    let lineStart = 0;
    for (let i = 0; i < end; i++) {
      if (this.#bytes[i] !== 0x0a) continue;
      line++;
      lineStart = i + 1;
    }
    return new JsonSyntaxError(
      `${text} at line ${line} column ${end - lineStart}`,
    );
  }

  #take(bytes: number): void {
    this.#bytesLeft -= bytes;
    if (this.#bytesLeft < 0) throw new JsonTooLarge();
  }

  // --------------------------------------------------------------- values

  /** The next byte that is no white space. */
  #peek(): number {
    const bytes = this.#bytes;
    let at = this.#at;
    while (at < bytes.length) {
      const byte = bytes[at];
      if (
        byte !== 0x20 && (byte < 9 || byte > 13 || byte === 11 || byte === 12)
      ) {
        this.#at = at;
        return byte;
      }
      at++;
    }
    this.#at = at;
    return END;
  }

  #value(atEnd: string): JsonValue {
    const byte = this.#peek();
    switch (byte) {
      case QUOTE:
        this.#at++;
        return this.#string();
      case OPEN_BRACE:
        return this.#object();
      case OPEN_BRACKET:
        return this.#array();
      case 0x74:
        return this.#word("true", true);
      case 0x66:
        return this.#word("false", false);
      case 0x6e:
        return this.#word("null", null);
      case END:
        throw this.#unexpected(atEnd);
    }
    if (byte === MINUS || (byte >= ZERO && byte <= NINE)) return this.#number();
    throw this.#unexpected("expected value");
  }

  #word<T extends JsonValue>(word: string, value: T): T {
    this.#at++;
    for (let i = 1; i < word.length; i++) {
      if (this.#at === this.#bytes.length) {
        throw this.#problem("EOF while parsing a value");
      }
      if (this.#bytes[this.#at++] !== word.charCodeAt(i)) {
        throw this.#problem("expected ident");
      }
    }
    return value;
  }

  #enter(): void {
    if (this.#depthLeft-- === 0) {
      throw this.#unexpected("recursion limit exceeded");
    }
    this.#at++;
    this.#take(CONTAINER_BYTES);
  }

  /** Members of arrays and objects under way, so that each is made in one piece. */
  #push(value: JsonValue): void {
    this.#values[this.#top++] = value;
  }

  #array(): JsonValue {
    this.#enter();
    const base = this.#top;
    let byte = this.#peek();
    while (byte !== CLOSE_BRACKET) {
      if (byte === END) throw this.#unexpected("EOF while parsing a list");
      if (this.#top > base) {
        if (byte !== COMMA) throw this.#unexpected("expected `,` or `]`");
        this.#at++;
        if (this.#peek() === CLOSE_BRACKET) {
          throw this.#unexpected("trailing comma");
        }
        if (
          this.#top - base === ARRAY_LENGTH_MAX ||
          this.#top >= PENDING_VALUES_MAX
        ) throw new JsonTooLarge();
      }
      this.#take(ELEMENT_BYTES);
      this.#push(this.#value("EOF while parsing a value"));
      byte = this.#peek();
    }
    this.#at++;
    this.#depthLeft++;
    const elements = this.#values.slice(base, this.#top);
    this.#top = base;
    return elements;
  }

  #object(): JsonValue {
    this.#enter();
    const base = this.#top;
    const keyBase = this.#keysTop;
    let byte = this.#peek();
    while (byte !== CLOSE_BRACE) {
      if (byte === END) throw this.#unexpected("EOF while parsing an object");
      if (this.#top > base) {
        if (byte !== COMMA) throw this.#unexpected("expected `,` or `}`");
        this.#at++;
        byte = this.#peek();
        if (byte === CLOSE_BRACE) throw this.#unexpected("trailing comma");
        if (byte === END) throw this.#unexpected("EOF while parsing a value");
        if (this.#top - base === OBJECT_SIZE_MAX) throw new JsonTooLarge();
      }
      if (byte !== QUOTE) throw this.#unexpected("key must be a string");
      this.#at++;
      this.#take(KEY_BYTES);
      this.#keys[this.#keysTop++] = this.#key();
      byte = this.#peek();
      if (byte === END) throw this.#unexpected("EOF while parsing an object");
      if (byte !== COLON) throw this.#unexpected("expected `:`");
      this.#at++;
      this.#push(this.#value("EOF while parsing a value"));
      byte = this.#peek();
    }
    this.#at++;
    this.#depthLeft++;
    const object = JsonObject.from(
      this.#keys.slice(keyBase, this.#keysTop),
      this.#values.slice(base, this.#top),
    );
    this.#top = base;
    this.#keysTop = keyBase;
    return object;
  }

  // -------------------------------------------------------------- numbers

  #digits(): number {
    const bytes = this.#bytes;
    const start = this.#at;
    while (
      this.#at < bytes.length && bytes[this.#at] >= ZERO &&
      bytes[this.#at] <= NINE
    ) this.#at++;
    return this.#at - start;
  }

  #number(): JsonValue {
    const bytes = this.#bytes;
    const start = this.#at;
    if (bytes[this.#at] === MINUS) this.#at++;
    if (this.#at === bytes.length) {
      throw this.#problem("EOF while parsing a value");
    }
    if (bytes[this.#at] === ZERO) {
      this.#at++;
      if (bytes[this.#at] >= ZERO && bytes[this.#at] <= NINE) {
        throw this.#unexpected("invalid number");
      }
    } else if (this.#digits() === 0) {
      this.#at++;
      throw this.#problem("invalid number");
    }
    const isInteger = bytes[this.#at] !== POINT;
    if (!isInteger) {
      this.#at++;
      if (this.#digits() === 0) {
        throw this.#unexpected(
          this.#at < bytes.length
            ? "invalid number"
            : "EOF while parsing a value",
        );
      }
    }
    const length = this.#at - start;
    if (bytes[this.#at] === 0x65 || bytes[this.#at] === 0x45) this.#exponent();
    else if (isInteger && length <= SAFE_DIGITS) {
      return this.#safeInteger(start);
    }
    const text = this.#piece(start, this.#at, true);
    const value = numberOf(text);
    if (value === undefined) throw this.#problem("number out of range");
    return value;
  }

  /** The integer up to where we are. */
  #safeInteger(start: number): JsonNumber {
    const bytes = this.#bytes;
    const isNegative = bytes[start] === MINUS;
    let value = 0;
    for (let i = isNegative ? start + 1 : start; i < this.#at; i++) {
      value = value * 10 + bytes[i] - ZERO;
    }
    if (!isNegative) return value;
    if (value !== 0) return -value;
    return fromDouble(-0);
  }

  #exponent(): void {
    this.#at++;
    const byte = this.#bytes[this.#at];
    if (byte === PLUS || byte === MINUS) this.#at++;
    if (this.#digits() > 0) return;
    if (this.#at === this.#bytes.length) {
      throw this.#problem("EOF while parsing a value");
    }
    this.#at++;
    throw this.#problem("invalid number");
  }

  // -------------------------------------------------------------- strings

  /** A key: as `#string`, but one met before is found without making it anew. */
  #key(): string {
    const bytes = this.#bytes;
    let hash = 0;
    let at = this.#at;
    for (; at < bytes.length; at++) {
      const byte = bytes[at];
      if (byte < 0x20 || byte > 0x7e || byte === BACKSLASH) {
        return this.#string();
      }
      if (byte === QUOTE) break;
      hash = Math.imul(hash, 31) + byte | 0;
    }
    const length = at - this.#at;
    if (at === bytes.length || length > CACHED_KEY_BYTES_MAX) {
      return this.#string();
    }
    const place = (hash ^ hash >>> 9) & CACHED_KEYS - 1;
    const cached = cachedKeys[place];
    if (cached.length === length && this.#isHere(cached)) {
      this.#at = at + 1;
      return cached;
    }
    return cachedKeys[place] = this.#string();
  }

  #isHere(text: string): boolean {
    for (let i = 0; i < text.length; i++) {
      if (this.#bytes[this.#at + i] !== text.charCodeAt(i)) return false;
    }
    return true;
  }

  /** A string whose opening quote is behind us. */
  #string(): string {
    const bytes = this.#bytes;
    const start = this.#at;
    let isAscii = true;
    for (let at = start; at < bytes.length; at++) {
      const byte = bytes[at];
      if (byte === QUOTE) {
        this.#at = at + 1;
        return this.#piece(start, at, isAscii);
      }
      if (byte === BACKSLASH) return this.#escapedString(start);
      if (byte < 0x20) {
        this.#at = at + 1;
        throw this.#problem(CONTROL);
      }
      if (byte > 0x7e) isAscii = false;
    }
    this.#at = bytes.length;
    throw this.#problem("EOF while parsing a string");
  }

  /** The text of bytes without escapes. */
  #piece(start: number, end: number, isAscii: boolean): string {
    const bytes = this.#bytes;
    const length = end - start;
    if (length > STRING_LENGTH_MAX) throw new JsonTooLarge();
    this.#take(length);
    if (!isAscii || length > SHORT_STRING_BYTES_MAX) {
      const text = decodeText(bytes.subarray(start, end));
      // One character beyond Latin-1, and all of them take two bytes.
      if (!isAscii) this.#take(Math.max(0, stringBytes(text) - length));
      return text;
    }
    if (length <= TINY_STRING_BYTES_MAX) {
      let text = "";
      for (let i = start; i < end; i++) text += String.fromCharCode(bytes[i]);
      return text;
    }
    return String.fromCharCode.apply(
      null,
      bytes.subarray(start, end) as unknown as number[],
    );
  }

  #escapedString(start: number): string {
    const bytes = this.#bytes;
    let parts: string[] = [];
    let text = "";
    let from = start;
    let at = start;
    while (true) {
      if (at === bytes.length) {
        this.#at = at;
        throw this.#problem("EOF while parsing a string");
      }
      const byte = bytes[at];
      if (byte < 0x20) {
        this.#at = at + 1;
        throw this.#problem(CONTROL);
      }
      if (byte !== QUOTE && byte !== BACKSLASH) {
        at++;
        continue;
      }
      if (at - start > STRING_LENGTH_MAX) throw new JsonTooLarge();
      if (at > from) parts.push(this.#piece(from, at, false));
      this.#at = at + 1;
      if (byte === QUOTE) return text + parts.join("");
      this.#take(ESCAPE_BYTES);
      parts.push(this.#escape());
      if (parts.length >= PIECES_MAX) {
        text += parts.join("");
        parts = [];
      }
      at = from = this.#at;
    }
  }

  /** The next byte of an escape. */
  #next(): number {
    if (this.#at === this.#bytes.length) {
      throw this.#problem("EOF while parsing a string");
    }
    return this.#bytes[this.#at++];
  }

  #escape(): string {
    const letter = String.fromCharCode(this.#next());
    if (letter === "u") return this.#unicode();
    const character = SIMPLE_ESCAPES[letter];
    if (character === undefined) throw this.#problem("invalid escape");
    return character;
  }

  #unicode(): string {
    const first = this.#hex();
    if (first >= 0xdc00 && first <= 0xdfff) throw this.#problem(LONE);
    if (first < 0xd800 || first > 0xdbff) return String.fromCharCode(first);
    if (this.#next() !== BACKSLASH || this.#next() !== 0x75) {
      throw this.#problem("unexpected end of hex escape");
    }
    const second = this.#hex();
    if (second < 0xdc00 || second > 0xdfff) throw this.#problem(LONE);
    return String.fromCharCode(first, second);
  }

  #hex(): number {
    if (this.#at + 4 > this.#bytes.length) {
      this.#at = this.#bytes.length;
      throw this.#problem("EOF while parsing a string");
    }
    let value = 0;
    for (let i = 0; i < 4; i++) {
      const byte = this.#bytes[this.#at++];
      const lower = byte | 0x20;
      const isLetter = lower >= 0x61 && lower <= 0x66;
      if (!isLetter && (byte < ZERO || byte > NINE)) {
        throw this.#problem("invalid escape");
      }
      value = value << 4 | (isLetter ? lower - 0x57 : byte - ZERO);
    }
    return value;
  }
}

const CONTROL =
  "control character (\\u0000-\\u001F) found while parsing a string";
const LONE = "lone leading surrogate in hex escape";
