/**
 * CBOR (RFC 8949) to JSON text, as far as RedisJSON writes it into an RDB: items of definite
 * length, text keys, and arrays of numbers as little-endian typed arrays (RFC 8746).
 */

import { INT64_MIN } from "../base/int64.ts";
import { fromBfloat16 } from "./float_formats.ts";
import { needText } from "./input.ts";
import { DOCUMENT_DEPTH_MAX, STRING_LENGTH_MAX } from "./limits.ts";
import { fromDouble, fromInteger } from "./number.ts";
import { exceeded, JsonSyntaxError } from "./problems.ts";
import type { JsonWriter } from "./serialize.ts";
import type { JsonValue } from "./value.ts";

/** Major types: the high three bits of an item's first byte. */
const UNSIGNED = 0;
const NEGATIVE = 1;
const BYTES = 2;
const TEXT = 3;
const ARRAY = 4;
const MAP = 5;
const TAG = 6;
/** From here on, the low five bits tell that an argument of 1, 2, 4 or 8 bytes follows. */
const ARGUMENT_FOLLOWS = 24;

/** First bytes of the items of major type 7. */
const FALSE = 0xf4;
const TRUE = 0xf5;
const NULL = 0xf6;
const FLOAT_16 = 0xf9;
const FLOAT_32 = 0xfa;
const FLOAT_64 = 0xfb;

type ElementType = readonly [
  bytes: number,
  read: (view: DataView, at: number) => JsonValue,
];

/** Elements of typed arrays, by tag. The last one is RedisJSON's own, for bfloat16. */
const ELEMENT_TYPES: ReadonlyMap<number, ElementType> = new Map<
  number,
  ElementType
>([
  [64, [1, (view, at) => view.getUint8(at)]],
  [69, [2, (view, at) => view.getUint16(at, true)]],
  [70, [4, (view, at) => view.getUint32(at, true)]],
  [71, [8, (view, at) => fromInteger(view.getBigUint64(at, true))]],
  [72, [1, (view, at) => view.getInt8(at)]],
  [77, [2, (view, at) => view.getInt16(at, true)]],
  [78, [4, (view, at) => view.getInt32(at, true)]],
  [79, [8, (view, at) => fromInteger(view.getBigInt64(at, true))]],
  [84, [2, (view, at) => float(view.getFloat16(at, true))]],
  [85, [4, (view, at) => float(view.getFloat32(at, true))]],
  [86, [8, (view, at) => float(view.getFloat64(at, true))]],
  [0x10000, [2, (view, at) => float(fromBfloat16(view.getUint16(at, true)))]],
]);

/** JSON has no infinity and no NaN; RedisJSON loads them as null. */
function float(value: number): JsonValue {
  return Number.isFinite(value) ? fromDouble(value) : null;
}

function invalid(what: string): JsonSyntaxError {
  return new JsonSyntaxError(`invalid CBOR: ${what}`);
}

/**
 * Writes the text of one CBOR item. The parser's limits apply to that as to any other.
 *
 * @throws JsonSyntaxError, JsonLimitError, JsonTooLarge
 */
export function writeCbor(writer: JsonWriter, bytes: Uint8Array): void {
  new CborReader(bytes, writer).read();
}

class CborReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  readonly #writer: JsonWriter;
  #at = 0;

  constructor(bytes: Uint8Array, writer: JsonWriter) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#writer = writer;
  }

  read(): void {
    this.#value(DOCUMENT_DEPTH_MAX);
    if (this.#at !== this.#bytes.length) throw invalid("trailing bytes");
  }

  /** Skips bytes; returns where they begin. */
  #skip(length: number): number {
    const start = this.#at;
    if (length > this.#bytes.length - start) throw invalid("unexpected end");
    this.#at += length;
    return start;
  }

  /** The argument of the item that begins with a byte. */
  #argument(first: number): number | bigint {
    const low = first & 31;
    const view = this.#view;
    switch (low - ARGUMENT_FOLLOWS) {
      case 0:
        return view.getUint8(this.#skip(1));
      case 1:
        return view.getUint16(this.#skip(2));
      case 2:
        return view.getUint32(this.#skip(4));
      case 3:
        return view.getBigUint64(this.#skip(8));
    }
    if (low > ARGUMENT_FOLLOWS) throw invalid("no definite length");
    return low;
  }

  /** An argument that counts bytes or items, of which each takes a byte at least. */
  #count(first: number): number {
    const count = Number(this.#argument(first));
    if (count > this.#bytes.length - this.#at) throw invalid("unexpected end");
    return count;
  }

  /** The length of the next item, which must be of a major type. */
  #lengthOf(major: number): number {
    const first = this.#bytes[this.#skip(1)];
    if (first >> 5 !== major) throw invalid("unexpected type");
    return this.#count(first);
  }

  #value(depthLeft: number): void {
    const first = this.#bytes[this.#skip(1)];
    const major = first >> 5;
    if (major >= ARRAY && major <= TAG && depthLeft === 0) {
      throw invalid("nested too deeply");
    }
    switch (major) {
      case UNSIGNED:
      case NEGATIVE:
        return this.#writer.value(this.#integer(first));
      case TEXT:
        return this.#text(this.#count(first));
      case ARRAY:
        return this.#members(
          "[]",
          this.#count(first),
          () => this.#value(depthLeft - 1),
        );
      case MAP:
        return this.#members("{}", this.#count(first), () => {
          this.#text(this.#lengthOf(TEXT));
          this.#writer.syntax(":");
          this.#value(depthLeft - 1);
        });
      case TAG:
        return this.#typedArray(Number(this.#argument(first)));
    }
    this.#writer.value(this.#simple(first));
  }

  #integer(first: number): JsonValue {
    const argument = this.#argument(first);
    const isNegative = first >> 5 === NEGATIVE;
    if (typeof argument === "number") {
      return isNegative ? -1 - argument : argument;
    }
    const value = isNegative ? -1n - argument : argument;
    if (value < INT64_MIN) throw invalid("integer out of range");
    return fromInteger(value);
  }

  #simple(first: number): JsonValue {
    const view = this.#view;
    switch (first) {
      case FALSE:
      case TRUE:
        return first === TRUE;
      case NULL:
        return null;
      case FLOAT_16:
        return float(view.getFloat16(this.#skip(2)));
      case FLOAT_32:
        return float(view.getFloat32(this.#skip(4)));
      case FLOAT_64:
        return float(view.getFloat64(this.#skip(8)));
    }
    throw invalid("unexpected type");
  }

  #text(length: number): void {
    if (length > STRING_LENGTH_MAX) throw exceeded("string");
    const start = this.#skip(length);
    this.#writer.value(needText(this.#bytes.subarray(start, start + length)));
  }

  #members(brackets: string, count: number, next: () => void): void {
    this.#writer.syntax(brackets[0]);
    for (let i = 0; i < count; i++) {
      if (i > 0) this.#writer.syntax(",");
      next();
    }
    this.#writer.syntax(brackets[1]);
  }

  #typedArray(tag: number): void {
    const type = ELEMENT_TYPES.get(tag);
    if (type === undefined) throw invalid("unknown tag");
    const [bytes, read] = type;
    const length = this.#lengthOf(BYTES) / bytes;
    if (!Number.isInteger(length)) throw invalid("partial element");
    this.#members(
      "[]",
      length,
      () => this.#writer.value(read(this.#view, this.#skip(bytes))),
    );
  }
}
