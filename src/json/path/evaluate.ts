/**
 * Finding the places that a compiled path names, in RFC 9535's order. A place is
 * followed to the end of the path before the next one is looked at: so what is
 * in memory is what has been found, however much is looked at in between.
 */

import { isContainer, JsonObject, type JsonValue } from "../value.ts";
import { elementsOf, membersOf } from "../view.ts";
import type { JsonWork } from "../work.ts";
import {
  indexIn,
  type JsonNode,
  type JsonSearch,
  type JsonSegment,
  type JsonSelector,
} from "./nodes.ts";

/** Heap that a node, and its slot in a list, may take. */
const NODE_BYTES = 48;
const SLOT_BYTES = 12;

/** All places that the segments lead to from the root; some may come twice. @throws JsonLimitError */
export function findNodes(
  segments: readonly JsonSegment[],
  root: JsonValue,
  work: JsonWork,
): JsonNode[] {
  const nodes: JsonNode[] = [];
  const follower = new Follower(segments, { root, work }, Infinity);
  follower.nodes = nodes;
  follower.follow(root, undefined, "", 0);
  return nodes;
}

/** The values at those places. @throws JsonLimitError */
export function findValues(
  segments: readonly JsonSegment[],
  root: JsonValue,
  work: JsonWork,
): JsonValue[] {
  const follower = new Follower(segments, { root, work }, Infinity);
  follower.follow(root, undefined, "", 0);
  return follower.values;
}

/** How many places the segments of a query in a filter lead to; it stops at `countMax`. */
export function countPlaces(
  segments: readonly JsonSegment[],
  start: JsonValue,
  search: JsonSearch,
  countMax: number,
): number {
  const follower = new Follower(segments, search, countMax);
  follower.keepsValues = false;
  follower.follow(start, undefined, "", 0);
  return follower.count;
}

/** The value a query in a filter finds, if there is exactly one. */
export function onlyValue(
  segments: readonly JsonSegment[],
  start: JsonValue,
  search: JsonSearch,
): JsonValue | undefined {
  const follower = new Follower(segments, search, 2);
  follower.follow(start, undefined, "", 0);
  return follower.count === 1 ? follower.values[0] : undefined;
}

/**
 * Keys and indexes of segments that name one place at most, whatever the
 * document.
 */
export function staticKeysOf(
  segments: readonly JsonSegment[],
): (string | number)[] | undefined {
  const keys: (string | number)[] = [];
  for (const { isDescendant, selectors: [first, ...others] } of segments) {
    if (isDescendant || others.length > 0) return undefined;
    if (first.kind === "name") keys.push(first.name);
    else if (first.kind === "index") keys.push(first.index);
    else return undefined;
  }
  return keys;
}

/** Follows the segments of one path, the end of which it keeps or counts. */
class Follower {
  /** Where places are kept; else their values are. */
  nodes: JsonNode[] | undefined = undefined;
  readonly values: JsonValue[] = [];
  keepsValues = true;
  count = 0;
  readonly #segments: readonly JsonSegment[];
  readonly #search: JsonSearch;
  readonly #work: JsonWork;
  readonly #countMax: number;

  constructor(
    segments: readonly JsonSegment[],
    search: JsonSearch,
    countMax: number,
  ) {
    this.#segments = segments;
    this.#search = search;
    this.#work = search.work;
    this.#countMax = countMax;
  }

  /** Goes on from a place, to which `at` segments have led. */
  follow(
    value: JsonValue,
    parent: JsonNode | undefined,
    key: string | number,
    at: number,
  ): void {
    this.#work.step();
    if (at === this.#segments.length) return this.#keep(value, parent, key);
    if (typeof value !== "object" || value === null) return;
    const node = this.nodes === undefined ? undefined : { value, parent, key };
    const { count } = this;
    this.#work.enter();
    if (this.#segments[at].isDescendant) this.#descend(value, node, at);
    else this.#select(value, node, at);
    this.#work.leave();
    // Places that have been found keep the nodes above them.
    if (node !== undefined && this.count > count) this.#work.hold(NODE_BYTES);
  }

  #keep(
    value: JsonValue,
    parent: JsonNode | undefined,
    key: string | number,
  ): void {
    this.count++;
    if (this.nodes !== undefined) {
      this.#work.find(NODE_BYTES + SLOT_BYTES);
      this.nodes.push({ value, parent, key });
    } else if (this.keepsValues) {
      this.#work.find(SLOT_BYTES);
      this.values.push(value);
    }
  }

  get #isDone(): boolean {
    return this.count >= this.#countMax;
  }

