/**
 * BSON (bsonspec.org) to JSON text, for `FORMAT BSON`. Only the types that JSON has are
 * read. The result is text, so that the parser's limits apply to it as to any other value.
 *
 *     document  length:i32  element…  0
 *     element   type:u8  name  0  value
 *     string    length:i32  bytes  0
 */

import { BSON_BYTES_MAX, TEXT_DEPTH_MAX } from "./limits.ts";
import { formatDouble } from "./number.ts";
import { decodeText } from "./parse.ts";
import { JsonLimitError, JsonSyntaxError } from "./problems.ts";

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
 * The value of a document's first element, which is what RedisJSON stores; `null` if it
 * has none.
 *
 * @throws JsonSyntaxError, JsonLimitError
 */
export function bsonToJson(bytes: Uint8Array): Uint8Array {
  if (bytes.length > BSON_BYTES_MAX) {
    throw new JsonLimitError("ERR BSON document too large");
  }
  const [first = "null"] = new BsonReader(bytes).elements(0, false);
  return new TextEncoder().encode(first);
}

function invalid(): JsonSyntaxError {
  return new JsonSyntaxError("ERR invalid BSON");
}

class BsonReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Reads a document that is `depth` levels deep, and returns the text of each element. */
  elements(depth: number, withNames: boolean): string[] {
    if (depth > TEXT_DEPTH_MAX) {
      throw new JsonSyntaxError("recursion limit exceeded");
    }
    const end = this.#at + this.#int32();
    const texts: string[] = [];
    for (let type = this.#byte(); type !== END; type = this.#byte()) {
      const name = this.#string(this.#bytes.indexOf(0, this.#at) - this.#at);
      const value = this.#value(type, depth);
      texts.push(withNames ? `${name}:${value}` : value);
    }
    if (this.#at !== end) throw invalid();
    return texts;
  }

  #value(type: number, depth: number): string {
    switch (type) {
      case DOUBLE: {
        const value = this.#view.getFloat64(this.#take(8), true);
        if (Number.isFinite(value)) return formatDouble(value);
        break;
      }
      case STRING:
        return this.#string(this.#int32() - 1);
      case DOCUMENT:
        return `{${this.elements(depth + 1, true).join(",")}}`;
      case ARRAY:
        return `[${this.elements(depth + 1, false).join(",")}]`;
      case BOOLEAN:
        return `${this.#byte() !== 0}`;
      case NULL:
        return "null";
      case INT_32:
        return `${this.#int32()}`;
      case INT_64:
        return `${this.#view.getBigInt64(this.#take(8), true)}`;
    }
    throw new JsonSyntaxError("ERR BSON value has no equivalent in JSON");
  }

  /** Reads so many bytes and the zero behind them, and returns them quoted. */
  #string(length: number): string {
    const start = this.#take(length);
    if (this.#byte() !== 0) throw invalid();
    const text = decodeText(this.#bytes.subarray(start, start + length));
    return JSON.stringify(text);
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
