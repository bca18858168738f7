/** Converts what a hash or a JSON document holds to the values of a field's type. */

import { toBfloat16 } from "../../json/mod.ts";
import { toBytes, trimAscii } from "../../base/byte_string.ts";
import type { FieldValue } from "../../types/fields.ts";
import { validShape } from "../geometry/shape.ts";
import { type ErrorCode, SearchError } from "../model/errors.ts";
import {
  type Field,
  type ShapeField,
  type TagField,
  vectorBytesOf,
  type VectorField,
} from "../model/schema.ts";
import { DOCUMENT_VECTORS_MAX } from "../vector/mod.ts";
import { INDEXED_BYTES_MAX, INDEXED_ITEMS_MAX } from "./limits.ts";
import { parseNumber } from "./numbers.ts";
import { foldCase } from "../../base/words.ts";

/** The latitudes that a geohash can hold. */
const LATITUDE_MAX = 85.05112878;

/** A document does not fit the schema, for the reason that `FT.INFO` reports. */
export class IndexingFailure extends SearchError {
  constructor(
    readonly field: Field,
    reason: string,
    code: ErrorCode = "GENERIC",
  ) {
    super(reason, code);
  }
}

/** Counts a document towards its limits, before the memory for its parts is taken. */
export class DocumentSize {
  #bytes = 0;
  #itemCount = 0;

