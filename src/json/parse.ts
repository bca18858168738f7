/**
 * Canonical text to values. Only the core validates JSON (input.ts), so this takes nothing but
 * what the core has written: scalars, and containers that are short enough to become a tree.
 */

import { decodeText } from "../base/byte_string.ts";
import { numberOf } from "./number.ts";
import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COMMA,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
  ZERO,
} from "./syntax.ts";
import { JsonObject, type JsonValue } from "./value.ts";

/** Longest string that is put together here: a call of the decoder costs as much as 200 bytes. */
const SHORT_STRING_BYTES_MAX = 192;
/** Longest string that is put together character by character. */
const TINY_STRING_BYTES_MAX = 12;
/** Most digits of an integer that is surely a safe one. */
const SAFE_DIGITS = 15;

/** The value of a canonical text. The bytes are only read during the call. */
export function parseStored(bytes: Uint8Array): JsonValue {
  return new Reader(bytes).value();
}

function present<T>(value: T | undefined): T {
  if (value === undefined) throw new Error("stored JSON is not canonical");
  return value;
}

class Reader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  value(): JsonValue {
    switch (this.#bytes[this.#at]) {
      case QUOTE:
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
    }
    return this.#number();
  }

  #word(word: string, value: JsonValue): JsonValue {
    this.#at += word.length;
    return value;
  }

  #array(): JsonValue {
    const elements: JsonValue[] = [];
    if (this.#bytes[++this.#at] === CLOSE_BRACKET) this.#at++;
    else {
      do elements.push(this.value()); while (this.#bytes[this.#at++] === COMMA);
    }
    return elements;
  }

  #object(): JsonValue {
    const keys: string[] = [];
    const values: JsonValue[] = [];
    if (this.#bytes[++this.#at] === CLOSE_BRACE) this.#at++;
    else {
      do {
        keys.push(this.#string());
        this.#at++;
        values.push(this.value());
      } while (this.#bytes[this.#at++] === COMMA);
    }
    return new JsonObject(keys, values);
  }

  #number(): JsonValue {
    const bytes = this.#bytes;
    const start = this.#at;
    let at = start;
    let integer = 0;
    for (; at < bytes.length; at++) {
      const byte = bytes[at];
      if (byte === COMMA || byte === CLOSE_BRACKET || byte === CLOSE_BRACE) {
        break;
      }
      const digit = byte - ZERO;
      integer = digit >= 0 && digit <= 9 ? integer * 10 + digit : NaN;
    }
    this.#at = at;
    return integer >= 0 && at - start <= SAFE_DIGITS
      ? integer
      : present(numberOf(this.#text(start, at, true)));
  }

  #string(): string {
    const bytes = this.#bytes;
    const start = this.#at;
    let isAscii = true;
    let hasEscapes = false;
    let at = start + 1;
    for (; at < bytes.length && bytes[at] !== QUOTE; at++) {
      if (bytes[at] > 0x7f) isAscii = false;
      else if (bytes[at] === BACKSLASH) {
        hasEscapes = true;
        at++;
      }
    }
    this.#at = at + 1;
    return hasEscapes
      ? JSON.parse(this.#text(start, at + 1, isAscii))
      : this.#text(start + 1, at, isAscii);
  }

  #text(start: number, end: number, isAscii: boolean): string {
    const bytes = this.#bytes;
    if (!isAscii || end - start > SHORT_STRING_BYTES_MAX) {
      return present(decodeText(bytes.subarray(start, end)));
    }
    if (end - start <= TINY_STRING_BYTES_MAX) {
      let text = "";
      for (let i = start; i < end; i++) text += String.fromCharCode(bytes[i]);
      return text;
    }
    return String.fromCharCode.apply(
      null,
      bytes.subarray(start, end) as unknown as number[],
    );
  }
}
