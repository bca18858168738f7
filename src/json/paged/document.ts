/**
 * A paged document as views (../view.ts), for one command. A fragment becomes an ordinary small
 * tree whenever it is read, so nothing stays in memory that the command does not keep.
 */

import { parseStored } from "../parse.ts";
import { JsonWriter } from "../serialize.ts";
import {
  isContainer,
  type JsonArray,
  type JsonObject,
  type JsonValue,
} from "../value.ts";
import { arrayView, type Members, membersOf, ObjectView } from "../view.ts";
import type { JsonWork } from "../work.ts";
import { type DocumentPages, type Member, TOP } from "./pages.ts";

/** A tree typically takes so many times its text. */
const TREE_BYTES_PER_BYTE = 6;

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
class Container implements Members {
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
    return parseStored(key) as string;
  }

  has(key: string | number): boolean {
    return this.rankOf(key) >= 0;
  }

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
    if (membersOf(container) !== undefined) return;
    const fragment = this.#fragments?.get(container);
    if (fragment === undefined) throw new Error("the value is not editable");
    if (fragment !== this.#edited) this.writeBack();
    this.#edited = fragment;
  }

  valueOf(member: Member, parent: Container, key: string | number): JsonValue {
    if (typeof member.value === "number") {
      const members = new Container(this, member.value);
      return member.isObject ? new ObjectView(members) : arrayView(members);
    }
    this.#work.noteParsed(member.value.length * TREE_BYTES_PER_BYTE);
    const value = parseStored(member.value);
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
