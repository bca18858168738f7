/** Values to JSON text, as RedisJSON writes it. */

import { STRING_LENGTH_MAX, TEXT_LENGTH_A_STEP } from "./limits.ts";
import { formatNumber } from "./number.ts";
import { JsonTooLarge } from "./problems.ts";
import { type NewValue, Span } from "./span.ts";
import {
  isContainer,
  isNumber,
  type JsonArray,
  JsonObject,
  type JsonValue,
} from "./value.ts";
import { elementsOf, forReadingWhole, membersOf } from "./view.ts";
import type { JsonWork } from "./work.ts";

/** Options of JSON.GET for the text. */
export interface JsonFormat {
  readonly indent: string;
  readonly newline: string;
  readonly space: string;
}

export const COMPACT: JsonFormat = { indent: "", newline: "", space: "" };

/** Characters gathered before they become bytes. */
const PIECE_LENGTH = 16 * 1024;
/** Longest text that is copied character by character, which is cheaper than the encoder. */
const SHORT_LENGTH_MAX = 96;
const FIRST_BYTES = 64 * 1024;
/** Stored text that is copied in about the time of a step. */
const COPIED_BYTES_A_STEP = 64;

const encoder = new TextEncoder();

/**
 * Writes JSON text into a buffer of bytes, which grows outside of V8's heap: a
 * large document does not become a large string first.
 */
export class JsonWriter {
  #bytes = new Uint8Array(FIRST_BYTES);
  #length = 0;
  #text = "";
  #format: JsonFormat = COMPACT;
  #work: JsonWork | undefined = undefined;
  /** Keys of objects in the order of their characters. */
  #isSorted = false;
  readonly #anyLengthMax: number;
  /** The limit of the text that is being written. */
  #lengthMax: number;

  /** @param lengthMax of texts, beyond which writing throws JsonTooLarge */
  constructor(lengthMax: number = STRING_LENGTH_MAX) {
    this.#anyLengthMax = this.#lengthMax = lengthMax;
  }

  /** The text of a value; valid until the writer is used again. */
  write(value: NewValue, format = COMPACT, work?: JsonWork): Uint8Array {
    this.begin(format, work);
    this.value(value, 0);
    return this.end();
  }

  /** A text that does not depend on the order of keys. */
  writeSorted(value: JsonValue): Uint8Array {
    this.begin(COMPACT);
    this.#isSorted = true;
    this.#value(value, 0);
    return this.end();
  }

