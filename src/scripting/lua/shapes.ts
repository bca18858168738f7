/**
 * Lists of names. Most tables that scripts read and write are records, and an
 * application has few kinds of them. From each name one comes to the name that followed
 * it last time: so the names of a record, and the order in which Lua gives them, are
 * found without making them anew.
 */

import { interned } from "./latin1.ts";
import { type Key, type Layout, orderOfNodes } from "./node_order.ts";
import type { SharedKeys } from "./shared_keys.ts";
import type { Phrase } from "./text_writer.ts";

/** Longer lists, and longer names, are not those of records. */
const NAMES_MAX = 32;
const NAME_LENGTH_MAX = 64;
/** So many are kept; others are refused until so many were that those are out of date. */
const SHAPES_MAX = 4096;
const REFUSED_MAX = 100_000;

// deno-lint-ignore no-control-regex
const ESCAPED = /[\x00-\x1f"/\\\x7f]/;

/** The order of traversal. Nobody may change it: tables share it. */
export interface Order {
  readonly keys: Key[];
  /** Where each of them is in the list. */
  readonly places: readonly number[];
  /** Names as they stand before a value in JSON and MessagePack, once one was written. */
  json: Phrase[] | null;
  msgpack: Phrase[] | null;
}

/** How a table comes out when certain keys are set one by one, some of them to nil. */
export interface Plan {
  readonly arraySize: number;
  /** So many places of the list there are, which the first values fill. */
  readonly listSize: number;
  readonly hasGaps: boolean;
  readonly keys: SharedKeys | null;
  /** Which of the values belongs to each of the keys, if not the one at its place. */
  readonly sources: readonly number[] | null;
  readonly nodeCapacity: number;
  readonly firstCapacity: number;
  readonly hasDead: boolean;
  readonly layout: Layout | null;
}

/** A list of names, all different. */
export class Shape {
  /** Characters of the last name. */
  readonly codes: readonly number[];
  /** Whether JSON has it as it is: then it can be looked for in a text. */
  readonly isPlain: boolean;
  /** With the name that followed last. */
  next: Shape | null = null;
  /** With each name that has followed, once there were several. */
  #all: Map<string, Shape> | null = null;
  #names: string[] | null = null;
  /** Tables with these fields, none of them nil. */
  plan: Plan | null = null;
  /** By which fields are nil, a bit for each. */
  readonly plansWithNils = new Map<number, Plan>();
  /** By the bits of the first capacity of a table. */
  readonly #orders: (Order | undefined)[] = [];

  constructor(
    readonly size: number,
    /** The last name, and the list before it. */
    readonly name: string,
    readonly previous: Shape | null,
  ) {
    this.codes = Array.from(name, (each) => each.charCodeAt(0));
    this.isPlain = !ESCAPED.test(name);
  }

  /** The list with one more name; `undefined` if it is none of a record. */
  with(name: string): Shape | undefined {
    const { next } = this;
    if (next === null) return this.#add(name);
    if (next.name === name) return next;
    this.#all ??= new Map([[next.name, next]]);
    const found = this.#all.get(name) ?? this.#add(name);
    if (found !== undefined) this.next = found;
    return found;
  }

  #add(name: string): Shape | undefined {
    if (this.size === NAMES_MAX || name.length > NAME_LENGTH_MAX) {
      return undefined;
    }
    if (this.names.includes(name)) return undefined;
    if (count === SHAPES_MAX) {
      if (++refused === REFUSED_MAX) forgetShapes();
      return undefined;
    }
    count++;
    const shape = new Shape(this.size + 1, interned(name), this);
    this.next = shape;
    this.#all?.set(name, shape);
    return shape;
  }

  /** Nobody may change it: tables share it. */
  get names(): string[] {
    const { previous } = this;
    return this.#names ??= previous === null
      ? []
      : [...previous.names, this.name];
  }

  /** The order in a table that had room for `firstCapacity` names at first. */
  order(firstCapacity: number): Order {
    const bits = 32 - Math.clz32(firstCapacity);
    return this.#orders[bits] ??= this.#makeOrder(firstCapacity);
  }

  #makeOrder(firstCapacity: number): Order {
    const { names } = this;
    const places = orderOfNodes(
      { keys: names, size: this.size },
      firstCapacity,
    );
    const keys = places.map((place) => names[place]);
    return { keys, places, json: null, msgpack: null };
  }
}

let count = 0;
let refused = 0;
/** The list of no names, from which all others are found. */
export let noNames: Shape = new Shape(0, "", null);

/** Names that lists begin with, by their first characters: whatever is nested has others. */
const firstNames: (Shape | null)[] = new Array(64).fill(null);

function placeOfFirst(text: string, start: number): number {
  return (text.charCodeAt(start) * 7 + text.charCodeAt(start + 1)) & 63;
}

/** The shape that is likely to follow when a name begins at a place in a text. */
export function guess(shape: Shape, text: string, start: number): Shape | null {
  return shape.size > 0 ? shape.next : firstNames[placeOfFirst(text, start)];
}

/** Whether the last name of a shape is at a place in a text that is long enough. */
export function isNameAt(
  { codes }: Shape,
  text: string,
  start: number,
): boolean {
  for (let index = 0; index < codes.length; index++) {
    if (text.charCodeAt(start + index) !== codes[index]) return false;
  }
  return true;
}

/** Tells which one it was if the guess was wrong. */
export function learn(found: Shape, text: string, start: number): void {
  if (found.size === 1) firstNames[placeOfFirst(text, start)] = found;
}

function forgetShapes(): void {
  firstNames.fill(null);
  noNames = new Shape(0, "", null);
  count = refused = 0;
}

/** The shape with the first `size` of the keys; `undefined` if there is none. */
export function shapeOf(
  keys: readonly Key[],
  size: number,
): Shape | undefined {
  if (size > NAMES_MAX) return undefined;
  let shape: Shape | undefined = noNames;
  for (let place = 0; place < size; place++) {
    const key = keys[place];
    if (typeof key !== "string") return undefined;
    shape = shape.with(key);
    if (shape === undefined) return undefined;
  }
  return shape;
}
