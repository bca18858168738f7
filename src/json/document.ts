/** A document, and edits of it that can be taken back. */

import {
  ARRAY_LENGTH_MAX,
  DOCUMENT_DEPTH_MAX,
  OBJECT_SIZE_MAX,
  STRING_LENGTH_MAX,
  TEXT_DEPTH_MAX,
} from "./limits.ts";
import type { LruList, LruMember } from "./lru_list.ts";
import { childOf, type JsonNode } from "./path/mod.ts";
import { JsonSyntaxError, JsonTooLarge } from "./problems.ts";
import { keyBytes, slotsBytes, valueBytes } from "./size.ts";
import type { JsonWork } from "./work.ts";
import {
  depthOf,
  isContainer,
  type JsonArray,
  JsonObject,
  type JsonValue,
  utf8Length,
} from "./value.ts";

/** A document as commands see it. */
export interface Rooted {
  root: JsonValue;
}

/** The tree of a JSON value under a key, and its state in the `TreeCache`. */
export class JsonDocument implements LruMember<JsonDocument> {
  root: JsonValue;
  /** The size of the tree. */
  bytes: number;
  /** The number by which the core knows the tree. */
  readonly handle: number;
  /** The address of the document in the core; 0 once the tree is released. */
  block = 0;
  /** Edits that can still be rolled back, and so keep the tree from being evicted. */
  pins = 0;
  usedSeconds = 0;
  /** The length of a text for which the core had no space; 0 if there is none. */
  missingBytes = 0;
  list: LruList<JsonDocument> | undefined = undefined;
  older: JsonDocument | undefined = undefined;
  newer: JsonDocument | undefined = undefined;
  /** Number of the last command that looked at it (`JsonWork.allow`). */
  lookedAtBy = 0;
  /** An upper bound on the length of its text; kept only while it is large and limited. */
  textBytesMax = Infinity;

  constructor(root: JsonValue, bytes: number, handle: number) {
    this.root = root;
    this.bytes = bytes;
    this.handle = handle;
  }
}

/** The keys and indexes from the root to a place. */
export type JsonLocation = readonly (string | number)[];

/** Elements moved in about the time of a step. */
const ELEMENTS_A_STEP = 16;
/** Heap that it takes to remember how a change is undone. */
const UNDO_BYTES = 160;
/** Heap that a place takes that is to be removed: two sets may know it. */
const DOOMED_BYTES = 320;

/** Elements that `splice` is given at once: arguments of a call are limited. */
const SPLICE_MAX = 1024;

/**
 * Changes of one document, made by one command. Each knows how to undo itself
 * in time that does not depend on the document's size (inserting into an array
 * moves what is behind), and how many bytes it adds.
 */
export class JsonEdit<Document extends Rooted = Rooted> {
  readonly document: Document;
  readonly work: JsonWork;
  /** Bytes the document takes more. */
  bytes = 0;
  /** Bytes of what was removed, which is kept as long as it can be put back. */
  keptBytes = 0;
  /** Changes that have no entry in `#undos`. */
  protected changes = 0;
  /** Bytes the document may take more. */
  readonly #bytesMax: number;
  readonly #undos: (() => void)[] = [];
  #sparse: Set<JsonObject> | undefined = undefined;

  constructor(document: Document, work: JsonWork, bytesMax: number) {
    this.document = document;
    this.work = work;
    this.#bytesMax = bytesMax;
  }

  get isEmpty(): boolean {
    return this.#undos.length + this.changes === 0;
  }

  /** The heap that is kept for a rollback, beyond that of any single change. */
  get undoBytes(): number {
    return this.keptBytes + Math.max(0, this.#undos.length - 1) * UNDO_BYTES;
  }

  /** Takes everything back. */
  rollback(): void {
    for (
      let undo = this.#undos.pop();
      undo !== undefined;
      undo = this.#undos.pop()
    ) {
      undo();
    }
    this.bytes = 0;
    this.keptBytes = 0;
  }

  /**
   * Before a value is copied to many places: refuses at once what would be
   * refused in the end.
   *
   * @throws JsonTooLarge
   */
  reserve(places: number, valuesBytes: number): void {
    if (places * valuesBytes > this.work.bytesLeft) throw new JsonTooLarge();
  }

  /** Hears of each array or object before it changes. */
  protected willChange(_container: JsonArray | JsonObject): void {}

  /** The bytes that a value adds to the document's tree. */
  protected bytesOf(value: JsonValue): number {
    return valueBytes(value);
  }

  /** Counts a change before it is made. @throws JsonTooLarge, JsonLimitError */
  #count(added: number, removed: number): void {
    if (
      added > this.work.bytesLeft ||
      this.bytes + added - removed > this.#bytesMax
    ) throw new JsonTooLarge();
    this.work.hold(added + UNDO_BYTES);
    this.bytes += added - removed;
    this.keptBytes += removed;
  }

