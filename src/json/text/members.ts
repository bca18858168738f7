/**
 * The members of an array or object in a document's text. A member is known by the offset of
 * its separator: the comma or opening bracket before it.
 *
 * An edit moves what follows it. Only the containers around it remain valid, which are the
 * ones that `JsonEdit` holds.
 */

import {
  ALL,
  type NewValue,
  type ReadableText,
  type Run,
  Span,
} from "../span.ts";
import { COMMA, OPEN_BRACE, OPEN_BRACKET } from "../syntax.ts";
import type { JsonArray, JsonObject, JsonValue } from "../value.ts";
import { arrayView, type Members, ObjectView } from "../view.ts";
import type { JsonWork } from "../work.ts";
import { NAME_BYTES, NameIndex } from "./name_index.ts";

const NOWHERE = -1;
/** A longer value is not copied out of the core to be added. */
const COPIED_BYTES_MAX = 16 * 1024;
/** The distance in ASCII from an opening bracket or brace to its closing one. */
const TO_CLOSING = 2;
/** The heap that a view takes. */
const VIEW_BYTES = 200;
/** A search that passes so many names is slow enough to be counted. */
const WIDE_MEMBERS = 64;
/** So many of those cost as much as an index, plus one for each so many members. */
const SEARCHES_PER_INDEX = 32;
const MEMBERS_PER_SEARCH = 512;

type Key = string | number;
export type Container = JsonArray | JsonObject;

/** What views need of a text (document.ts). */
export interface Text extends ReadableText {
  readonly version: number;
  readonly work: JsonWork;
  /** The views of objects in which a search was slow, by their offsets. An edit forgets them. */
  wideObjects: Map<number, Container> | undefined;
  /** False if no object within a range has a key. */
  mentions(start: number, end: number, key: string): boolean;
  /** The scalar in a range. */
  parse(start: number, end: number): JsonValue;
  /** The text of a value, with its name if it has one, between two commas; valid until the next call or search. */
  enclose(name: string | undefined, value: NewValue): Uint8Array;
  /** The seeded hash of a key, or of the text of one in a range. */
  hashOf(key: string | Span): number;
  /** Replaces a range with bytes. @throws OutOfMemory, JsonLimitError */
  splice(start: number, end: number, bytes?: Uint8Array | Span): void;
  /** `splice` with the text of a value. */
  put(start: number, end: number, value: NewValue): void;
}

/** The view of the value at an offset, if that is an array or object. */
export function viewAt(text: Text, start: number): Container | undefined {
  const byte = text.byteAt(start);
  if (byte !== OPEN_BRACE && byte !== OPEN_BRACKET) return undefined;
  text.work.noteParsed(VIEW_BYTES);
  return byte === OPEN_BRACKET
    ? arrayView(new TextMembers(text, start, false))
    : text.wideObjects?.get(start) ??
      new ObjectView(new TextMembers(text, start, true));
}

class TextMembers implements Members {
  readonly #text: Text;
  readonly #open: number;
  readonly #isObject: boolean;
  #length = NOWHERE;
  /** The offset of the closing bracket, and the version of the text for which it holds. */
  #close = NOWHERE;
  #closeVersion = NOWHERE;
  /** The member that was found last. A loop continues from it, and edits ask for it again. */
  #index = NOWHERE;
  #name: string | undefined = undefined;
  #separator = NOWHERE;
  #value: JsonValue | undefined = undefined;
  /** The offset behind that value, and the version of the text for which it holds. */
  #end = NOWHERE;
  #endVersion = NOWHERE;
  #slowSearches = 0;
  #names: NameIndex | undefined = undefined;

  constructor(text: Text, open: number, isObject: boolean) {
    this.#text = text;
    this.#open = open;
    this.#isObject = isObject;
  }

