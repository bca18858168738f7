/**
 * JSON values as commands see them: what RedisJSON tells apart stays apart.
 *
 * - An integer is a number if it is safe (at most 2^53 - 1 either way), else a
 *   bigint, up to those that 64 bits hold, signed or unsigned.
 * - A double with a fraction is a number. One without (`1.0`, `1e300`, `-0.0`)
 *   is a {@linkcode WholeDouble}, because a plain number would be an integer.
 * - Strings are valid Unicode: the parser lets nothing else in.
 */

/** Any JSON value. */
export type JsonValue =
  | null
  | boolean
  | string
  | JsonNumber
  | JsonArray
  | JsonObject;
export type JsonNumber = number | bigint | WholeDouble;
export type JsonArray = JsonValue[];

/** A double that has no fraction. */
export class WholeDouble {
  constructor(readonly value: number) {}
}

/** Objects of more keys than this have an index of them. */
export const INDEXED_KEYS_MIN = 9;

/** An object: keys in the order they came, each with its value in the slot of the same number. */
export class JsonObject {
  readonly #keys: string[];
  readonly #values: JsonValue[];
  #index: Map<string, number> | undefined;

  /** Of keys that differ, each with its value; the arrays are the object's then. */
  constructor(keys: string[] = [], values: JsonValue[] = []) {
    this.#keys = keys;
    this.#values = values;
  }

  get size(): number {
    return this.#keys.length;
  }

  #slotOf(key: string): number {
    const keys = this.#keys;
    if (keys.length < INDEXED_KEYS_MIN) return keys.indexOf(key);
    this.#index ??= new Map(keys.map((each, slot) => [each, slot]));
    return this.#index.get(key) ?? -1;
  }

  get(key: string): JsonValue | undefined {
    const slot = this.#slotOf(key);
    return slot < 0 ? undefined : this.#values[slot];
  }

  has(key: string): boolean {
    return this.#slotOf(key) >= 0;
  }

  keyAt(slot: number): string {
    return this.#keys[slot];
  }

  valueAt(slot: number): JsonValue {
    return this.#values[slot];
  }

  *keys(): Generator<string> {
    for (let slot = 0; slot < this.size; slot++) yield this.keyAt(slot);
  }

  /** Calls back for each key with its value, in order. */
  forEach(callback: (key: string, value: JsonValue) => void): void {
    for (let slot = 0; slot < this.size; slot++) {
      callback(this.keyAt(slot), this.valueAt(slot));
    }
  }
}

/** Names that `JSON.TYPE` gives. */
export type JsonType =
  | "null"
  | "boolean"
  | "integer"
  | "number"
  | "string"
  | "array"
  | "object";

export function typeOf(value: JsonValue): JsonType {
  switch (typeof value) {
    case "boolean":
    case "string":
      return typeof value as "boolean" | "string";
    case "number":
      return Number.isInteger(value) ? "integer" : "number";
    case "bigint":
      return "integer";
  }
  if (value === null) return "null";
  if (value instanceof WholeDouble) return "number";
  return Array.isArray(value) ? "array" : "object";
}

export function isNumber(value: JsonValue): value is JsonNumber {
  return typeof value === "number" || typeof value === "bigint" ||
    value instanceof WholeDouble;
}

export function isContainer(value: JsonValue): value is JsonArray | JsonObject {
  return Array.isArray(value) || value instanceof JsonObject;
}

/** Bytes of a string as UTF-8. */
export function utf8Length(text: string): number {
  let bytes = text.length;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code < 0x80) continue;
    // Each half of a surrogate pair is two of its four bytes.
    bytes += code < 0x800 || (code & 0xf800) === 0xd800 ? 1 : 2;
  }
  return bytes;
}

/** Levels of arrays and objects in a value; 0 for a scalar. */
export function depthOf(value: JsonValue): number {
  if (!isContainer(value)) return 0;
  let deepest = 0;
  const look = (each: JsonValue) => {
    if (isContainer(each)) deepest = Math.max(deepest, depthOf(each));
  };
  if (Array.isArray(value)) value.forEach(look);
  else value.forEach((_key, each) => look(each));
  return deepest + 1;
}
