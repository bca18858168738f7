/** The changes that one command makes to a document. */

import {
  ARRAY_LENGTH_MAX,
  DOCUMENT_DEPTH_MAX,
  OBJECT_SIZE_MAX,
  STRING_LENGTH_MAX,
  TEXT_DEPTH_MAX,
} from "./limits.ts";
import { childOf, type JsonNode, keysTo } from "./path/mod.ts";
import { JsonSyntaxError, JsonTooLarge } from "./problems.ts";
import { valueBytes } from "./size.ts";
import {
  cloneValue,
  depthOf,
  isContainer,
  type JsonArray,
  JsonObject,
  type JsonValue,
  utf8Length,
} from "./value.ts";
import { forReadingWhole, membersOf } from "./view.ts";
import type { JsonWork } from "./work.ts";

/** A document as commands see it. */
export interface JsonDocument {
  root: JsonValue;
}

/** The keys and indexes from the root to a place. */
export type JsonLocation = readonly (string | number)[];

/** The places to remove within a container: null for a member itself, or those within it. */
type Removals = Map<string | number, Removals | null>;

/** The heap that a container with removals takes. */
const REMOVALS_BYTES = 240;

/**
 * Changes go straight to the document's views (view.ts), whose storage rolls them back if the
 * command fails.
 */
export class JsonEdit {
  readonly document: JsonDocument;
  readonly work: JsonWork;

  constructor(document: JsonDocument, work: JsonWork) {
    this.document = document;
    this.work = work;
  }

  /**
   * Before a value is copied to many places: refuses at once what would be
   * refused in the end.
   *
   * @throws JsonTooLarge
   */
  reserve(places: number, values: readonly JsonValue[]): void {
    if (places < 2) return;
    const bytes = values.reduce<number>(
      (sum, each) => sum + valueBytes(each),
      0,
    );
    if (places * bytes > this.work.bytesLeft) throw new JsonTooLarge();
  }

  // ------------------------------------------------------------- locations

  /** The value at a location as the document is now, if there is one. */
  valueAt(location: JsonLocation): JsonValue | undefined {
    let value: JsonValue | undefined = this.document.root;
    for (const key of location) {
      if (value === undefined || !isContainer(value)) return undefined;
      value = childOf(value, key);
    }
    return value;
  }

  /**
   * Replaces the value at a location; false if there is none any more, since
   * an earlier change of the same command took it away.
   */
  replaceAt(location: JsonLocation, value: JsonValue): boolean {
    checkDepth(location.length, value);
    if (location.length === 0) {
      this.document.root = value;
      return true;
    }
    const container = this.valueAt(location.slice(0, -1));
    const key = location[location.length - 1];
    if (container === undefined || !isContainer(container)) return false;
    const members = membersOf(container)!;
    const isIndex = typeof key === "number";
    if (isIndex !== Array.isArray(container) || !members.has(key)) return false;
    members.set(key, value);
    return true;
  }

  // --------------------------------------------------------------- objects

  /** Adds a key to an object that stands `depth` levels deep and has it not. */
  addKey(
    object: JsonObject,
    depth: number,
    key: string,
    value: JsonValue,
  ): void {
    checkDepth(depth + 1, value);
    if (object.size >= OBJECT_SIZE_MAX) throw new JsonTooLarge();
    object.set(key, value);
  }