  /** @param work of a command that the text is for: writing throws JsonLimitError if it takes too long */
  begin(format: JsonFormat, work?: JsonWork): void {
    this.#format = format;
    this.#work = work;
    this.#lengthMax = Math.min(
      this.#anyLengthMax,
      work?.replyBytesLeft ?? Infinity,
    );
    this.#isSorted = false;
    this.#length = 0;
    this.#text = "";
    this.reset();
  }

  /** Gives back the buffer of a long text. */
  reset(): void {
    if (this.#bytes.length > FIRST_BYTES) {
      this.#bytes = new Uint8Array(FIRST_BYTES);
    }
  }

  end(): Uint8Array {
    this.#flush();
    return this.#bytes.subarray(0, this.#length);
  }

  #flush(): void {
    if (this.#length + this.#text.length > this.#lengthMax) {
      throw new JsonTooLarge();
    }
    this.#work?.step(this.#text.length / TEXT_LENGTH_A_STEP);
    let rest = this.#text;
    this.#text = "";
    this.#makeRoom(rest.length);
    if (rest.length <= SHORT_LENGTH_MAX && this.#copyAscii(rest)) return;
    while (rest !== "") {
      const { read, written } = encoder.encodeInto(
        rest,
        this.#bytes.subarray(this.#length),
      );
      this.#length += written;
      rest = rest.slice(read);
      // A character takes three bytes at most (one of two halves, four).
      if (rest !== "") this.#makeRoom(3 * rest.length);
    }
  }

  /** Appends a text that there is room for; false, with nothing appended, if it is not ASCII. */
  #copyAscii(text: string): boolean {
    const bytes = this.#bytes;
    const start = this.#length;
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (code > 0x7f) return false;
      bytes[start + i] = code;
    }
    this.#length += text.length;
    return true;
  }

  #makeRoom(bytes: number): void {
    const needed = this.#length + bytes;
    if (needed <= this.#bytes.length) return;
    // Pages that are never written cost nothing, unlike the buffers that wait to be collected.
    const grown = Math.min(4 * this.#bytes.length, this.#lengthMax);
    const larger = new Uint8Array(Math.max(needed, grown));
    larger.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = larger;
  }

  /** Writes a value that stands `level` levels deep. */
  #value(value: JsonValue, level: number): void {
    if (!isContainer(value)) this.#scalar(value);
    else if (this.#copyView(value)) return;
    else if (Array.isArray(value)) this.#array(forReadingWhole(value), level);
    else this.#object(forReadingWhole(value), level);
    if (this.#text.length > PIECE_LENGTH) this.#flush();
  }

  #array(array: JsonArray, level: number): void {
    const { length } = array;
    const elementAt = elementsOf(array);
    this.#work?.step(length);
    this.#text += "[";
    for (let i = 0; i < length; i++) {
      if (i > 0) this.#text += ",";
      this.#line(level + 1);
      this.#value(elementAt(i), level + 1);
    }
    if (length > 0) this.#line(level);
    this.#text += "]";
  }

  /** Appends the stored text of a container, if it has one in the wanted format. */
  #copyView(container: JsonArray | JsonObject): boolean {
    if (this.#format !== COMPACT || this.#isSorted) return false;
    const text = membersOf(container)?.text?.(this.#lengthMax);
    if (text !== undefined) this.#append(text);
    return text !== undefined;
  }

  #append(text: Uint8Array): void {
    this.#flush();
    if (this.#length + text.length > this.#lengthMax) throw new JsonTooLarge();
    this.#work?.step(text.length / COPIED_BYTES_A_STEP);
    this.#makeRoom(text.length);
    this.#bytes.set(text, this.#length);
    this.#length += text.length;
  }

  #scalar(value: Exclude<JsonValue, JsonObject | JsonValue[]>): void {
    // `JSON.stringify` escapes strings just as serde_json does.
    if (typeof value === "string") this.#string(value);
    else this.#text += isNumber(value) ? formatNumber(value) : String(value);
  }

  #string(text: string): void {
    if (text.length <= PIECE_LENGTH) this.#text += JSON.stringify(text);
    else this.#longString(text);
  }

  /** Piece by piece: the text of a long string may be six times as long. */
  #longString(text: string): void {
    this.#text += '"';
    for (let start = 0; start < text.length;) {
      let end = Math.min(start + PIECE_LENGTH, text.length);
      // Not between the halves of a surrogate pair.
      if (end < text.length && (text.charCodeAt(end) & 0xfc00) === 0xdc00) {
        end--;
      }
      this.#text += JSON.stringify(text.slice(start, end)).slice(1, -1);
      this.#flush();
      start = end;
    }
    this.#text += '"';
  }

  #line(level: number): void {
    if (this.#format === COMPACT) return;
    const { newline, indent } = this.#format;
    const length = this.#text.length + newline.length + indent.length * level;
    if (length > this.#lengthMax) throw new JsonTooLarge();
    if (length > PIECE_LENGTH) this.#flush();
    this.#text += newline + indent.repeat(level);
  }

  #key(key: string): void {
    this.#string(key);
    this.#text += `:${this.#format.space}`;
  }

  #object(object: JsonObject, level: number): void {
    let isFirst = true;
    this.#work?.step(object.size);
    const write = (key: string, value: JsonValue) => {
      if (!isFirst) this.#text += ",";
      isFirst = false;
      this.#line(level + 1);
      this.#key(key);
      this.#value(value, level + 1);
    };
    this.#text += "{";
    if (this.#isSorted) {
      for (const key of [...object.keys()].sort()) write(key, object.get(key)!);
    } else object.forEach(write);
    if (!isFirst) this.#line(level);
    this.#text += "}";
  }

  /** Writes an object whose values are written by the callbacks, level 1. */
  object(members: readonly (readonly [string, () => void])[]): void {
    this.#text += "{";
    members.forEach(([key, write], index) => {
      if (index > 0) this.#text += ",";
      this.#line(1);
      this.#key(key);
      write();
    });
    if (members.length > 0) this.#line(0);
    this.#text += "}";
  }

  /** Writes a value, `level` levels deep. */
  value(value: NewValue, level = 0): void {
    if (value instanceof Span) this.#append(value.read());
    else this.#value(value, level);
  }

  /** Writes brackets, commas or colons. */
  syntax(text: string): void {
    this.#text += text;
    if (this.#text.length > PIECE_LENGTH) this.#flush();
  }
}
