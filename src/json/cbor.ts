/**
 * CBOR (RFC 8949) to values, as far as RedisJSON writes it into an RDB: items of definite
 * length, text keys, and arrays of numbers as little-endian typed arrays (RFC 8746).
 */

import { INT64_MIN } from "../base/int64.ts";
import { fromBfloat16, fromFloat16 } from "./float_formats.ts";
import {
  ARRAY_LENGTH_MAX,
  OBJECT_SIZE_MAX,
  STRING_LENGTH_MAX,
} from "./limits.ts";
import { fromDouble, fromInteger } from "./number.ts";
import {
  CONTAINER_BYTES,
  decodeText,
  ELEMENT_BYTES,
  KEY_BYTES,
  type ParseLimits,
} from "./parse.ts";
import { JsonSyntaxError, JsonTooLarge } from "./problems.ts";
import { valueBytes } from "./size.ts";
import { JsonObject, type JsonValue } from "./value.ts";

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
  [84, [2, (view, at) => float(fromFloat16(view.getUint16(at, true)))]],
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
 * The value of one CBOR item. The bytes are only read during the call.
 *
 * @throws JsonSyntaxError, JsonTooLarge
 */
export function parseCbor(bytes: Uint8Array, limits: ParseLimits): JsonValue {
  return new CborParser(bytes, limits.bytesMax).parse(limits.depthMax);
}

class CborParser {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #at = 0;
  /** Heap that the value may still take. */
  #bytesLeft: number;

  constructor(bytes: Uint8Array, bytesMax: number) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#bytesLeft = bytesMax;
  }

  parse(depthMax: number): JsonValue {
    const value = this.#value(depthMax);
    if (this.#at !== this.#bytes.length) throw invalid("trailing bytes");
    return value;
  }

  /** Skips bytes; returns where they begin. */
  #skip(length: number): number {
    const start = this.#at;
    if (length > this.#bytes.length - start) throw invalid("unexpected end");
    this.#at += length;
    return start;
  }

  #take(bytes: number): void {
    this.#bytesLeft -= bytes;
    if (this.#bytesLeft < 0) throw new JsonTooLarge();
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

  #value(depthLeft: number): JsonValue {
    const first = this.#bytes[this.#skip(1)];
    const major = first >> 5;
    if (major >= ARRAY && major <= TAG) {
      if (depthLeft === 0) throw invalid("nested too deeply");
      this.#take(CONTAINER_BYTES);
    }
    switch (major) {
      case UNSIGNED:
      case NEGATIVE:
        return this.#integer(first);
      case TEXT:
        return this.#text(this.#count(first));
      case ARRAY:
        return this.#array(
          this.#count(first),
          () => this.#value(depthLeft - 1),
        );
      case MAP:
        return this.#object(this.#count(first), depthLeft - 1);
      case TAG:
        return this.#typedArray(Number(this.#argument(first)));
    }
    return this.#simple(first);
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
        return float(fromFloat16(view.getUint16(this.#skip(2))));
      case FLOAT_32:
        return float(view.getFloat32(this.#skip(4)));
      case FLOAT_64:
        return float(view.getFloat64(this.#skip(8)));
    }
    throw invalid("unexpected type");
  }

  #text(length: number): string {
    if (length > STRING_LENGTH_MAX) throw new JsonTooLarge();
    const start = this.#skip(length);
    const text = decodeText(this.#bytes.subarray(start, start + length));
    this.#take(valueBytes(text));
    return text;
  }

  #array(length: number, next: () => JsonValue): JsonValue {
    if (length > ARRAY_LENGTH_MAX) throw new JsonTooLarge();
    this.#take(length * ELEMENT_BYTES);
    const array: JsonValue[] = [];
    while (array.length < length) array.push(next());
    // A copy has no spare capacity.
    return array.slice();
  }

  #typedArray(tag: number): JsonValue {
    const type = ELEMENT_TYPES.get(tag);
    if (type === undefined) throw invalid("unknown tag");
    const [bytes, read] = type;
    const length = this.#lengthOf(BYTES) / bytes;
    if (!Number.isInteger(length)) throw invalid("partial element");
    return this.#array(length, () => read(this.#view, this.#skip(bytes)));
  }

  #object(size: number, depthLeft: number): JsonObject {
    if (size > OBJECT_SIZE_MAX) throw new JsonTooLarge();
    this.#take(size * KEY_BYTES);
    const keys: string[] = [];
    const values: JsonValue[] = [];
    while (keys.length < size) {
      keys.push(this.#text(this.#lengthOf(TEXT)));
      values.push(this.#value(depthLeft));
    }
    return JsonObject.from(keys.slice(), values.slice());
  }
}
