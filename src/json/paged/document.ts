/**
 * A paged document as a tree of JSON values, for one command. Its containers look like any array
 * or object, but read their members from the pages whenever they are asked. A fragment becomes
 * an ordinary small tree each time, so nothing stays in memory that the command does not keep.
 */

import { DOCUMENT_DEPTH_MAX, TEXT_BYTES_PER_BYTE } from "../limits.ts";
import { parseJson } from "../parse.ts";
import { JsonWriter } from "../serialize.ts";
import {
  isContainer,
  type JsonArray,
  JsonObject,
  type JsonValue,
} from "../value.ts";
import type { JsonWork } from "../work.ts";
import { type DocumentPages, type Member, TOP } from "./pages.ts";

const LIMITS = { depthMax: DOCUMENT_DEPTH_MAX, bytesMax: Infinity };
const writer = new JsonWriter(Infinity);

function textOf(value: JsonValue): Uint8Array {
  return writer.write(value).slice();
}

/** A parsed fragment that can be edited, and its place. */
interface Fragment {
  readonly value: JsonValue;
  readonly parent: Container;
  readonly key: string | number;
}

/** The members of a paged array or object. */
export class Container {
  readonly #document: PagedDocument;
  readonly #number: number;
  #version = -1;
  #first = 0;
  #length = 0;

  constructor(document: PagedDocument, number: number) {
    this.#document = document;
    this.#number = number;
  }

  get length(): number {
    const { pages } = this.#document;
    if (this.#version !== pages.version) {
      this.#first = pages.firstRank(this.#number);
      this.#length = pages.firstRank(this.#number + 1) - this.#first;
      this.#version = pages.version;
    }
    return this.#length;
  }

  /** The rank of a key or an index, or -1. */
  rankOf(key: string | number): number {
    return typeof key === "string"
      ? this.#document.pages.findRank(this.#number, textOf(key))
      : key >= 0 && key < this.length
      ? this.#first + key
      : -1;
  }

  keyAt(index: number): string {
    const { key } = this.#document.pages.memberAt(this.rankOf(index));
    return parseJson(key) as string;
  }

  /** A member by its key or, in an object too, by its index. */
  get(key: string | number): JsonValue | undefined {
    const rank = this.rankOf(key);
    if (rank < 0) return undefined;
    const document = this.#document;
    return document.valueOf(document.pages.memberAt(rank), this, key);
  }

  set(key: string | number, value: JsonValue): void {
    const { pages } = this.#document;
    const sink = typeof key === "string"
      ? pages.putting(this.#number, textOf(key))
      : pages.replacing(this.rankOf(key));
    pages.write(sink, textOf(value));
  }

  insert(index: number, values: readonly JsonValue[]): void {
    const { pages } = this.#document;
    const sink = pages.inserting(this.#number, index);
    for (const value of values) pages.write(sink, textOf(value));
  }

  remove(key: string | number, count: number): void {
    this.#document.pages.remove(this.rankOf(key), count);
  }
}

class PagedObject extends JsonObject {
  readonly #members: Container;

  constructor(members: Container) {
    super();
    this.#members = members;
  }

  override get size(): number {
    return this.#members.length;
  }

  override get slots(): number {
    return this.#members.length;
  }

  override get(key: string): JsonValue | undefined {
    return this.#members.get(key);
  }

  override has(key: string): boolean {
    return this.#members.rankOf(key) >= 0;
  }

  override set(key: string, value: JsonValue): void {
    this.#members.set(key, value);
  }

  /** The core's undo log restores a key, so there is no slot. */
  override remove(key: string): number {
    this.#members.remove(key, 1);
    return -1;
  }

  override keyAt(slot: number): string {
    return this.#members.keyAt(slot);
  }

  override valueAt(slot: number): JsonValue {
    return this.#members.get(slot)!;
  }

  override *keys(): Generator<string> {
    for (let slot = 0; slot < this.slots; slot++) yield this.keyAt(slot);
  }

  override forEach(callback: (key: string, value: JsonValue) => void): void {
    for (let slot = 0; slot < this.slots; slot++) {
      callback(this.keyAt(slot), this.valueAt(slot));
    }
  }
}

const MEMBERS = Symbol("members");

/** The members of an array if it is paged. */
export function membersOf(array: JsonArray): Container | undefined {
  return (array as { [MEMBERS]?: Container })[MEMBERS];
}

function indexOf(name: string | symbol): number {
  return typeof name === "string" ? Number(name) : NaN;
}

/** A proxy, because paths, filters and writers take JavaScript's arrays. */
function pagedArray(members: Container): JsonArray {
  return new Proxy<JsonArray>([], {
    get: (target, name) => {
      if (name === "length") return members.length;
      if (name === MEMBERS) return members;
      const index = indexOf(name);
      return Number.isNaN(index)
        ? Reflect.get(target, name)
        : members.get(index);
    },
    has: (target, name) => name in target || members.rankOf(indexOf(name)) >= 0,
    set: (_, name, value) => {
      members.set(indexOf(name), value);
      return true;
    },
  });
}

/** See the top of the file. */
export class PagedDocument {
  readonly #pages: DocumentPages;
  readonly #work: JsonWork;
  readonly #top: Container = new Container(this, TOP);
  /** The fragment of each array and object that `editable` has read. */
  #fragments: WeakMap<object, Fragment> | undefined = undefined;
  #isReadingEditable = false;
  /** The fragment that is being edited. It is written back before any page is used. */
  #edited: Fragment | undefined = undefined;

  constructor(pages: DocumentPages, work: JsonWork) {
    this.#pages = pages;
    this.#work = work;
  }

  get root(): JsonValue {
    return this.#top.get(0)!;
  }

  set root(value: JsonValue) {
    this.#top.set(0, value);
  }

  get pages(): DocumentPages {
    this.writeBack();
    return this.#pages;
  }

  writeBack(): void {
    const fragment = this.#edited;
    this.#edited = undefined;
    fragment?.parent.set(fragment.key, fragment.value);
  }

  /** Runs work whose arrays and objects may be passed to `willChange`. It finds an object's members by key. */
  editable<T>(work: () => T): T {
    const before = this.#isReadingEditable;
    this.#isReadingEditable = true;
    try {
      return work();
    } finally {
      this.#isReadingEditable = before;
    }
  }

  /** Must precede each change of an array or object. */
  willChange(container: JsonArray | JsonObject): void {
    const isPaged = container instanceof JsonObject
      ? container instanceof PagedObject
      : membersOf(container) !== undefined;
    if (isPaged) return;
    const fragment = this.#fragments?.get(container);
    if (fragment === undefined) throw new Error("the value is not editable");
    if (fragment !== this.#edited) this.writeBack();
    this.#edited = fragment;
  }

  valueOf(member: Member, parent: Container, key: string | number): JsonValue {
    if (typeof member.value === "number") {
      const members = new Container(this, member.value);
      return member.isObject ? new PagedObject(members) : pagedArray(members);
    }
    this.#work.noteParsed(member.value.length * TEXT_BYTES_PER_BYTE);
    const value = parseJson(member.value, LIMITS);
    if (this.#isReadingEditable) this.#register(value, { value, parent, key });
    return value;
  }

  #register(value: JsonValue, fragment: Fragment): void {
    if (!isContainer(value)) return;
    (this.#fragments ??= new WeakMap()).set(value, fragment);
    if (Array.isArray(value)) {
      for (const each of value) this.#register(each, fragment);
    } else value.forEach((_, each) => this.#register(each, fragment));
  }
}
