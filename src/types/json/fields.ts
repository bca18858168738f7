/** Reads the fields of JSON documents by JSONPath. */

import {
  type ByteString,
  fromBytes,
  fromText,
  toText,
} from "../../base/byte_string.ts";
import { TYPE_JSON } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import {
  FieldError,
  type FieldReader,
  type FieldValue,
  type ValueStores,
} from "../fields.ts";
import {
  compilePath,
  forReadingWhole,
  isLegacyPath,
  isNumber,
  JsonLimitError,
  JsonObject,
  JsonPathError,
  JsonTooLarge,
  type JsonValue,
  type JsonWork,
  toDouble,
} from "../../json/mod.ts";

/** The type of the keys that these functions read. */
export const JSON_TAG: number = TYPE_JSON;

/** The heap that a value takes in a result, besides its text. */
const VALUE_BYTES = 16;

/** The reader of the values at a path. */
export function compileJsonField(selector: string): FieldReader {
  return compileReader(selector, fieldValueOf);
}

/** The reader that gives strings as they are, and other values as their text. */
export function compileJsonTexts(selector: string): FieldReader {
  return compileReader(selector, ({ json }, value, work) => {
    const text = typeof value === "string"
      ? fromText(value)
      : fromBytes(json.writer.write(value));
    work.hold(VALUE_BYTES + text.length);
    return text;
  });
}

/** The reader of numbers that change when the values at a path do. It parses no array or object. */
export function compileJsonDigests(selector: string): FieldReader {
  return compileReader(selector, ({ core, json }, value, work) => {
    const text = json.writer.write(value, undefined, work);
    const ptr = core.putBytes(text);
    if (ptr === 0) throw new OutOfMemory();
    work.hold(VALUE_BYTES);
    return Number(BigInt.asUintN(53, core.x.xxh3(ptr, text.length)));
  });
}

/** Whether a selector is such as `$t`. That is `$.t` here, but the member `$t` to JSON commands. */
export function omitsFirstPoint(selector: string): boolean {
  return selector[0] === "$" && isLegacyPath(selector);
}

/** The path that a stored definition or a logged command stands for. Releases up to 0.6.0 took invalid UTF-8 for U+FFFD. */
export function storedPath(selector: ByteString): ByteString {
  return fromText(toText(selector));
}

/** Whether the values at a path can differ from those that releases up to 0.6.0 found. */
export function hasNewMeaning(selector: ByteString): boolean {
  return selector.startsWith("\xef\xbb\xbf") || selector.includes("=~");
}

function compileReader(
  selector: string,
  convert: typeof fieldValueOf,
): FieldReader {
  const text = omitsFirstPoint(selector) ? `$.${selector.slice(1)}` : selector;
  const path = withFieldErrors(() => compilePath(text));
  return (stores, entry) =>
    withFieldErrors(() =>
      stores.json.read(
        entry,
        false,
        (root, work) =>
          path.values(root, work).map((value) => convert(stores, value, work)),
      )
    );
}

/** The copy counts against the budget, because a path can match one large value many times. */
function fieldValueOf(
  stores: ValueStores,
  value: JsonValue,
  work: JsonWork,
): FieldValue {
  work.step();
  work.hold(VALUE_BYTES);
  if (Array.isArray(value)) {
    return forReadingWhole(value).map((element) =>
      fieldValueOf(stores, element, work)
    );
  }
  if (value instanceof JsonObject) {
    const text = stores.json.writer.write(value);
    work.hold(text.length);
    return { json: fromBytes(text) };
  }
  if (typeof value === "string") {
    work.hold(value.length);
    return fromText(value);
  }
  return isNumber(value) ? toDouble(value) : value;
}

function withFieldErrors<Result>(run: () => Result): Result {
  try {
    return run();
  } catch (error) {
    if (error instanceof JsonPathError || error instanceof JsonLimitError) {
      throw new FieldError(error.message);
    }
    throw error instanceof JsonTooLarge ? new OutOfMemory() : error;
  }
}
