/**
 * Views: arrays and objects that read and change their members where the core stores them,
 * in a text (text/) or in pages (paged/). Paths, filters and commands cannot tell them from
 * the nodes of a tree. A view lasts for one command.
 */

import { parseStored } from "./parse.ts";
import type { NewValue, Run, Span } from "./span.ts";
import { type JsonArray, JsonObject, type JsonValue } from "./value.ts";

/** The stored members of an array or object. Those of an object have indexes too. */
export interface Members {
  readonly length: number;
  keyAt(index: number): string;
  has(key: string | number): boolean;
  get(key: string | number): JsonValue | undefined;
  /** Replaces a member, or adds a key at the end. */
  set(key: string | number, value: NewValue): void;
  /** Inserts elements into an array, or members with new names at the end of an object. */
  insert(index: number, run: Run): void;
  /** Appends a string to the one that a member is. */
  extend?(key: string | number, suffix: Span): void;
  remove(key: string | number, count: number): void;
  /** The index of the next array or object that may have a key at some depth, or else the length. */
  nextContainer?(index: number, key: string | undefined): number;
  /** The container's canonical text, if that is at hand and no longer. It must be used at once. */
  text?(bytesMax: number): Uint8Array | undefined;
}

const MEMBERS: unique symbol = Symbol("members");
const NONE: never[] = [];
/** The longest text that becomes a tree at once. */
const PARSED_BYTES_MAX = 64 * 1024;

/** The view of an object. */
export class ObjectView extends JsonObject {
  readonly [MEMBERS]: Members;

  constructor(members: Members) {
    super(NONE, NONE);
    this[MEMBERS] = members;
  }

  override get size(): number {
    return this[MEMBERS].length;
  }

  override get(key: string): JsonValue | undefined {
    return this[MEMBERS].get(key);
  }

  override has(key: string): boolean {
    return this[MEMBERS].has(key);
  }

  override keyAt(slot: number): string {
    return this[MEMBERS].keyAt(slot);
  }

  override valueAt(slot: number): JsonValue {
    return this[MEMBERS].get(slot)!;
  }
}

function indexOf(name: string | symbol): number {
  return typeof name === "string" ? Number(name) : NaN;
}

const ARRAY_TRAPS: ProxyHandler<[Members]> = {
  get: (target, name) => {
    if (name === "length") return target[0].length;
    if (name === MEMBERS) return target[0];
    const index = indexOf(name);
    return Number.isNaN(index)
      ? Reflect.get(target, name)
      : target[0].get(index);
  },
  has: (target, name) => {
    const index = indexOf(name);
    return Number.isNaN(index) ? name in target : target[0].has(index);
  },
};

/** The view of an array. It is a proxy, because paths, filters and writers take JavaScript's arrays. */
export function arrayView(members: Members): JsonArray {
  return new Proxy<[Members]>([members], ARRAY_TRAPS) as unknown as JsonArray;
}

/** The members of an array or object if it is a view. */
export function membersOf(
  container: JsonArray | JsonObject,
): Members | undefined {
  return (container as { [MEMBERS]?: Members })[MEMBERS];
}

/** Reads the elements of an array without the cost of a view's proxy. */
export function elementsOf(
  array: readonly JsonValue[],
): (index: number) => JsonValue {
  const members = membersOf(array as JsonArray);
  return members === undefined
    ? (index) => array[index]
    : (index) => members.get(index)!;
}

/** The same container in the form that is quickest to read whole. */
export function forReadingWhole<T extends JsonArray | JsonObject>(
  container: T,
): T {
  const text = membersOf(container)?.text?.(PARSED_BYTES_MAX);
  return text === undefined ? container : parseStored(text) as T;
}