  addTexts(field: Field, values: readonly FieldValue[]): void {
    for (const value of values) {
      if (typeof value === "string") this.#bytes += value.length;
    }
    if (this.#bytes <= INDEXED_BYTES_MAX) return;
    const reason =
      `The document has more than ${INDEXED_BYTES_MAX} bytes of text`;
    throw new IndexingFailure(field, reason);
  }

  addItems(field: Field, count: number): void {
    if ((this.#itemCount += count) <= INDEXED_ITEMS_MAX) return;
    const reason =
      `The document has more than ${INDEXED_ITEMS_MAX} terms and values`;
    throw new IndexingFailure(field, reason);
  }
}

function wrongJsonType(field: Field, value: FieldValue): IndexingFailure {
  const reason = typeof value === "string"
    ? "String type can represent only TEXT, TAG, GEO or GEOMETRY field"
    : typeof value === "number"
    ? "Numeric type can represent only NUMERIC field"
    : typeof value === "boolean"
    ? "Boolean type can be represent only TAG field"
    : "Object type can represent only GEOMETRY fields";
  return new IndexingFailure(
    field,
    `Invalid JSON type: ${reason}`,
    "JSON_TYPE_INVALID",
  );
}

/** The scalars of one type that a path matched, singly or as one array, without nulls. */
function scalarsOf(
  field: Field,
  values: readonly FieldValue[],
  type: "string" | "number",
): readonly FieldValue[] {
  let items = values;
  if (values.length === 1) {
    const [value] = values;
    const actual: string = typeof value;
    if (actual === type) return values;
    if (actual === "boolean" && field.type === "TAG") return [`${value}`];
    if (Array.isArray(value)) items = value;
    else if (value !== null) throw wrongJsonType(field, value);
  }
  if (items.includes(null)) items = items.filter((item) => item !== null);
  if (items.every((item) => (typeof item as string) === type)) return items;
  throw new IndexingFailure(
    field,
    type === "string"
      ? "TEXT/TAG fields can only contain strings or nulls"
      : "NUMERIC fields can only contain numeric or nulls",
  );
}

export function stringsOf(
  field: Field,
  values: readonly FieldValue[],
): readonly string[] {
  return scalarsOf(field, values, "string") as readonly string[];
}

export function numbersOf(
  field: Field,
  values: readonly FieldValue[],
  isJson: boolean,
): readonly number[] {
  if (isJson) return scalarsOf(field, values, "number") as readonly number[];
  const number = parseNumber(values[0] as string);
  if (number !== undefined) return [number];
  const quoted = (values[0] as string).slice(0, 256);
  throw new IndexingFailure(
    field,
    `Invalid numeric value: '${quoted}'`,
    "NUMERIC_VALUE_INVALID",
  );
}

export function tagsOf(
  field: TagField,
  texts: readonly string[],
  size: DocumentSize,
): string[] {
  const { separator } = field;
  const tags: string[] = [];
  for (const text of texts) {
    const isSplit = separator !== "" && text.includes(separator);
    const pieces = isSplit
      ? text.split(separator, INDEXED_ITEMS_MAX + 1)
      : [text];
    size.addItems(field, pieces.length);
    for (const piece of pieces) {
      const tag = separator === "" ? piece : trimAscii(piece);
      if (tag === "" && !field.indexesEmpty) continue;
      tags.push(field.isCaseSensitive ? tag : foldCase(tag));
    }
  }
  return tags;
}

/** Parses `longitude,latitude` or `longitude latitude`. */
export function pointOf(field: Field, text: string): [number, number] {
  if (text.length > 128) {
    throw new IndexingFailure(
      field,
      "Geo string cannot be longer than 128 bytes",
      "PARSE_ARGS",
    );
  }
  const parts = /^([^ ,]+)[ ,] *(\S+)$/.exec(text);
  const [longitude, latitude] = parts?.slice(1).map(parseNumber) ?? [];
  if (longitude === undefined || latitude === undefined) {
    throw new IndexingFailure(field, "Invalid geo string", "PARSE_ARGS");
  }
  if (Math.abs(longitude) > 180 || Math.abs(latitude) > LATITUDE_MAX) {
    const point = `${longitude.toFixed(6)}, ${latitude.toFixed(6)}`;
    throw new IndexingFailure(
      field,
      `Invalid geo coordinates: ${point}`,
      "GEO_COORDINATES_INVALID",
    );
  }
  return [longitude, latitude];
}

export function checkSingleShape(
  field: ShapeField,
  values: readonly FieldValue[],
): void {
  if (values.length > 1) {
    throw new IndexingFailure(
      field,
      "GEOMETRY field does not support array type",
    );
  }
  if (!Array.isArray(values[0])) return;
  throw new IndexingFailure(
    field,
    "Invalid JSON type: Array type cannot represent GEOMETRY field",
    "JSON_TYPE_INVALID",
  );
}

/** The one shape of a field, or none for null. */
export function shapesOf(
  field: ShapeField,
  texts: readonly string[],
): { field: ShapeField; text: string; bounds: readonly number[] }[] {
  try {
    return texts.map((text) => ({
      field,
      text,
      bounds: validShape(text, field).bounds,
    }));
  } catch (error) {
    if (!(error instanceof SearchError)) throw error;
    throw new IndexingFailure(field, `Error indexing geoshape: ${error.text}`);
  }
}

function vectorFromBlob(field: VectorField, blob: string): Uint8Array {
  const expected = vectorBytesOf(field);
  if (blob.length === expected) return toBytes(blob);
  throw new IndexingFailure(
    field,
    `Could not add vector with blob size ${blob.length} (expected size ${expected})`,
    "VECTOR_BLOB_SIZE_MISMATCH",
  );
}

const ENCODERS: Record<
  VectorField["component"],
  (numbers: number[]) => { buffer: ArrayBuffer }
> = {
  FLOAT32: (numbers) => new Float32Array(numbers),
  FLOAT64: (numbers) => new Float64Array(numbers),
  FLOAT16: (numbers) => new Float16Array(numbers),
  BFLOAT16: (numbers) => Uint16Array.from(numbers, toBfloat16),
  INT8: (numbers) => new Int8Array(numbers),
  UINT8: (numbers) => new Uint8Array(numbers),
};

function vectorFromArray(field: VectorField, array: FieldValue): Uint8Array {
  if (!Array.isArray(array)) throw wrongJsonType(field, array);
  if (array.length !== field.dimension) {
    throw new IndexingFailure(
      field,
      array.length === 0
        ? "Empty array for vector field on JSON document"
        : `Invalid vector length. Expected ${field.dimension}, got ${array.length}`,
      "VECTOR_LEN_BAD",
    );
  }
  const isInteger = field.component.endsWith("INT8");
  const least = field.component === "INT8" ? -128 : 0;
  const invalid = array.findIndex((item) =>
    typeof item !== "number" ||
    isInteger &&
      !(Number.isInteger(item) && item >= least && item < least + 256)
  );
  if (invalid >= 0) {
    const reason = `Invalid vector element at index ${invalid}`;
    throw new IndexingFailure(field, reason);
  }
  return new Uint8Array(ENCODERS[field.component](array).buffer);
}

export function vectorsOf(
  field: VectorField,
  values: readonly FieldValue[],
  isJson: boolean,
): Uint8Array[] {
  const [first] = values;
  if (!isJson) return [vectorFromBlob(field, first as string)];
  const isNested = values.length === 1 && Array.isArray(first) &&
    Array.isArray(first[0]);
  const arrays = (isNested ? first as FieldValue[] : values)
    .filter((value) => value !== null);
  if (arrays.length > DOCUMENT_VECTORS_MAX) {
    const reason = `The field has more than ${DOCUMENT_VECTORS_MAX} vectors`;
    throw new IndexingFailure(field, reason);
  }
  return arrays.map((array) => vectorFromArray(field, array));
}