  get length(): number {
    if (this.#length === NOWHERE) this.#findClose();
    return this.#length;
  }

  keyAt(index: number): string {
    const text = this.#text;
    const start = this.#find(index) + 1;
    return this.#name ??= text.parse(start, text.stringEnd(start)) as string;
  }

  has(key: Key): boolean {
    return this.#find(key) !== NOWHERE;
  }

  get(key: Key): JsonValue | undefined {
    if (this.#find(key) === NOWHERE) return undefined;
    if (this.#value !== undefined) return this.#value;
    const text = this.#text;
    const start = this.#valueStart();
    return this.#value = viewAt(text, start) ??
      text.parse(start, this.#valueEnd());
  }

  nextContainer(index: number, key: string | undefined): number {
    const text = this.#text;
    for (; this.#find(index) !== NOWHERE; index++) {
      text.work.step();
      const start = this.#valueStart();
      const byte = text.byteAt(start);
      if (byte !== OPEN_BRACE && byte !== OPEN_BRACKET) continue;
      if (key === undefined || text.mentions(start, this.#valueEnd(), key)) {
        break;
      }
    }
    return index;
  }

  text(bytesMax: number): Uint8Array | undefined {
    const end = this.#findClose() + 1;
    if (end - this.#open > bytesMax) return undefined;
    return this.#text.read(this.#open, end);
  }

  set(key: Key, value: NewValue): void {
    if (this.#find(key) === NOWHERE) {
      return this.#add(NOWHERE, key as string, value, 1);
    }
    this.#text.put(this.#valueStart(), this.#valueEnd(), value);
    this.#value = undefined;
  }

  insert(index: number, { container, from, to, count }: Run): void {
    const members = new Span(container.source, from + 1, to);
    this.#add(this.#find(index), undefined, members, count);
  }

  extend(key: Key, suffix: Span): void {
    this.#find(key);
    const end = this.#valueEnd();
    const { source, start } = suffix;
    this.#text.splice(end - 1, end, new Span(source, start + 1, suffix.end));
    this.#value = undefined;
  }

  /** Inserts a named value, or the text of so many members, behind a separator or at the end. */
  #add(
    separator: number,
    name: string | undefined,
    value: NewValue,
    count: number,
  ): void {
    const text = this.#text;
    const at = separator === NOWHERE ? this.#findClose() : separator;
    const start = this.#isEmpty ? this.#open : at;
    // A long value takes the place of a zero afterwards.
    const isLong = value instanceof Span && value.length > COPIED_BYTES_MAX;
    const bytes = text.enclose(name, isLong ? 0 : value);
    const last = bytes.length - 1;
    const opening = this.#isObject ? OPEN_BRACE : OPEN_BRACKET;
    if (start === this.#open) bytes[0] = opening;
    if (separator === NOWHERE) bytes[last] = opening + TO_CLOSING;
    this.#names = undefined;
    text.splice(start, at + 1, bytes);
    if (isLong) text.splice(start + last - 1, start + last, value);
    if (this.#length !== NOWHERE) this.#length += count;
    this.#moveTo(this.#index, this.#separator);
  }

  remove(key: Key, count: number): void {
    const text = this.#text;
    const start = this.#find(key);
    const end = count === 1 ? this.#valueEnd() : text.seek(start, count);
    const hasNext = text.byteAt(end) === COMMA;
    if (start !== this.#open) text.splice(start, end);
    else text.splice(start + 1, hasNext ? end + 1 : end);
    if (this.#length !== NOWHERE) this.#length -= count;
    if (count > 1 || !this.#names?.remove(this.#index)) this.#names = undefined;
    this.#moveTo(hasNext ? this.#index : NOWHERE, start);
  }

  get #isEmpty(): boolean {
    const text = this.#text;
    return text.byteAt(this.#open + 1) === text.byteAt(this.#open) + TO_CLOSING;
  }

  #valueStart(): number {
    return this.#isObject
      ? this.#text.stringEnd(this.#separator + 1) + 1
      : this.#separator + 1;
  }

  #valueEnd(): number {
    const text = this.#text;
    if (this.#endVersion !== text.version) {
      this.#end = text.seek(this.#separator, 1);
      this.#endVersion = text.version;
    }
    return this.#end;
  }

  #findClose(): number {
    const text = this.#text;
    if (this.#closeVersion !== text.version) {
      this.#noteClose(text.seek(this.#open, ALL), text.commasSeen);
    }
    return this.#close;
  }

  #noteClose(close: number, lastIndex: number): void {
    this.#close = close;
    this.#closeVersion = this.#text.version;
    this.#length = this.#isEmpty ? 0 : lastIndex + 1;
  }

  #moveTo(index: number, separator: number): void {
    this.#index = index;
    this.#separator = separator;
    this.#name = this.#value = undefined;
    this.#endVersion = NOWHERE;
  }

  /** Goes to a member, and returns its separator; NOWHERE if there is none. */
  #find(key: Key): number {
    if (typeof key === "string") {
      return key === this.#name ? this.#separator : this.#findName(key);
    }
    const last = this.#index;
    if (key < 0 || key >= ALL || key === this.#length) return NOWHERE;
    if (key === last) return this.#separator;
    if (key === last + 1 && this.#endVersion === this.#text.version) {
      return this.#arrive(this.#end, key, last);
    }
    const text = this.#text;
    const isAhead = last !== NOWHERE && last < key;
    if (!isAhead && this.#isEmpty) return NOWHERE;
    const from = isAhead ? last : 0;
    const found = text.seek(isAhead ? this.#separator : this.#open, key - from);
    return this.#arrive(found, key, from + text.commasSeen);
  }

  /** A search has ended at the separator of a member, or at the bracket behind the last one. */
  #arrive(found: number, index: number, lastIndex: number): number {
    if (found === this.#open || this.#text.byteAt(found) === COMMA) {
      this.#moveTo(index, found);
      return found;
    }
    this.#noteClose(found, lastIndex);
    return NOWHERE;
  }

  #findName(name: string): number {
    const text = this.#text;
    if (this.#slowSearches > SEARCHES_PER_INDEX) this.#indexNames();
    let found: number;
    if (this.#names !== undefined) {
      const isNamed = (index: number) => this.keyAt(index) === name;
      found = this.#find(this.#names.find(text.hashOf(name), isNamed));
    } else {
      found = text.seek(this.#open, ALL, name);
      const index = text.commasSeen;
      found = this.#arrive(found, index, index);
      if (index >= WIDE_MEMBERS && ++this.#slowSearches === 1) {
        text.work.hold(VIEW_BYTES);
        (text.wideObjects ??= new Map()).set(this.#open, new ObjectView(this));
      }
    }
    if (found !== NOWHERE) this.#name = name;
    return found;
  }

  /** Keeps a command that looks for many names linear, if it has the memory. */
  #indexNames(): void {
    const { length } = this;
    const text = this.#text;
    const searches = this.#slowSearches - SEARCHES_PER_INDEX;
    if (searches * MEMBERS_PER_SEARCH < length) return;
    this.#slowSearches = 1;
    if (length * NAME_BYTES > text.work.bytesLeft) return;
    text.work.hold(length * NAME_BYTES);
    this.#names = new NameIndex(length, (index) => {
      const start = this.#find(index) + 1;
      return text.hashOf(new Span(text, start, text.stringEnd(start)));
    });
  }
}
