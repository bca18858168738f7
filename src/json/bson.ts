/**
 * BSON (bsonspec.org) to JSON text, for `FORMAT BSON`. Only the types that JSON has are
 * read. The result is text, so that the parser's limits apply to it as to any other value.
 *
 *     document  length:i32  element…  0
 *     element   type:u8  name  0  value
 *     string    length:i32  bytes  0
 */

import { needText } from "./input.ts";
import { BSON_BYTES_MAX, TEXT_DEPTH_MAX } from "./limits.ts";
import { fromDouble, fromInteger } from "./number.ts";
import { JsonLimitError, JsonSyntaxError } from "./problems.ts";
import type { JsonWriter } from "./serialize.ts";
import type { JsonValue } from "./value.ts";

const END = 0x00;
const DOUBLE = 0x01;
const STRING = 0x02;
const DOCUMENT = 0x03;
const ARRAY = 0x04;
const BOOLEAN = 0x08;
const NULL = 0x0a;
const INT_32 = 0x10;
const INT_64 = 0x12;

/**
 * Writes the value of a document's first element, which is what RedisJSON stores; `null` if it
 * has none.
 *
 * @throws JsonSyntaxError, JsonLimitError
 */
export function writeBson(writer: JsonWriter, bytes: Uint8Array): void {
  if (bytes.length > BSON_BYTES_MAX) {
    throw new JsonLimitError("ERR BSON document too large");
  }
  if (new BsonReader(bytes, writer).elements(0, false) === 0) {
    writer.value(null);
  }
}

function invalid(): JsonSyntaxError {
  return new JsonSyntaxError("ERR invalid BSON");
}

class BsonReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  /** Undefined behind the first element: the rest is only checked. */
  #writer: JsonWriter | undefined;
  #at = 0;

  constructor(bytes: Uint8Array, writer: JsonWriter) {
    this.#writer = writer;
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Reads a document that is `depth` levels deep, and returns the number of its elements. */
  elements(depth: number, withNames: boolean): number {
    if (depth > TEXT_DEPTH_MAX) {
      throw new JsonSyntaxError("recursion limit exceeded");
    }
    const end = this.#at + this.#int32();
    let count = 0;
    for (let type = this.#byte(); type !== END; type = this.#byte()) {
      const name = this.#string(this.#bytes.indexOf(0, this.#at) - this.#at);
      if (count++ > 0) this.#writer?.syntax(",");
      if (withNames) {
        this.#writer?.value(name);
        this.#writer?.syntax(":");
      }
      this.#value(type, depth);
      if (depth === 0) this.#writer = undefined;
    }
    if (this.#at !== end) throw invalid();
    return count;
  }

  #value(type: number, depth: number): void {
    if (type !== DOCUMENT && type !== ARRAY) {
      const value = this.#scalar(type);
      return this.#writer?.value(value);
    }
    this.#writer?.syntax(type === ARRAY ? "[" : "{");
    this.elements(depth + 1, type === DOCUMENT);
    this.#writer?.syntax(type === ARRAY ? "]" : "}");
  }

  #scalar(type: number): JsonValue {
    switch (type) {
      case DOUBLE: {
        const value = this.#view.getFloat64(this.#take(8), true);
        if (Number.isFinite(value)) return fromDouble(value);
        break;
      }
      case STRING:
        return this.#string(this.#int32() - 1);
      case BOOLEAN:
        return this.#byte() !== 0;
      case NULL:
        return null;
      case INT_32:
        return this.#int32();
      case INT_64:
        return fromInteger(this.#view.getBigInt64(this.#take(8), true));
    }
    throw new JsonSyntaxError("ERR BSON value has no equivalent in JSON");
  }

  /** Reads so many bytes and the zero behind them. */
  #string(length: number): string {
    const start = this.#take(length);
    if (this.#byte() !== 0) throw invalid();
    return needText(this.#bytes.subarray(start, start + length));
  }

  #byte(): number {
    return this.#bytes[this.#take(1)];
  }

  #int32(): number {
    return this.#view.getInt32(this.#take(4), true);
  }

  /** Skips bytes, and returns where they begin. */
  #take(length: number): number {
    const start = this.#at;
    if (length < 0 || start + length > this.#bytes.length) throw invalid();
    this.#at += length;
    return start;
  }
}