  /** Selects from the place and from everything below it, parents first. */
  #descend(value: JsonValue, node: JsonNode | undefined, at: number): void {
    this.#select(value, node, at);
    if (!isContainer(value)) return;
    const isArray = Array.isArray(value);
    const members = membersOf(value);
    const [first, second] = this.#segments[at].selectors;
    const name = first.kind === "name" && !second ? first.name : undefined;
    const length = members?.length ?? (isArray ? value.length : value.size);
    for (let i = 0; i < length && !this.#isDone; i++) {
      i = members?.nextContainer?.(i, name) ?? i;
      if (i === length) return;
      const key = isArray || node === undefined ? i : value.keyAt(i);
      const member = members?.get(i) ?? (isArray ? value[i] : value.valueAt(i));
      this.#descendInto(member, node, key, at);
    }
  }

  #descendInto(
    value: JsonValue,
    parent: JsonNode | undefined,
    key: string | number,
    at: number,
  ): void {
    this.#work.step();
    if (typeof value !== "object" || value === null) return;
    const node = this.nodes === undefined ? undefined : { value, parent, key };
    const { count } = this;
    this.#work.enter();
    this.#descend(value, node, at);
    this.#work.leave();
    if (node !== undefined && this.count > count) this.#work.hold(NODE_BYTES);
  }

  #select(value: JsonValue, node: JsonNode | undefined, at: number): void {
    for (const selector of this.#segments[at].selectors) {
      if (this.#isDone) return;
      this.#work.step();
      if (Array.isArray(value)) {
        this.#selectElements(selector, value, node, at + 1);
      } else if (value instanceof JsonObject) {
        this.#selectMembers(selector, value, node, at + 1);
      }
    }
  }

  #selectElements(
    selector: JsonSelector,
    array: readonly JsonValue[],
    node: JsonNode | undefined,
    next: number,
  ): void {
    if (selector.kind === "name") return;
    if (selector.kind === "index") {
      const index = indexIn(array, selector.index);
      if (index >= 0 && index < array.length) {
        this.follow(array[index], node, index, next);
      }
      return;
    }
    const { from, to, step } = selector.kind === "slice"
      ? sliceOf(selector, array.length)
      : { from: 0, to: array.length, step: 1 };
    const test = selector.kind === "filter" ? selector.test : undefined;
    const elementAt = elementsOf(array);
    for (let i = from; step > 0 ? i < to : i > to; i += step) {
      if (this.#isDone) return;
      const element = elementAt(i);
      if (test === undefined || this.#passes(test, element)) {
        this.follow(element, node, i, next);
      }
    }
  }

  #selectMembers(
    selector: JsonSelector,
    object: JsonObject,
    node: JsonNode | undefined,
    next: number,
  ): void {
    if (selector.kind === "index" || selector.kind === "slice") return;
    if (selector.kind === "name") {
      const value = object.get(selector.name);
      if (value !== undefined) this.follow(value, node, selector.name, next);
      return;
    }
    const test = selector.kind === "filter" ? selector.test : undefined;
    for (let slot = 0; slot < object.size && !this.#isDone; slot++) {
      const key = object.keyAt(slot);
      const value = object.valueAt(slot);
      if (test === undefined || this.#passes(test, value)) {
        this.follow(value, node, key, next);
      }
    }
  }

  #passes(
    test: (current: JsonValue, search: JsonSearch) => boolean,
    value: JsonValue,
  ): boolean {
    this.#work.step();
    return test(value, this.#search);
  }
}

/** The first index of a slice, the one it ends before, and the way between: RFC 9535, 2.3.4.2.2. */
function sliceOf(
  { start, stop, step = 1 }: {
    readonly start: number | undefined;
    readonly stop: number | undefined;
    readonly step: number | undefined;
  },
  length: number,
): { from: number; to: number; step: number } {
  const normal = (index: number) => index < 0 ? length + index : index;
  const clamp = (index: number, min: number, max: number) =>
    Math.min(Math.max(index, min), max);
  if (step === 0) return { from: 0, to: 0, step: 1 };
  if (step > 0) {
    const from = clamp(normal(start ?? 0), 0, length);
    return { from, to: clamp(normal(stop ?? length), 0, length), step };
  }
  const from = clamp(normal(start ?? length - 1), -1, length - 1);
  const to = stop === undefined ? -1 : clamp(normal(stop), -1, length - 1);
  return { from, to, step };
}