  /** Elements of an array move: thousands in the time of a few steps, but millions do, too. */
  #countMoved(elements: number): void {
    this.work.step(elements / ELEMENTS_A_STEP);
  }

  /** Tidies up once nothing can be taken back any more. */
  settle(): void {
    if (this.#sparse === undefined) return;
    for (const object of this.#sparse) if (object.isSparse) object.compact();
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
      this.#replaceRoot(value);
      return true;
    }
    const container = this.valueAt(location.slice(0, -1));
    const key = location[location.length - 1];
    if (container === undefined || !isContainer(container)) return false;
    const old = childOf(container, key);
    if (old === undefined) return false;
    this.#replaceChild(container, key, old, value);
    return true;
  }

  #replaceRoot(value: JsonValue): void {
    const { document } = this;
    const old = document.root;
    this.#count(this.bytesOf(value), this.bytesOf(old));
    document.root = value;
    this.#undos.push(() => document.root = old);
  }

  #replaceChild(
    container: JsonArray | JsonObject,
    key: string | number,
    old: JsonValue,
    value: JsonValue,
  ): void {
    this.#count(this.bytesOf(value), this.bytesOf(old));
    this.willChange(container);
    if (Array.isArray(container)) {
      container[key as number] = value;
      this.#undos.push(() => container[key as number] = old);
    } else {
      container.set(key as string, value);
      this.#undos.push(() => container.set(key as string, old));
    }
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
    this.#count(keyBytes(object.size, key) + this.bytesOf(value), 0);
    this.willChange(object);
    object.set(key, value);
    this.#undos.push(() => object.remove(key));
  }

  /** Removes a key; false if the object has it not. */
  removeKey(object: JsonObject, key: string): boolean {
    const value = object.get(key);
    if (value === undefined) return false;
    this.#count(0, keyBytes(object.size - 1, key) + this.bytesOf(value));
    this.willChange(object);
    const slot = object.remove(key);
    (this.#sparse ??= new Set()).add(object);
    this.#undos.push(() => object.restore(slot, key, value));
    return true;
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
    this.splice(array, index, 0, values);
  }

  remove(array: JsonArray, index: number, count: number): void {
    if (count > 0) this.splice(array, index, count, []);
  }

  /** Removes an element and returns it. */
  take(array: JsonArray, index: number): JsonValue {
    const value = array[index];
    this.remove(array, index, 1);
    return value;
  }

  /** Replaces `count` elements with values. */
  protected splice(
    array: JsonArray,
    index: number,
    count: number,
    values: readonly JsonValue[],
  ): void {
    const { length } = values;
    let added = slotsBytes(length);
    for (const value of values) added += this.bytesOf(value);
    let gone = slotsBytes(count);
    for (let i = index; i < index + count; i++) gone += this.bytesOf(array[i]);
    this.#count(added, gone);
    this.#countMoved(array.length - index);
    this.willChange(array);
    const removed = removeRange(array, index, count);
    insertAll(array, index, values);
    this.#undos.push(() => {
      removeRange(array, index, length);
      insertAll(array, index, removed);
    });
  }

  /**
   * Removes what is at some places, and everything below them; returns how many
   * there were, those below others not counted.
   */
  removeNodes(nodes: readonly JsonNode[]): number {
    const doomed = new Map<JsonValue, Set<string | number>>();
    this.work.hold(nodes.length * DOOMED_BYTES);
    for (const { parent, key } of nodes) {
      const keys = doomed.get(parent!.value) ?? new Set();
      doomed.set(parent!.value, keys.add(key));
    }
    let removed = 0;
    const indexes = new Map<JsonArray, Set<number>>();
    for (const node of nodes) {
      if (hasDoomedAncestor(node, doomed, this.work)) continue;
      const container = node.parent!.value;
      if (!Array.isArray(container)) {
        const object = container as JsonObject;
        if (this.removeKey(object, node.key as string)) removed++;
      } else {
        const set = indexes.get(container) ?? new Set();
        indexes.set(container, set.add(node.key as number));
      }
    }
    for (const [array, set] of indexes) {
      removed += this.#removeIndexes(array, set);
    }
    return removed;
  }

  /** From the last to the first, neighbours together. */
  #removeIndexes(array: JsonArray, indexes: ReadonlySet<number>): number {
    const sorted = [...indexes].sort((a, b) => b - a);
    for (let i = 0; i < sorted.length;) {
      let next = i + 1;
      while (next < sorted.length && sorted[next] === sorted[next - 1] - 1) {
        next++;
      }
      this.remove(array, sorted[next - 1], next - i);
      i = next;
    }
    return sorted.length;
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
      if (value === null) this.removeKey(object, key);
      else if (old === undefined) {
        this.addKey(object, depth, key, merged(value));
      } else if (value instanceof JsonObject && old instanceof JsonObject) {
        this.#mergeInto(old, depth + 1, value);
      } else {
        const replacement = merged(value);
        checkDepth(depth + 1, replacement);
        this.#replaceChild(object, key, old, replacement);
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

function hasDoomedAncestor(
  node: JsonNode,
  doomed: ReadonlyMap<JsonValue, ReadonlySet<string | number>>,
  work: JsonWork,
): boolean {
  for (let at = node.parent!; at.parent !== undefined; at = at.parent) {
    work.step();
    if (doomed.get(at.parent.value)?.has(at.key)) return true;
  }
  return false;
}

/** @throws JsonSyntaxError if a value would stand too deep */
function checkDepth(depth: number, value: JsonValue): void {
  if (depth + TEXT_DEPTH_MAX <= DOCUMENT_DEPTH_MAX) return;
  if (depth + depthOf(value) > DOCUMENT_DEPTH_MAX) {
    throw new JsonSyntaxError("recursion limit exceeded");
  }
}

function insertAll(
  array: JsonArray,
  index: number,
  values: readonly JsonValue[],
): void {
  if (values.length === 0) return;
  if (index === array.length) { for (const value of values) array.push(value); }
  else if (values.length <= SPLICE_MAX) array.splice(index, 0, ...values);
  else {
    const tail = array.splice(index);
    for (const value of values) array.push(value);
    for (const value of tail) array.push(value);
  }
}

function removeRange(
  array: JsonArray,
  index: number,
  count: number,
): JsonValue[] {
  if (count === 0) return [];
  if (count === 1 && index === array.length - 1) return [array.pop()!];
  return array.splice(index, count);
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