  #removeKey(object: JsonObject, key: string): void {
    if (object.has(key)) membersOf(object)!.remove(key, 1);
  }

  // ---------------------------------------------------------------- arrays

  /** Inserts values into an array that stands `depth` levels deep. */
  insert(
    array: JsonArray,
    depth: number,
    index: number,
    values: readonly JsonValue[],
  ): void {
    if (array.length + values.length > ARRAY_LENGTH_MAX) {
      throw new JsonTooLarge();
    }
    for (const value of values) checkDepth(depth + 1, value);
    membersOf(array)!.insert(index, values);
  }

  remove(array: JsonArray, index: number, count: number): void {
    if (count > 0) membersOf(array)!.remove(index, count);
  }

  /** Removes an element and returns a copy, since a view would be gone by the time that it is replied. */
  take(array: JsonArray, index: number): JsonValue {
    const member = array[index];
    const found = isContainer(member) ? forReadingWhole(member) : member;
    this.work.hold(valueBytes(found));
    const value = cloneValue(found);
    this.remove(array, index, 1);
    return value;
  }

  /**
   * Removes what is at some places, and everything below them; returns how many
   * there were, those below others not counted.
   */
  removeNodes(nodes: readonly JsonNode[]): number {
    const all: Removals = new Map();
    for (const node of nodes) {
      const location = keysTo(node, this.work);
      const last = location.pop()!;
      let removals: Removals | null = all;
      for (let i = 0; i < location.length && removals !== null; i++) {
        if (!removals.has(location[i])) {
          this.work.hold(REMOVALS_BYTES);
          removals.set(location[i], new Map());
        }
        removals = removals.get(location[i])!;
      }
      removals?.set(last, null);
    }
    return this.#removeWithin([], all);
  }

  /** Goes through an array from its start, and removes neighbors together. */
  #removeWithin(location: JsonLocation, removals: Removals): number {
    const keys = [...removals.keys()];
    if (typeof keys[0] === "number") keys.sort((a, b) => +a - +b);
    let container: JsonValue | undefined = undefined;
    let removed = 0;
    let shift = 0;
    for (let i = 0, count = 1; i < keys.length; i += count, count = 1) {
      const key = keys[i];
      const within = removals.get(key);
      if (within) {
        const current = typeof key === "number" ? key - shift : key;
        removed += this.#removeWithin([...location, current], within);
        container = undefined;
        continue;
      }
      container ??= this.valueAt(location);
      if (typeof key === "string") {
        this.#removeKey(container as JsonObject, key);
      } else {
        while (removals.get(key + count) === null) count++;
        this.remove(container as JsonArray, key - shift, count);
        shift += count;
      }
      removed += count;
    }
    return removed;
  }

  /**
   * Merges a patch into the value at a location, as RFC 7396 has it; false if
   * there is none any more.
   */
  merge(location: JsonLocation, patch: JsonValue): boolean {
    const value = this.valueAt(location);
    if (value === undefined) return false;
    if (!(patch instanceof JsonObject)) return this.replaceAt(location, patch);
    if (value instanceof JsonObject) {
      this.#mergeInto(value, location.length, patch);
    } else {
      const merged = new JsonObject();
      fillFrom(merged, patch);
      this.replaceAt(location, merged);
    }
    return true;
  }

  #mergeInto(object: JsonObject, depth: number, patch: JsonObject): void {
    patch.forEach((key, value) => {
      const old = object.get(key);
      if (value === null) this.#removeKey(object, key);
      else if (old === undefined) {
        this.addKey(object, depth, key, merged(value));
      } else if (value instanceof JsonObject && old instanceof JsonObject) {
        this.#mergeInto(old, depth + 1, value);
      } else {
        const replacement = merged(value);
        checkDepth(depth + 1, replacement);
        object.set(key, replacement);
      }
    });
  }
}

/** The result of a patch applied to nothing: the patch, without members that are null. */
function merged(patch: JsonValue): JsonValue {
  if (!(patch instanceof JsonObject)) return patch;
  const object = new JsonObject();
  fillFrom(object, patch);
  return object;
}

function fillFrom(object: JsonObject, patch: JsonObject): void {
  patch.forEach((key, value) => {
    if (value !== null) object.set(key, merged(value));
  });
}

/** @throws JsonSyntaxError if a value would stand too deep */
function checkDepth(depth: number, value: JsonValue): void {
  if (depth + TEXT_DEPTH_MAX <= DOCUMENT_DEPTH_MAX) return;
  if (depth + depthOf(value) > DOCUMENT_DEPTH_MAX) {
    throw new JsonSyntaxError("recursion limit exceeded");
  }
}

/** A string after another; both must fit, also as UTF-8. */
export function concatenate(text: string, more: string): string {
  const length = text.length + more.length;
  if (
    length > STRING_LENGTH_MAX ||
    // A character takes three bytes at most.
    3 * length > STRING_LENGTH_MAX &&
      utf8Length(text) + utf8Length(more) > STRING_LENGTH_MAX
  ) throw new JsonTooLarge();
  return text + more;
}

/**
 * RedisJSON's order of places whose arrays change: what is within before what
 * it is in, later elements before earlier ones, members by name.
 */
export function fromWithin(left: JsonLocation, right: JsonLocation): number {
  const common = Math.min(left.length, right.length);
  for (let i = 0; i < common; i++) {
    const [one, other] = [left[i], right[i]];
    if (one === other) continue;
    if (typeof one === "number") return Number(other) - one;
    return one < other ? -1 : 1;
  }
  return right.length - left.length;
}
