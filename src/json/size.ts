/**
 * The bytes that V8's heap takes for the tree of a value (64-bit, without pointer compression).
 * Commands budget their memory by them, and `JSON.DEBUG MEMORY` reports them.
 */

import {
  INDEXED_KEYS_MIN,
  JsonObject,
  type JsonValue,
  WholeDouble,
} from "./value.ts";

const SLOT_BYTES = 8;
/** An array with the header of its elements. */
const ARRAY_BYTES = 48;
/** A {@linkcode JsonObject} with two arrays. */
const OBJECT_BYTES = 152;
/** A key's slot and its value's. */
const ENTRY_BYTES = 2 * SLOT_BYTES;
/** A key's share of the index of an object that has one. */
const INDEX_ENTRY_BYTES = 40;
const STRING_BYTES = 16;
const DOUBLE_BYTES = 16;
const WHOLE_DOUBLE_BYTES = 40;
const BIGINT_BYTES = 24;
/** Integers up to here are kept in the slot itself. */
const SMALL_INTEGER_MAX = 2 ** 31 - 1;

// deno-lint-ignore no-control-regex
const WIDE = /[^\x00-\xff]/;
/** Up to here a loop is faster than the call of a regular expression. */
const LOOPED_LENGTH_MAX = 32;

function isWide(text: string): boolean {
  if (text.length > LOOPED_LENGTH_MAX) return WIDE.test(text);
  for (let i = 0; i < text.length; i++) {
    if (text.charCodeAt(i) > 0xff) return true;
  }
  return false;
}

/** Bytes of a string: one or two a character. */
function stringBytes(text: string): number {
  const bytes = isWide(text) ? 2 * text.length : text.length;
  return STRING_BYTES + ((bytes + 7) & ~7);
}

/** Bytes of the slots of an object of so many keys. */
function entriesBytes(count: number): number {
  const index = count >= INDEXED_KEYS_MIN ? INDEX_ENTRY_BYTES : 0;
  return count * (ENTRY_BYTES + index);
}

/** Bytes of a value, its slot not counted. */
export function valueBytes(value: JsonValue): number {
  switch (typeof value) {
    case "string":
      return stringBytes(value);
    case "number":
      return Number.isInteger(value) && Math.abs(value) <= SMALL_INTEGER_MAX
        ? 0
        : DOUBLE_BYTES;
    case "bigint":
      return BIGINT_BYTES;
    case "boolean":
      return 0;
  }
  if (value === null) return 0;
  if (value instanceof WholeDouble) return WHOLE_DOUBLE_BYTES;
  if (value instanceof JsonObject) return objectBytes(value);
  let bytes = ARRAY_BYTES + value.length * SLOT_BYTES;
  for (const element of value) bytes += valueBytes(element);
  return bytes;
}

function objectBytes(object: JsonObject): number {
  let bytes = OBJECT_BYTES + entriesBytes(object.size);
  object.forEach((key, value) => bytes += stringBytes(key) + valueBytes(value));
  return bytes;
}
