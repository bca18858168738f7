/** The changes that one command makes to a document. */

import {
  ARRAY_LENGTH_MAX,
  DOCUMENT_DEPTH_MAX,
  OBJECT_SIZE_MAX,
  STRING_LENGTH_MAX,
  TEXT_DEPTH_MAX,
} from "./limits.ts";
import { childOf, type JsonNode, keysTo } from "./path/mod.ts";
import { exceeded, JsonSyntaxError, JsonTooLarge } from "./problems.ts";
import { type NewValue, type Run, Span } from "./span.ts";
import {
  depthOf,
  isContainer,
  type JsonArray,
  JsonObject,
  type JsonValue,
  utf8Length,
} from "./value.ts";
import { membersOf } from "./view.ts";
import type { JsonWork } from "./work.ts";

/** A document as commands see it. */
export interface JsonDocument {
  readonly root: JsonValue;
  setRoot(value: NewValue): void;
}

/** The keys and indexes from the root to a place. */
export type JsonLocation = readonly (string | number)[];

/** The places to remove within a container: null for a member itself, or those within it. */
type Removals = Map<string | number, Removals | null>;

/** The heap that a container with removals takes. */
const REMOVALS_BYTES = 240;
/** The heap that a run of new members takes. */
const RUN_BYTES = 64;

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
  reserve(places: number, { length }: Span): void {
    if (places < 2 || this.work.isReplay) return;
    if (places * length > this.work.bytesLeft) throw new JsonTooLarge();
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
  replaceAt(location: JsonLocation, value: NewValue): boolean {
    checkDepth(location.length, value);
    if (location.length === 0) {
      this.document.setRoot(value);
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

  /** Appends a string to the one at a location, and returns the bytes of the result. */
  extend(location: JsonLocation, text: string, suffix: Span): number {
    const bytes = utf8Length(text) + suffix.source.stringBytes(suffix);
    if (bytes > STRING_LENGTH_MAX) throw exceeded("string");
    const members = location.length === 0
      ? undefined
      : membersOf(this.valueAt(location.slice(0, -1)) as JsonArray);
    if (members?.extend) members.extend(location.at(-1)!, suffix);
    else this.replaceAt(location, text + suffix.toValue());
    return bytes;
  }

  // --------------------------------------------------------------- objects

  /** Adds a key to an object that stands `depth` levels deep and has it not. */
  addKey(
    object: JsonObject,
    depth: number,
    key: string,
    value: NewValue,
  ): void {
    checkDepth(depth + 1, value);
    if (object.size >= OBJECT_SIZE_MAX) throw exceeded("object");
    membersOf(object)!.set(key, value);
  }

  #removeKey(object: JsonObject, key: string): void {
    if (object.has(key)) membersOf(object)!.remove(key, 1);
  }

  // ---------------------------------------------------------------- arrays

  /** Inserts the elements of an array into one that stands `depth` levels deep. */
  insert(array: JsonArray, depth: number, index: number, elements: Span): void {
    const run = elements.members();
    if (array.length + run.count > ARRAY_LENGTH_MAX) throw exceeded("array");
    checkDepth(depth, elements);
    membersOf(array)!.insert(index, run);
  }

  remove(array: JsonArray, index: number, count: number): void {
    if (count > 0) membersOf(array)!.remove(index, count);
  }

  /**
   * Removes what is at some places, and everything below them; returns how many
   * there were, those below others not counted.
   */
  removeNodes(nodes: readonly JsonNode[]): number {
    const all: Removals = new Map();
    for (const node of nodes) {
      const location = keysTo(node, this.work);
      const last = location.pop();
      if (last === undefined) throw new Error("the root is no member");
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
  merge(location: JsonLocation, patch: Span): boolean {
    const value = this.valueAt(location);
    if (value === undefined) return false;
    if (patch.isObject && value instanceof JsonObject) {
      this.#mergeInto(value, location.length, patch);
    } else {
      this.replaceAt(location, patch);
      removeNulls(() => this.valueAt(location), patch);
    }
    return true;
  }

  /** New members are added last, as many at once as follow each other in the patch. */
  #mergeInto(object: JsonObject, depth: number, patch: Span): void {
    const runs: Run[] = [];
    patch.forEach((value, name) => {
      const key = name.toValue() as string;
      if (value.isNull) return this.#removeKey(object, key);
      if (!object.has(key)) {
        checkDepth(depth + 1, value);
        const from = name.start - 1;
        if (runs.at(-1)?.to !== from) {
          this.work.hold(RUN_BYTES);
          runs.push({ container: patch, from, to: from, count: 0 });
        }
        runs.at(-1)!.to = value.end;
        return void runs.at(-1)!.count++;
      }
      const old = value.isObject ? object.get(key) : undefined;
      if (old instanceof JsonObject) {
        return this.#mergeInto(old, depth + 1, value);
      }
      checkDepth(depth + 1, value);
      membersOf(object)!.set(key, value);
      removeNulls(() => object.get(key), value);
    });
    for (const run of runs) addMembers(object, run);
  }
}

function addMembers(object: JsonObject, run: Run): void {
  let index = object.size;
  if (index + run.count > OBJECT_SIZE_MAX) throw exceeded("object");
  membersOf(object)!.insert(index, run);
  run.container.forEach((value) => {
    removeNulls(() => object.valueAt(index), value);
    index++;
  }, run);
}

/** Makes a stored copy of a patch the result of applying it to nothing: objects lose their null members. */
function removeNulls(copy: () => JsonValue | undefined, patch: Span): void {
  if (!patch.isObject) return;
  let found: JsonObject | undefined = undefined;
  const object = (): JsonObject => found ??= copy() as JsonObject;
  let index = 0;
  patch.forEach((value) => {
    if (value.isNull) return membersOf(object())!.remove(index, 1);
    removeNulls(() => object().valueAt(index), value);
    index++;
  });
}

/** @throws JsonSyntaxError if a value would stand too deep */
function checkDepth(depth: number, value: NewValue): void {
  if (depth + TEXT_DEPTH_MAX < DOCUMENT_DEPTH_MAX) return;
  const levels = depthOf(value instanceof Span ? value.toValue() : value);
  if (depth + levels > DOCUMENT_DEPTH_MAX) {
    throw new JsonSyntaxError("recursion limit exceeded");
  }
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
