/** Places in a document, and the parts of a compiled path that find them. */

import { type JsonArray, JsonObject, type JsonValue } from "../value.ts";
import type { JsonWork } from "../work.ts";

/** A place in a document; the root has no parent. */
export interface JsonNode {
  readonly value: JsonValue;
  readonly parent: JsonNode | undefined;
  /** Its key or index in the parent's value. */
  readonly key: string | number;
}

/** The search that a filter is part of. */
export interface JsonSearch {
  readonly root: JsonValue;
  readonly work: JsonWork;
}

/** Whether a filter accepts a value. */
export type JsonTest = (current: JsonValue, search: JsonSearch) => boolean;

export type JsonSelector =
  | { readonly kind: "name"; readonly name: string }
  | { readonly kind: "index"; readonly index: number }
  | {
    readonly kind: "slice";
    readonly start: number | undefined;
    readonly stop: number | undefined;
    readonly step: number | undefined;
  }
  | { readonly kind: "wildcard" }
  | { readonly kind: "filter"; readonly test: JsonTest };

export interface JsonSegment {
  /** It looks at the node itself and everything below it. */
  readonly isDescendant: boolean;
  readonly selectors: readonly JsonSelector[];
}

/** Heap that the keys to a place take, besides a slot for each. */
const KEYS_BYTES = 48;
const KEY_BYTES = 8;

/** The keys from the root to a place. @throws JsonLimitError */
export function keysTo(node: JsonNode, work?: JsonWork): (string | number)[] {
  let depth = 0;
  for (let at = node; at.parent !== undefined; at = at.parent) depth++;
  if (work !== undefined) {
    work.step(depth);
    work.hold(KEYS_BYTES + depth * KEY_BYTES);
  }
  // Of the right length at once: an array that grows takes room for 17 elements.
  const keys = new Array<string | number>(depth);
  for (let at = node; at.parent !== undefined; at = at.parent) {
    keys[--depth] = at.key;
  }
  return keys;
}

/** The value at a key of a container, if there is one. */
export function childOf(
  container: JsonArray | JsonObject,
  key: string | number,
): JsonValue | undefined {
  if (Array.isArray(container)) {
    return typeof key === "number" ? container[key] : undefined;
  }
  return typeof key === "string" ? container.get(key) : undefined;
}

/** A child by its key, or by its index, which may count from the end. */
export function childAt(
  value: JsonValue,
  key: string | number,
): JsonValue | undefined {
  if (typeof key === "string") {
    return value instanceof JsonObject ? value.get(key) : undefined;
  }
  if (!Array.isArray(value)) return undefined;
  return value[indexIn(value, key)];
}

/** An index that may count from the end as one from the start; there may be no such element. */
export function indexIn(array: readonly JsonValue[], index: number): number {
  return index < 0 ? array.length + index : index;
}

/** The value that keys and indexes lead to, if there is one. */
export function valueAlong(
  keys: readonly (string | number)[],
  start: JsonValue,
): JsonValue | undefined {
  let value: JsonValue | undefined = start;
  for (let i = 0; i < keys.length && value !== undefined; i++) {
    value = childAt(value, keys[i]);
  }
  return value;
}
