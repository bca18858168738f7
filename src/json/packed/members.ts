/**
 * The members of an array or object in the text of a packed document. A member is known by
 * the offset of its separator: the comma or opening bracket before it.
 *
 * An edit moves what follows it. Only the containers around it remain valid, which are the
 * ones that `JsonEdit` holds.
 */

import { childOf } from "../path/mod.ts";
import { COMMA, OPEN_BRACE, OPEN_BRACKET } from "../syntax.ts";
import { type JsonArray, JsonObject, type JsonValue } from "../value.ts";
import { arrayView, type Members, ObjectView } from "../view.ts";
import type { PackedText } from "./text.ts";

const NOWHERE = -1;
/** A count of members that no container reaches. */
const ALL = 2 ** 30 - 1;
/** The distance in ASCII from an opening bracket or brace to its closing one. */
const TO_CLOSING = 2;

type Key = string | number;
type Node = JsonArray | JsonObject;

/** The view of the value at an offset, if that is an array or object. */
export function viewAt(
  text: PackedText,
  start: number,
  parent?: PackedMembers,
  key: Key = 0,
): Node | undefined {
  const byte = text.byteAt(start);
  if (byte !== OPEN_BRACE && byte !== OPEN_BRACKET) return undefined;
  const members = new PackedMembers(text, start, parent, key);
  return byte === OPEN_BRACE ? new ObjectView(members) : arrayView(members);
}

function memberOf(node: Node, key: Key): JsonValue | undefined {
  return node instanceof JsonObject && typeof key === "number"
    ? node.valueAt(key)
    : childOf(node, key);
}

class PackedMembers implements Members {
  readonly #text: PackedText;
  readonly #open: number;
  readonly #parent: PackedMembers | undefined;
  readonly #keyInParent: Key;
  /** The same container in the document's tree, once that is cheaper than the text. */
  #expanded: Node | undefined = undefined;
  #length = NOWHERE;
  /** The offset of the closing bracket, and the version of the text for which it holds. */
  #close = NOWHERE;
  #closeVersion = NOWHERE;
  /** The member that was found last. A loop continues from it, and edits ask for it again. */
  #key: Key | undefined = undefined;
  #separator = NOWHERE;
  #value: JsonValue | undefined = undefined;

  constructor(
    text: PackedText,
    open: number,
    parent: PackedMembers | undefined,
    keyInParent: Key,
  ) {
    this.#text = text;
    this.#open = open;
    this.#parent = parent;
    this.#keyInParent = keyInParent;
  }

  get length(): number {
    if (this.#length === NOWHERE) this.#findClose();
    return this.#length;
  }

  keyAt(index: number): string {
    const text = this.#text;
    if (text.isSpent) return (this.#node as JsonObject).keyAt(index)!;
    const start = this.#find(index) + 1;
    return text.parse(start, text.stringEnd(start)) as string;
  }

  has(key: Key): boolean {
    return this.get(key) !== undefined;
  }

  get(key: Key): JsonValue | undefined {
    const text = this.#text;
    if (key === this.#key && this.#value !== undefined) return this.#value;
    if (!text.canSeek(key)) return memberOf(this.#node, key);
    const separator = this.#find(key);
    if (separator === NOWHERE) return undefined;
    const start = this.#valueStart(separator);
    return this.#value = viewAt(text, start, this, key) ??
      text.parse(start, text.seek(separator, 1));
  }

  text(): Uint8Array | undefined {
    const text = this.#text;
    if (text.isSpent) return undefined;
    return text.read(this.#open, this.#findClose() + 1);
  }

  set(key: Key, value: JsonValue): void {
    const text = this.#text;
    const separator = this.#find(key);
    if (separator === NOWHERE) {
      return this.#add(NOWHERE, new JsonObject([key as string], [value]), 1);
    }
    const end = text.seek(separator, 1);
    text.splice(this.#valueStart(separator), end, text.write(value));
    this.#value = undefined;
  }

  insert(index: number, values: readonly JsonValue[]): void {
    if (values.length === 0) return;
    this.#add(this.#find(index), values as JsonArray, values.length);
  }

  /** Inserts the members of a container behind a separator, or at the end. */
  #add(separator: number, members: Node, count: number): void {
    const text = this.#text;
    const bytes = text.write(members);
    // The new text's brackets become the separators around its members.
    const at = separator === NOWHERE ? this.#findClose() : separator;
    if (this.#isEmpty) text.splice(this.#open, at + 1, bytes);
    else {
      if (at !== this.#open) bytes[0] = COMMA;
      if (separator !== NOWHERE) bytes[bytes.length - 1] = COMMA;
      text.splice(at, at + 1, bytes);
    }
    this.#resize(count);
  }

  remove(key: Key, count: number): void {
    const text = this.#text;
    const start = this.#find(key);
    const end = text.seek(start, count);
    if (start !== this.#open) text.splice(start, end);
    else text.splice(start + 1, text.byteAt(end) === COMMA ? end + 1 : end);
    this.#resize(-count);
  }

  #resize(members: number): void {
    if (this.#length !== NOWHERE) this.#length += members;
    this.#key = this.#value = undefined;
  }

  get #node(): Node {
    const parent = this.#parent;
    return this.#expanded ??=
      (parent === undefined
        ? this.#text.expand()
        : memberOf(parent.#node, this.#keyInParent)) as Node;
  }

  get #isEmpty(): boolean {
    const text = this.#text;
    return text.byteAt(this.#open + 1) === text.byteAt(this.#open) + TO_CLOSING;
  }

  #valueStart(separator: number): number {
    const text = this.#text;
    return text.byteAt(this.#open) === OPEN_BRACE
      ? text.stringEnd(separator + 1) + 1
      : separator + 1;
  }

  #findClose(): number {
    const text = this.#text;
    if (this.#closeVersion !== text.version) {
      this.#noteClose(text.seek(this.#open, ALL), 0);
    }
    return this.#close;
  }

  /** A search from the member with an index has reached the closing bracket. */
  #noteClose(close: number, fromIndex: number): void {
    this.#close = close;
    this.#closeVersion = this.#text.version;
    this.#length = this.#isEmpty ? 0 : fromIndex + this.#text.commasSeen + 1;
  }

  /** The separator of a member, or NOWHERE. */
  #find(key: Key): number {
    if (key === this.#key) return this.#separator;
    this.#separator = this.#isEmpty ? NOWHERE : this.#search(key);
    this.#key = key;
    this.#value = undefined;
    return this.#separator;
  }

  #search(key: Key): number {
    const text = this.#text;
    const last = this.#key;
    let fromIndex = 0;
    let found: number;
    if (typeof key === "string") found = text.seek(this.#open, ALL, key);
    else if (key < 0 || key >= ALL || key === this.#length) return NOWHERE;
    else if (
      typeof last === "number" && last < key && this.#separator !== NOWHERE
    ) {
      fromIndex = last;
      found = text.seek(this.#separator, key - last);
    } else found = text.seek(this.#open, key);
    if (found === this.#open || text.byteAt(found) === COMMA) return found;
    this.#noteClose(found, fromIndex);
    return NOWHERE;
  }
}
