/**
 * A paged document as views (../view.ts), for one command. A fragment is read and edited as the
 * text of a whole document is. Only one at a time is in the core, apart from its page.
 */

import { type Core, JSON_OBJECT, JSON_STRING } from "../../core/mod.ts";
import type { JsonDocument } from "../edit.ts";
import { CHARACTERS_A_STEP } from "../limits.ts";
import { parseStored } from "../parse.ts";
import { JsonWriter } from "../serialize.ts";
import { type NewValue, type Run, Span } from "../span.ts";
import { OPEN_BRACE, OPEN_BRACKET } from "../syntax.ts";
import { TextDocument, textOf } from "../text/document.ts";
import type { JsonValue } from "../value.ts";
import { arrayView, type Members, ObjectView } from "../view.ts";
import type { JsonWork } from "../work.ts";
import { type DocumentPages, TOP } from "./pages.ts";
import type { MemberSink } from "./splitter.ts";

/** The heap that a fragment takes, besides its bytes. */
const FRAGMENT_BYTES = 500;

const writer = new JsonWriter(Infinity);

function bytesOf(value: JsonValue): Uint8Array {
  const bytes = writer.write(value).slice();
  writer.reset();
  return bytes;
}

/** The place of the one fragment whose text the core has. */
export class FragmentSlot {
  fragment: Fragment | undefined = undefined;

  constructor(readonly core: Core) {}

  /** Frees that text, with any edits that are not written back. */
  clear(): void {
    this.fragment?.close();
    this.fragment = undefined;
  }

  writeBack(): void {
    this.fragment?.writeBack();
  }
}

/** An array or object that is one record. */
class Fragment extends TextDocument {
  readonly #slot: FragmentSlot;
  readonly #store: (text: Span) => void;
  /** The text while the core does not have it. */
  #bytes: Uint8Array;
  #bytesVersion = 0;
  #storedVersion = 0;

  constructor(
    slot: FragmentSlot,
    work: JsonWork,
    bytes: Uint8Array,
    store: (text: Span) => void,
  ) {
    super(slot.core, work, 0);
    this.#slot = slot;
    this.#bytes = bytes;
    this.#store = store;
  }

  protected override load(): number {
    const slot = this.#slot;
    slot.writeBack();
    if (slot.fragment !== undefined) slot.fragment.#keepBytes();
    slot.clear();
    const text = textOf(slot.core, this.#bytes);
    slot.fragment = this;
    return text;
  }

  writeBack(): void {
    if (this.#storedVersion === this.version) return;
    this.#storedVersion = this.version;
    this.#store(this.span());
  }

  #keepBytes(): void {
    if (this.#bytesVersion === this.version) return;
    this.#bytesVersion = this.version;
    this.#bytes = this.copy(0, this.length);
  }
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
  #rankOf(key: string | number): number {
    return typeof key === "string"
      ? this.#document.pages.findRank(this.#number, writer.write(key))
      : key >= 0 && key < this.length
      ? this.#first + key
      : -1;
  }

  keyAt(index: number): string {
    const { key } = this.#document.pages.memberAt(this.#rankOf(index));
    return parseStored(key) as string;
  }

  has(key: string | number): boolean {
    return this.#rankOf(key) >= 0;
  }

  get(key: string | number): JsonValue | undefined {
    const { pages, slot, work } = this.#document;
    const rank = this.#rankOf(key);
    if (rank < 0) return undefined;
    const { value: stored, kind } = pages.memberAt(rank);
    if (typeof stored === "number" && kind !== JSON_STRING) {
      const members = new Container(this.#document, stored);
      return kind === JSON_OBJECT
        ? new ObjectView(members)
        : arrayView(members);
    }
    const value = typeof stored === "number"
      ? pages.stringText(stored)
      : stored;
    const { length } = value;
    const store = (text: Span): void => this.set(key, text);
    const isFragment = value[0] === OPEN_BRACE || value[0] === OPEN_BRACKET;
    if (!isFragment) work.step(length / CHARACTERS_A_STEP);
    const found = isFragment
      ? new Fragment(slot, work, value.slice(), store).root
      : parseStored(value);
    work.noteParsed(FRAGMENT_BYTES + 2 * length);
    return found;
  }

  #sinkOf(key: string | number): MemberSink {
    const { pages } = this.#document;
    return typeof key === "string"
      ? pages.putting(this.#number, bytesOf(key))
      : pages.replacing(this.#rankOf(key));
  }

  set(key: string | number, value: NewValue): void {
    const text = value instanceof Span ? value : bytesOf(value);
    this.#sinkOf(key)(undefined, text);
  }

  insert(index: number, run: Run): void {
    const { pages } = this.#document;
    const { container } = run;
    if (container.isObject) {
      return container.forEach((value, name) => {
        pages.putting(this.#number, name.read().slice())(undefined, value);
      }, run);
    }
    const sink = pages.inserting(this.#number, index);
    container.forEach((element) => sink(undefined, element), run);
  }

  remove(key: string | number, count: number): void {
    this.#document.pages.remove(this.#rankOf(key), count);
  }
}

/** Edits of containers reach the pages at once, and those of a fragment before a page is used again. */
export class PagedDocument implements JsonDocument {
  readonly #pages: DocumentPages;
  readonly #top: Container = new Container(this, TOP);

  constructor(
    pages: DocumentPages,
    readonly slot: FragmentSlot,
    readonly work: JsonWork,
  ) {
    this.#pages = pages;
  }

  get root(): JsonValue {
    return this.#top.get(0)!;
  }

  setRoot(value: NewValue): void {
    this.#top.set(0, value);
  }

  get pages(): DocumentPages {
    this.slot.writeBack();
    return this.#pages;
  }
}
